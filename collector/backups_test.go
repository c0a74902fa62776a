package collector

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestTheLastBackupOutlastsASilentSourceButNotAnEmptyOne(t *testing.T) {
	var b backups
	b.take(&model.Backups{Last: &model.Backup{}})
	b.take(&model.Backups{Unread: []string{"no answer"}})
	if b.known.Last == nil {
		t.Error("it was forgotten")
	}
	b.take(&model.Backups{})
	if b.known.Last != nil {
		t.Error("it was kept")
	}
}
