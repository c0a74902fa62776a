package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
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
