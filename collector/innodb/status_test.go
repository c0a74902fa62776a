package innodb

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// The entries have the form of MariaDB 10.11. Each transaction has the number of its thread.
func idle(id, seconds int) string {
	return fmt.Sprintf(`
---TRANSACTION %d, ACTIVE %d sec
2 lock struct(s), heap size 1128, 3 row lock(s), undo log entries 2
MariaDB thread id %[1]d, OS thread handle 1308, query id 18966 localhost app `, id, seconds)
}

func waiter(id, writer int, statement string) string {
	return fmt.Sprintf(`
---TRANSACTION %d, ACTIVE 11 sec starting index read
mysql tables in use 1, locked 1
LOCK WAIT 2 lock struct(s), heap size 1128, 1 row lock(s)
MariaDB thread id %[1]d, OS thread handle 1308, query id 4834 localhost app Updating
%[3]s
------- TRX HAS BEEN WAITING 10927577 us FOR THIS LOCK TO BE GRANTED:
RECORD LOCKS space id 9 page no 3 n bits 320 index PRIMARY of table "app"."t" trx id %[1]d lock_mode X waiting
Record lock, heap no 2 PHYSICAL RECORD: n_fields 4; compact format; info bits 0
 0: len 4; hex 80000001; asc     ;;
 1: len 6; hex %012[2]x; asc      U;;
 2: len 7; hex 38000001330110; asc 8   3  ;;

------------------`, id, writer, statement)
}

const truncated = "\n... truncated...\nck struct(s)"

func status(entries ...string) string { return listHead + strings.Join(entries, "") + listEnd }

// sample has a waiter 9, idle clients 1 and 2, and metadata locks on the table if there are any writers.
func sample(writers ...uint64) *model.Sample {
	s := &model.Sample{Slow: model.Slow{Locks: &model.Locks{Metadata: writers != nil}}}
	s.Status.RowLockWaits = model.N(1)
	s.Processes.Rows = []model.Process{
		{ID: 9, User: "app", Command: "Query", State: "Updating", Time: 11 * time.Second},
		{ID: 1, User: "app", Command: "Sleep", Time: time.Minute},
		{ID: 2, User: "app", Command: "Sleep", Time: 12 * time.Second},
	}
	for _, id := range writers {
		s.Slow.Locks.Known = append(s.Slow.Locks.Known, model.Lock{Thread: id, Object: "app.t", Mode: "SHARED_WRITE"})
	}
	return s
}

func TestTheHolderIsCertainOnlyWithProof(t *testing.T) {
	type holder struct {
		id                uint64
		inferred, guessed bool
	}
	changed, locked := waiter(9, 1, "UPDATE t"), waiter(9, 77, "UPDATE t")
	writer := strings.Replace(idle(2, 12), "3 row lock", "2 row lock", 1)
	for name, c := range map[string]struct {
		text   string
		sample *model.Sample
		want   holder
	}{
		"it changed the row":          {status(truncated, changed, idle(2, 12), idle(1, 60)), sample(), holder{id: 1}},
		"the other came later":        {status(locked, idle(2, 3), idle(1, 60)), sample(), holder{id: 1}},
		"the other has another table": {status(locked, idle(2, 12), idle(1, 60)), sample(1), holder{id: 1}},
		"either may hold it":          {status(locked, idle(2, 12), idle(1, 60)), sample(1, 2), holder{}},
		"the other locks its changes": {status(locked, writer, idle(1, 60)), sample(), holder{1, true, true}},
		"it is cut off":               {status(truncated, changed), sample(1, 9), holder{1, true, false}},
		"and no tables are known":     {status(truncated, changed), sample(), holder{2, true, true}},
		"a statement forges an entry": {status(waiter(8, 77, idle(2, 12)), locked, idle(2, 3)), sample(9), holder{}},
	} {
		s := Parse(c.text)
		waits := s.Waits(c.sample)
		if len(waits) != 1 || (holder{waits[0].Blocker, waits[0].Inferred, waits[0].Guessed}) != c.want {
			t.Errorf("%s: %+v", name, waits)
		}
	}
}

func TestAnEntryHasWhatARollbackCosts(t *testing.T) {
	s := Parse(status(idle(4, 60), "\n---TRANSACTION (0x7f05), not started\n0 lock struct(s)"))
	want := model.Transaction{Thread: 4, State: "RUNNING", Age: time.Minute, Modified: 2, Locked: 3}
	if s.Partial || len(s.Transactions) != 1 || s.Transactions[0].Transaction != want {
		t.Errorf("%+v", s)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(status(truncated, waiter(9, 1, "UPDATE t"), idle(1, 60)))
	f.Fuzz(func(t *testing.T, text string) {
		s := Parse(text)
		if waits := s.Waits(sample(1)); len(waits) > len(s.Transactions) {
			t.Errorf("%d waits of %d transactions", len(waits), len(s.Transactions))
		}
	})
}
