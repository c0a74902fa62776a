package accountlimit

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// Source reads the limits of accounts that were set from this machine, and still stand.
func Source(stateDir string, driver func(address string) (*mysql.Config, error)) source.Source {
	var disk statefile.Errand // a file cannot be given up on by a context
	// A record that does not name its servers may be another cluster's for ever, and so is looked up only once.
	var noneStood atomic.Bool
	return &source.Of[[]model.AccountLimit]{
		ID: "own-limits", What: "the accounts that galeratop has limited", ForCluster: true,
		Applies: func(j source.Job) bool { return !j.AllUnreachable() },
		Every:   5 * time.Second, Timeout: 10 * time.Second,
		Read: func(ctx context.Context, j source.Job, known *[]model.AccountLimit) error {
			var stored *StoredLimits
			var err error
			unfiled := !noneStood.Load()
			if !disk.Try(statefile.Patience, func() { stored, err = ReadLimits(stateDir, j.Snapshot, unfiled) }) {
				return source.ErrStateHangs
			}
			if err != nil {
				return err
			}
			if stored == nil {
				*known = nil
				return source.ErrNotApplicable
			}
			members := j.Members().Nodes
			isSource := func(n *model.Node) bool { return n.Up() && len(n.Links()) == 0 }
			n := cmp.Or(lists.Find(members, (*model.Node).Synced), lists.Find(members, isSource),
				lists.Find(j.Nodes, (*model.Node).Up))
			session, err := db.Dial(ctx, driver, n.Address, model.Num{})
			if err != nil {
				return err
			}
			defer session.Close()
			standing, err := stored.Standing(ctx, session)
			if err != nil {
				return err
			}
			disk.Try(statefile.Patience, stored.Save)
			*known = standing
			noneStood.Store(standing == nil)
			return nil
		},
		Put: func(j source.Job, known []model.AccountLimit) {
			for _, n := range j.Nodes {
				n.Found.Limited = known
			}
		},
	}
}
