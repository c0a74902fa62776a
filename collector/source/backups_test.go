package source

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestTheLastBackupOutlastsASilentSourceButNotAnEmptyOne(t *testing.T) {
	was := &model.Backups{Last: &model.Backup{}}
	if withEarlierBackup(&model.Backups{Unread: []string{"no answer"}}, was).Last == nil {
		t.Error("it was forgotten")
	}
	if withEarlierBackup(&model.Backups{}, was).Last != nil {
		t.Error("it was kept")
	}
}
