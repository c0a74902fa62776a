package diagnosis

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestAnOldAMissingAndAnUnreadableBackupAreToldApart(t *testing.T) {
	const day = 24 * time.Hour
	last := &model.Backup{Source: "/backups/monday", Ended: modeltest.Noon.Add(-3 * day), Took: time.Minute}
	unread := []string{"the history table: no node answers"}
	for _, c := range []struct {
		want    string
		backups model.Backups
	}{
		{"old", model.Backups{MaxAge: day, Last: last}},
		{"missing", model.Backups{MaxAge: day}},
		{"unreadable", model.Backups{MaxAge: day, Unread: unread}},
		{"", model.Backups{MaxAge: 4 * day, Last: last, Unread: unread}},
		{"", model.Backups{Unread: unread}},
	} {
		s := &model.Snapshot{At: modeltest.Noon, Nodes: modeltest.Healthy(0), Backups: &c.backups}
		galera.Complete(s)
		newDiagnosis(ownRules()).Next(s)
		if f := findingOf(s, "backup-overdue"); (f == nil) != (c.want == "") || (f != nil && f.About != c.want) {
			t.Errorf("want %q, got %+v", c.want, f)
		}
	}
}

func TestAnOverdueBackupNamesWhatWasSeenAndAsksForNothingThatIsSet(t *testing.T) {
	partial := &model.Backup{Source: "history", Ended: modeltest.Noon.Add(-time.Hour), Flaw: "--databases=shop"}
	old := &model.Backup{Source: "history", Ended: modeltest.Noon.Add(-72 * time.Hour)}
	for _, c := range []struct {
		backups       model.Backups
		names, spares string
	}{
		{model.Backups{NotCounted: partial}, partial.Flaw, "--history"},
		{model.Backups{NotCounted: partial, Last: old}, partial.Flaw, "--history"},
		{model.Backups{Dir: model.BackupPath{Path: "/gone", Missing: true}}, "/gone", "backup_dir"},
		{model.Backups{Stamp: model.BackupPath{Path: "/done", Missing: true}}, "/done", "backup_stamp"},
	} {
		c.backups.MaxAge = time.Hour
		s := &model.Snapshot{At: modeltest.Noon, Nodes: modeltest.Healthy(0), Backups: &c.backups}
		galera.Complete(s)
		newDiagnosis(ownRules()).Next(s)
		f := findingOf(s, "backup-overdue")
		if f == nil || !strings.Contains(fmt.Sprint(f.Evidence), c.names) || strings.Contains(fmt.Sprint(f.Do), c.spares) {
			t.Errorf("%s: %+v", c.names, f)
		}
	}
}

func backupStage(mode string) change {
	return func(_ int, _, _, c *model.Node) {
		c.Sample.Status.BackupStatements = model.N(3)
		modeltest.AddThreads(c, model.Process{ID: 42, User: "root", Host: "localhost", Command: "Sleep", Time: time.Second})
		holdLock(c, mode, "")
	}
}

func TestABackupIsOneNoticeUnlessItHurts(t *testing.T) {
	paused := func(i int, _, _, c *model.Node) { readLock(i, c) }
	thread := func(p model.Process) change { return func(_ int, _, _, c *model.Node) { modeltest.AddThreads(c, p) } }
	writer := thread(model.Process{
		ID: 7, User: "app", Host: "web1", Command: "Query", State: "Waiting for backup lock", Query: "DELETE FROM t", Time: 3 * time.Second,
	})
	dump := thread(model.Process{ID: 42, User: "ann", Host: "db3", Command: "Query", Query: "SELECT /*!40001 SQL_NO_CACHE */ * FROM t"})
	account := thread(model.Process{ID: 42, User: "mariabackup", Host: "localhost", Command: "Sleep"})
	idle := func(_ int, _, _, c *model.Node) { c.Process(42).Time = 2 * time.Minute }
	local := thread(model.Process{ID: 42, User: "root", Host: "localhost", Command: "Sleep"})
	globalLock := func(_ int, _, _, c *model.Node) { holdLock(c, "BACKUP_FTWRL2", "") }
	otherLock := func(_ int, _, _, c *model.Node) {
		c.Sample.Slow.Locks.Known = append(c.Sample.Slow.Locks.Known, model.Lock{Thread: 9, Kind: model.LockBackup, Mode: "BACKUP_FTWRL2"})
	}
	blind := func(_ int, _, _, c *model.Node) {
		c.Sample.Status.BackupStatements = model.N(3)
		c.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: c.Sample.At}}
	}
	byHand := func(_ int, _, _, c *model.Node) {
		modeltest.Donate(c)
		modeltest.Set(c, "wsrep_desync", "ON")
	}
	ends := func(i int, a, b, c *model.Node) {
		if i < 3 {
			backupStage("BACKUP_START")(i, a, b, c)
		} else {
			c.Sample.Status.LocalState = model.N(int64(model.StateJoined))
		}
	}
	last := together(backupStage("BACKUP_WAIT_COMMIT"), paused)
	for name, c := range map[string]struct {
		seconds int
		do      change
		want    string
	}{
		"its first second":           {1, backupStage("BACKUP_START"), "notice backup"},
		"its last lock":              {40, last, "notice backup"},
		"its last lock, for long":    {70, last, "warning read-lock"},
		"long before we came":        {4, together(last, idle), "warning read-lock"},
		"a writer waits":             {12, together(last, writer), "warning read-lock"},
		"a dump with a read lock":    {12, together(dump, globalLock, paused), "notice backup"},
		"desynced by its script":     {400, together(dump, byHand), "notice backup"},
		"beside the lock of another": {12, together(backupStage("BACKUP_START"), otherLock, paused), "warning read-lock"},
		"no list of locks":           {40, together(blind, paused), "notice backup"},
		"no list, but its account":   {1, together(blind, account), "notice backup"},
		"no list, but its sessions":  {1, together(blind, local, local, local), "notice backup"},
		"no list, and a local DBA":   {12, together(blind, local), ""},
		"no list, and no sign":       {12, blind, ""},
		"only its account":           {12, account, ""},
		"it catches up":              {12, ends, "notice backup"},
	} {
		s := diagnosed(Rules(), c.seconds, c.do)
		warns := s.Headline.Level >= model.LevelWarning
		if got := ids(s); got != c.want || warns != strings.HasPrefix(c.want, "warning") {
			t.Errorf("%s: %q and %+v, not %q", name, got, s.Headline, c.want)
		}
	}
}

func TestTheLocksAreReadAfterEachStatementOfABackup(t *testing.T) {
	for statements, wanted := range map[int64]bool{5: false, 6: true} {
		s := diagnosed(ownRules(), 10, func(i int, _, _, c *model.Node) {
			c.Sample.Status.BackupStatements = model.N(5)
			c.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: modeltest.HealthyStart.Add(time.Second)}, Metadata: true}
			if i == 9 {
				c.Sample.Status.BackupStatements = model.N(statements)
			}
		})
		if got := s.Wanted[s.Nodes[2].ID]&model.SubjectLocks != 0; got != wanted || s.Pending != wanted {
			t.Errorf("%d statements: wanted %v, pending %v", statements, got, s.Pending)
		}
	}
}
