package db

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Clock reads the server's time, to detect clock skew between nodes.
var Clock = &Statement{
	Name: "clock", Subject: model.SubjectClock, Dirty: true,
	Cadence: Cadence{Hidden: 30 * time.Second, Visible: 30 * time.Second},
	Forms:   []Form{{SQL: "SELECT UNIX_TIMESTAMP(NOW(6)) AS CLOCK", Columns: []string{"CLOCK"}}},
	Start:   func(s *model.Sample) { s.Slow.Clock = &model.Clock{} },
	Row: func(s *model.Sample, r Row) {
		s.Slow.Clock.Server = time.UnixMicro(int64(r.Real(0).V * 1e6))
	},
}
