package collector

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

const (
	backupInterval = 5 * time.Minute
	backupRetry    = time.Minute
	backupTimeout  = 8 * time.Second // within SettleLimit
	// backupPatience is how many ticks the first reading waits for all members to be found: any may have the backups.
	backupPatience = 10
)

// backups is the last answer of Options.Backups.
type backups struct {
	known *model.Backups
	errand
}

// fillBackups adds what is known of backups. A verdict waits for the first answer only if it depends on it.
func (a *assembler) fillBackups(s *model.Snapshot) {
	b, o := &a.backups, &a.c.options
	if o.Backups == nil {
		return
	}
	early := a.tick < backupPatience && (s.Looking || slices.ContainsFunc(s.Nodes, (*model.Node).Connecting))
	if !early && b.isDue(s.At) {
		a.send("backups", &b.errand, s.At, backupTimeout, func(ctx context.Context) func() {
			found := o.Backups(ctx, s.Members().Nodes)
			found.MaxAge = o.BackupMaxAge
			return func() { b.take(&found) }
		})
	}
	s.Backups = b.known
	s.Looking = s.Looking || (b.awaited() && o.BackupMaxAge > 0)
}

// take keeps the earlier backup while a source is silent: its age matters most when the cluster is down.
func (b *backups) take(found *model.Backups) {
	pause := backupInterval
	if len(found.Unread) > 0 {
		if found.MaxAge > 0 { // a warning may depend on it
			pause = backupRetry
		}
		if was := b.known; was != nil && was.Last != nil && (found.Last == nil || was.Last.Ended.After(found.Last.Ended)) {
			found.Last = was.Last
		}
	}
	b.known, b.due = found, time.Now().Add(pause)
}
