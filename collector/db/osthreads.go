package db

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// OSThreads needs a connection of its own. MariaDB writes information_schema.PROCESSLIST to a temporary table on disk,
// whatever is selected. That takes seconds while the disk is used up, which is just when the threads are wanted.
var OSThreads = &Statement{
	Name: "OS threads", Subject: model.SubjectOSThreads, Grant: "PROCESS",
	Cadence: Cadence{Visible: 2 * time.Second, Rows: 1000, Expensive: true},
	Start:   func(s *model.Sample) { s.Slow.OSThreads = &model.OSThreads{Of: map[uint64]int64{}} },
	Parts: []*Statement{
		{
			Name: "OS threads in performance_schema",
			Forms: []Form{{ // It may not follow a connection through a thread pool, so no row is old enough for one.
				PerfS: true, Columns: osThreadColumns,
				SQL: `SELECT PROCESSLIST_ID, THREAD_OS_ID, 0 AS TIME_MS, ` + pooled + ` FROM performance_schema.threads
 WHERE PROCESSLIST_ID IS NOT NULL ORDER BY PROCESSLIST_COMMAND = 'Sleep' LIMIT %d`,
			}},
			Row: readOSThread, Refused: func(*model.Sample, error) {},
		},
		{
			Name: "OS threads in the process list",
			Forms: []Form{{
				Flavours: []model.Flavour{model.FlavourMariaDB}, Columns: osThreadColumns,
				SQL: `SELECT ID AS PROCESSLIST_ID, TID AS THREAD_OS_ID, TIME_MS, ` + pooled + `
 FROM information_schema.PROCESSLIST ORDER BY COMMAND = 'Sleep' LIMIT %d`,
			}},
			Row: readOSThread, Unless: func(s *model.Sample) bool { return len(s.Slow.OSThreads.Of) > 0 },
		},
	},
}

const pooled = "IF(@@thread_handling = 'one-thread-per-connection', 0, 1) AS pooled"

var osThreadColumns = []string{"PROCESSLIST_ID", "THREAD_OS_ID", "TIME_MS", "pooled"}

func readOSThread(s *model.Sample, r Row) {
	ids := s.Slow.OSThreads
	ids.Pooled = r.Num(3).V != 0
	settled := !ids.Pooled || r.Duration(2, time.Millisecond) >= model.PooledAge
	if id := r.Num(1).V; id > 0 && settled {
		ids.Of[thread(r, 0)] = id
	}
}
