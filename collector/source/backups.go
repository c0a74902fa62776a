package source

import (
	"context"
	"errors"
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

// Backups finds the last backup. A verdict depends on it only if it has a maximum age.
func Backups(read func(context.Context, []*model.Node) model.Backups, maxAge time.Duration) Source {
	return &Of[*model.Backups]{
		ID: "backups", ForCluster: true, Timeout: backupTimeout, Decides: maxAge > 0,
		Due: func(j Job, _ **model.Backups) bool {
			incomplete := j.Looking || slices.ContainsFunc(j.Nodes, (*model.Node).Connecting)
			switch {
			case incomplete && j.Tick < backupPatience:
				return false
			case j.Failures > 0 && maxAge > 0:
				return j.Age() >= backupRetry
			}
			return j.Age() >= backupInterval
		},
		Read: func(ctx context.Context, j Job, known **model.Backups) error {
			found := read(ctx, j.Members().Nodes)
			found.MaxAge = maxAge
			*known = withEarlierBackup(&found, *known)
			if len(found.Unread) > 0 { // the finding names them, so this source has no What
				return errors.New(found.Unread[0])
			}
			return nil
		},
		Put: func(j Job, known *model.Backups) { j.Backups = known },
	}
}

// withEarlierBackup keeps the earlier backup while a place is silent: its age matters most when the cluster is down.
func withEarlierBackup(found, was *model.Backups) *model.Backups {
	if len(found.Unread) == 0 || was == nil {
		return found
	}
	if found.Last == nil || (was.Last != nil && was.Last.Ended.After(found.Last.Ended)) {
		found.Last = was.Last
	}
	return found
}
