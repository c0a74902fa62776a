package threads

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func idle(id uint64, user string) model.Process {
	return model.Process{ID: id, User: user, Host: "localhost", Command: "Sleep", Time: time.Minute}
}

func reporting(id uint64, user string) model.Process {
	p := idle(id, user)
	p.Command, p.Query = "Query", "SELECT COUNT(*) FROM shop.orders"
	return p
}

func TestOnlyTheSessionsOfABackupBelongToIt(t *testing.T) {
	local := []model.Process{idle(50, "root"), idle(51, "root"), idle(53, "root")}
	for name, c := range map[string]struct {
		rows []model.Process // the first holds the lock
		of   func(*model.Sample, *model.Process) []*model.Process
		want []uint64
	}{
		"mariadb-backup": {local, BackupOfServerLock, []uint64{50, 51, 53}},
		"an administrator beside it": {
			append(slices.Clone(local), idle(9, "root")), BackupOfServerLock,
			[]uint64{50, 51, 53},
		},
		"a lock on a table":          {local, BackupOf, nil},
		"a report among them":        {append(slices.Clone(local[:2]), reporting(52, "root")), BackupOfServerLock, nil},
		"an account for backups":     {[]model.Process{idle(7, "backup"), idle(90, "backup")}, BackupOf, []uint64{7, 90}},
		"that account runs a report": {[]model.Process{idle(7, "backup"), reporting(8, "backup")}, BackupOfServerLock, nil},
	} {
		on := &model.Sample{}
		on.Processes.Rows, on.Status.BackupStatements = c.rows, model.N(2)
		var got []uint64
		for _, p := range c.of(on, &on.Processes.Rows[0]) {
			got = append(got, p.ID)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
