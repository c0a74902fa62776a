package checks

import (
	"cmp"
	"context"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/process/statefile"
	"github.com/galeratop/galeratop/internal/source"
	"github.com/galeratop/galeratop/internal/sweep"
	"github.com/galeratop/galeratop/model"
)

// ownLimits reads the limits of accounts that were set from this machine, and still stand.
func (c *Site) ownLimits() source.Source {
	var disk statefile.Errand // a file cannot be given up on by a context
	return &source.Of[[]clue.AccountLimit]{
		ID: "own-limits", What: "the accounts that galeratop has limited", ForCluster: true,
		Applies: func(j source.Job) bool { return !j.AllUnreachable() }, Every: 5 * time.Second, Timeout: timeout,
		Read: func(ctx context.Context, j source.Job, known *[]clue.AccountLimit) error {
			var stored []clue.AccountLimit
			var err error
			if !disk.Try(statefile.Patience, func() { stored, err = sweep.StoredLimits(c.StateDir, j.Cluster) }) {
				return source.ErrStateHangs
			}
			if err != nil {
				return err
			}
			*known = stored
			if len(stored) == 0 {
				return source.ErrNotApplicable
			}
			n := cmp.Or(lists.Find(j.Members().Nodes, (*model.Node).Synced), lists.Find(j.Nodes, (*model.Node).Up))
			session, err := ask.Dial(ctx, c.Driver, n.Address, model.Num{})
			if err != nil {
				return err
			}
			defer session.Close()
			standing, prune := sweep.Standing(ctx, session, stored)
			if prune != nil {
				disk.Start(func() { sweep.Prune(c.StateDir, j.Cluster, prune) })
			}
			*known = standing
			return nil
		},
		Put: func(j source.Job, known []clue.AccountLimit) {
			for _, n := range j.Nodes {
				n.Found.Limited = known
			}
		},
	}
}
