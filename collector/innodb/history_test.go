package innodb

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// read is a reading some seconds after now, of a server whose latest deadlock has just happened on a table.
func read(d *model.Deadlocks, second int, total int64, table string) {
	at := now.Add(time.Duration(second) * time.Second)
	if CountDeadlocks(d, model.N(total), nil, at); !d.Unread {
		return
	}
	text := deadlockStatus(party(1, local, fmt.Sprintf("DELETE FROM %s WHERE id = %d", table, total), rowLock) +
		party(2, local, "DO 1", rowLock) + victim(1))
	DescribeDeadlock(d, strings.NewReplacer("18:00:00", "18:01:30", "query id 9", fmt.Sprint("query id ", total)).Replace(text), at)
}

func TestWhatWasOnlyCountedIsNotAttributed(t *testing.T) {
	var d model.Deadlocks
	read(&d, 0, 100, "a")
	read(&d, 1, 110, "a")
	before := d
	read(&d, 2, 110, "a")
	read(&d, 3, 111, "b")
	if len(d.Seen) != 2 || d.Seen[0].Times != 1 || d.Seen[1].Times != 2 || d.Missed != 9 {
		t.Errorf("%+v", d)
	}
	if recent, later := d.Recent(now.Add(4*time.Second)), d.Recent(now.Add(2*time.Minute)); recent.Count != 12 || later.Count != 0 {
		t.Errorf("recent %+v, later %+v", recent, later)
	}
	if len(before.Seen) != 1 || before.Recent(now).Count != 11 {
		t.Errorf("an earlier reading was changed: %+v", before)
	}
}

func TestOldDeadlocksAreNotRecent(t *testing.T) {
	var d model.Deadlocks
	CountDeadlocks(&d, model.N(500), nil, now)
	DescribeDeadlock(&d, deadlockStatus(party(1, local, "DO 1", rowLock)+party(2, local, "DO 2", rowLock)+victim(1)), now)
	if len(d.Seen) != 1 || d.Recent(now).Count != 0 {
		t.Errorf("at a cold start: %+v", d)
	}
	later := now.Add(time.Hour)
	counts := &model.Counts{At: later, Span: 10 * time.Second}
	counts.Of[model.CountDeadlocks] = 3
	if CountDeadlocks(&d, model.N(540), counts, later); d.Recent(later).Count != 3 {
		t.Errorf("after an hour without a reading: %+v", d)
	}
}

func TestTheHistoryIsBoundedAndOutlivesARestart(t *testing.T) {
	var d model.Deadlocks
	for i := range 200 {
		read(&d, i, int64(3*i+1), fmt.Sprint("t", i))
	}
	read(&d, 200, 0, "")
	if len(d.Seen) != maxSeen || len(d.Bursts) > 14 || d.Missed != 0 || d.Unread {
		t.Errorf("%d seen, %d bursts, %d missed", len(d.Seen), len(d.Bursts), d.Missed)
	}
}

func TestDeadlocksThatTheServerDoesNotCountAreCountedByTheirText(t *testing.T) {
	d := model.Deadlocks{Partial: true}
	text := deadlockStatus(party(1, local, "DO 1", rowLock) + party(2, local, "DO 2", rowLock) + victim(2))
	for _, at := range []string{"18:01:20", "18:01:20", "18:01:29"} {
		CountDeadlocks(&d, model.N(0), nil, now)
		DescribeDeadlock(&d, strings.Replace(text, "18:00:00", at, 1), now)
	}
	if d.Uncounted != 2 || d.Recent(now).Count != 2 {
		t.Errorf("%+v", d)
	}
	DescribeDeadlock(&d, nextHead, now)
	if d.Uncounted != 0 || d.Unreadable {
		t.Errorf("after a restart: %+v", d)
	}
}
