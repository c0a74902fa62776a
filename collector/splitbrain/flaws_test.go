package splitbrain

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

const (
	badPage  = "2026-03-01 13:00:00 9 [ERROR] mariadbd: Index for table 'orders' is corrupt; try to repair it\n"
	shutdown = "2026-03-01 12:00:40 0 [Note] /usr/sbin/mariadbd (initiated by: unknown): Normal shutdown\n" +
		"2026-03-01 12:00:41 0 [Note] /usr/sbin/mariadbd: Shutdown complete\n"
	ready = "2026-03-01 12:00:55 0 [Note] /usr/sbin/mariadbd: ready for connections.\n"
)

func loadedAt(seqno int) string {
	const line = "2026-03-01 12:00:50 0 [Note] WSREP: Loading provider libgalera_smm.so initial position: %s:%d\n"
	return restart + fmt.Sprintf(line, stateID, seqno)
}

func TestDamageOutlastsTheLogUntilTheNodeIsRebuiltOrShownSound(t *testing.T) {
	const db3 = "db3:3306"
	member := view(10, true, 2, "1", "2", "3")
	later := time.Date(2026, 3, 1, 15, 0, 0, 0, time.UTC)
	examined := func(kind model.FlawKind, at time.Time) func(*Store, *model.Snapshot) error {
		return func(b *Store, s *model.Snapshot) error { return b.MarkSound(s, []string{db3}, kind, at) }
	}
	for name, c := range map[string]struct {
		then    func(*Store, *model.Snapshot) error
		log     string
		damaged bool
	}{
		"the log is rotated": {log: member, damaged: true},
		"it is restarted": {
			log: member + badPage + shutdown + loadedAt(10) + view(12, true, 2, "1", "2", "3"), damaged: true,
		},
		"it gets an SST":  {log: member + badPage + sstLines("3", "1", 20)},
		"it was repaired": {log: member + badPage, then: examined(model.FlawDamaged, later)},
		"it was repaired before": {
			log: member + badPage, damaged: true, then: examined(model.FlawDamaged, later.Add(-3*time.Hour)),
		},
		"only its rows were compared": {log: member + badPage, damaged: true, then: examined(model.FlawUnequal, later)},
	} {
		path, s := filepath.Join(t.TempDir(), "apart.json"), snapshotOf(0, "db1+db2+db3")
		first := New(path)
		first.AddLog(s, db3, ParseLog(member+badPage, time.UTC))
		err := first.Flush(time.Minute)
		if err == nil && c.then != nil {
			err = c.then(first, s)
		}
		next := New(path)
		if err != nil || next.Err() != nil {
			t.Fatal(err, next.Err())
		}
		next.AddLog(s, db3, ParseLog(c.log, time.UTC))
		if err := next.Flush(time.Minute); err != nil {
			t.Fatal(err)
		}
		next.FillFlaws(s)
		if damaged := s.Node(db3).Flaw(model.FlawDamaged) != nil; damaged != c.damaged || s.Nodes[0].Flaws != nil {
			t.Errorf("%s: %+v, and on db1 %+v", name, s.Node(db3).Flaws, s.Nodes[0].Flaws)
		}
	}
}

func TestABrokenTemporaryTableIsNoDamage(t *testing.T) {
	const line = "2026-03-01 13:00:00 9 [ERROR] mariadbd: Index for table '/tmp/#sql-temptable-1.MAI' is corrupt\n"
	if l := ParseLog(view(10, true, 0, "1")+line, time.UTC); l.damage != nil {
		t.Errorf("%+v", l.damage)
	}
}

func TestALogShowsThatOlderDataWasPutInPlace(t *testing.T) {
	ran := loadedAt(5) + view(10, true, 0, "1", "2")
	stopped := ran + view(30, false, 0, "1") + shutdown
	for name, c := range map[string]struct {
		log        string
		seqno      int64
		rolledBack bool
	}{
		"it is where it stopped":         {stopped, 30, false},
		"it is before that":              {stopped, 29, true},
		"a start has failed since":       {stopped + loadedAt(20) + initialPosition(20), 20, true},
		"it has been a member since":     {stopped + loadedAt(20) + initialPosition(20) + view(21, true, 0, "1"), 25, false},
		"a crash has lost its last view": {ran, 9, false},
	} {
		if got := ParseLog(c.log, time.UTC).RolledBack(history.Position{UUID: stateID, Seqno: c.seqno},
			false); got != c.rolledBack {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestANewHistoryBeginsWhereTheDataWasAndNotWhereTheLogWas(t *testing.T) {
	stopped := loadedAt(5) + view(10, true, 0, "1", "2") + view(30, false, 0, "1") + shutdown
	founded := strings.Replace(view(1, true, 0, "1"), stateID, "22222222-1111-1111-1111-111111111111", 1)
	if l := ParseLog(stopped+loadedAt(12)+founded, time.UTC); l.Former.Seqno != 12 || !l.FormerExact {
		t.Errorf("with the position of the data: %+v, %v", l.Former, l.FormerExact)
	}
	if l := ParseLog(stopped+restart+founded, time.UTC); l.FormerExact {
		t.Errorf("without it: %+v", l.Former)
	}
}

func TestALogShowsAServerThatTookClientsWithoutGalera(t *testing.T) {
	member := loadedAt(5) + view(10, true, 0, "1", "2") + ready + shutdown
	for log, want := range map[string]bool{
		member: false, member + restart + ready: true, member + restart + ready + sstLines("1", "2", 20): false,
	} {
		if got := ParseLog(log, time.UTC).Unreplicated; got != want {
			t.Errorf("%v for\n%s", got, log)
		}
	}
}

func TestAnSSTPassesDamageOn(t *testing.T) {
	s, at := snapshotOf(0, "db1+db2+db3"), time.Date(2026, 3, 1, 15, 0, 0, 0, time.UTC)
	for donor, want := range map[string]bool{"db1:3306": true, "db2:3306": false} {
		b := New("")
		b.known.addFlaw(s, "db1:3306", model.Flaw{Kind: model.FlawDamaged, At: at.Add(-time.Minute)})
		for range 2 { // the log shows it at each reading
			b.known.applySST(s, "db3:3306", donor, at)
		}
		b.FillFlaws(s)
		if got := s.Node("db3:3306").Flaw(model.FlawDamaged) != nil; got != want {
			t.Errorf("after an SST from %s, damaged: %v", donor, got)
		}
	}
}

func TestABareTableNameIsRepairableOnlyAfterItsIndexFile(t *testing.T) {
	for table, repairable := range map[string]bool{"orders": true, "carts": false} {
		file := "2026-03-01 13:00:00 9 [ERROR] mariadbd: Index for table './shop/" + table + ".MYI' is corrupt\n"
		l := ParseLog(view(10, true, 2, "1", "2", "3")+file+badPage, time.UTC)
		if l.repairable == nil || (l.damage == nil) != repairable {
			t.Errorf("after %s: %+v, %+v", table, l.repairable, l.damage)
		}
	}
}

func TestDamageThatAServerSurvivesIsRepairable(t *testing.T) {
	for line, want := range map[string]bool{
		`mariadbd: Got error '176 "Read page with wrong checksum"' for './mysql/columns_priv.MAI'`: true,
		"Couldn't repair table: mysql.columns_priv":                                                true,
		`mariadbd: Got error '24 "Too many open files"' for './shop/log.MAI'`:                      false,
	} {
		l := ParseLog(view(10, true, 0, "1")+"2026-03-01 13:00:00 0 [ERROR] "+line+"\n", time.UTC)
		if (l.repairable != nil) != want || l.damage != nil {
			t.Errorf("%s: %+v, %+v", line, l.repairable, l.damage)
		}
	}
}

func TestATableThatIsFoundDamagedAtTheStartCountsOnceTheServerRuns(t *testing.T) {
	const line = "2026-03-01 12:00:52 0 [ERROR] mariadbd: " +
		`Got error '176 "Read page with wrong checksum"' for './mysql/db.MAI'` + "\n"
	member := view(10, true, 0, "1")
	for log, want := range map[string]bool{
		loadedAt(10) + line:                                 false,
		loadedAt(10) + line + member + ready:                true,
		loadedAt(10) + line + loadedAt(10) + member + ready: false,
	} {
		if l := ParseLog(log, time.UTC); (l.repairable != nil) != want {
			t.Errorf("got %+v from:\n%s", l.repairable, log)
		}
	}
}
