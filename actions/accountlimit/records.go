package accountlimit

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// record is the way back from a limit. It belongs to the cluster that has its state UUID or one of its servers: a name
// may be shared, a recovery may begin a new history, and servers are replaced. Earlier releases stored neither.
type record struct {
	model.AccountLimit
	StateUUID string   `json:"state_uuid,omitempty"`
	Servers   []string `json:"servers,omitempty"`
}

// records are grouped by the name that the cluster had on screen. Only those without servers are found by that.
type records map[string][]record

// recordsIn has the limits that were set from this machine. The journal would forget them after 50 runs.
func recordsIn(dir string) statefile.File[records] {
	return statefile.File[records]{Path: statefile.In(dir, statefile.Limits)}
}

func recordOf(l model.AccountLimit, s *model.Snapshot) record {
	r := record{AccountLimit: l}
	for _, n := range s.Members().Nodes {
		if n.Sample != nil {
			r.Servers = append(r.Servers, n.Sample.Server.UUID)
		}
		if n.Synced() && !n.Status().NoHistory() {
			r.StateUUID = n.Status().ClusterStateUUID
		}
	}
	return r
}

func (r *record) sameCluster(other *record) bool {
	shared := func(server string) bool { return slices.Contains(other.Servers, server) }
	return (r.StateUUID != "" && r.StateUUID == other.StateUUID) || slices.ContainsFunc(r.Servers, shared)
}

func (all records) remove(matches func(record) bool) {
	for name := range all {
		all[name] = slices.DeleteFunc(all[name], matches)
	}
}

func editRecords(dir string, edit func(records)) error {
	_, err := recordsIn(dir).Update(func(all *records) bool {
		if *all == nil {
			*all = records{}
		}
		edit(*all)
		return true
	})
	return err
}

// remember is called before a limit is set. If it replaces one of ours, the way back still leads to the site's own.
func remember(r *actions.Run, l model.AccountLimit) error {
	next := recordOf(l, r.Runner.Latest())
	next.Since = time.Now().UTC()
	return editRecords(filepath.Dir(r.Runner.Options.Audit.Path), func(all records) {
		all.remove(func(old record) bool {
			same := old.sameCluster(&next) && old.SameAccount(l)
			if same && old.Limit == l.Before {
				next.Before = old.Before
			}
			return same && old.Limit == l.Limit
		})
		all[r.Plan.Cluster] = append(all[r.Plan.Cluster], next)
	})
}

func forget(r *actions.Run, l model.AccountLimit) error {
	here := recordOf(l, r.Runner.Latest())
	return editRecords(filepath.Dir(r.Runner.Options.Audit.Path), func(all records) {
		all.remove(func(old record) bool { return old.sameCluster(&here) && old.SameAccount(l) && old.Limit != l.Before })
	})
}

// StoredLimits are the records that may be of one cluster.
type StoredLimits struct {
	dir, name string
	here      record
	all       records
	// Standing finds these: records that somebody has lifted by hand, and those of earlier releases that belong here.
	lifted, adopted []model.AccountLimit
}

// ReadLimits returns nil if no limit was set on a cluster from a state directory. unfiled includes the records of
// earlier releases, under any name.
func ReadLimits(dir string, s *model.Snapshot, unfiled bool) (*StoredLimits, error) {
	all, err := recordsIn(dir).Read()
	stored := &StoredLimits{dir: dir, name: s.Cluster, here: recordOf(model.AccountLimit{}, s), all: records{}}
	for name := range all {
		for _, r := range all[name] {
			if r.sameCluster(&stored.here) || (unfiled && r.Servers == nil) {
				stored.all[name] = append(stored.all[name], r)
			}
		}
	}
	if len(stored.all) == 0 {
		return nil, err
	}
	return stored, err
}

// Standing returns the limits that a server may still have. A record of an earlier release belongs to the cluster on
// which its account has exactly that limit.
func (l *StoredLimits) Standing(ctx context.Context, s *db.Session) (standing []model.AccountLimit, err error) {
	const settled = 10 * time.Minute // before that, its ALTER USER may still be on the way
	for _, name := range slices.Sorted(maps.Keys(l.all)) {
		for _, r := range l.all[name] {
			accounts, err := readAccounts(ctx, s, r.User)
			inForce, unfiled := slices.Contains(accounts, Account{r.Host, r.Limit}), r.Servers == nil
			switch {
			case db.Broken(err):
				return nil, err
			case inForce && unfiled:
				standing, l.adopted = append(standing, r.AccountLimit), append(l.adopted, r.AccountLimit)
			case inForce, err != nil && (!unfiled || name == l.name):
				standing = append(standing, r.AccountLimit)
			case time.Since(r.Since) > settled && slices.Contains(r.Servers, s.Server.UUID): // a clone has the UUID too
				l.lifted = append(l.lifted, r.AccountLimit)
			}
		}
	}
	return standing, nil
}

// Save stores what Standing has found. If that fails, it is only looked up again.
func (l *StoredLimits) Save() {
	if l.lifted == nil && l.adopted == nil {
		return
	}
	_ = editRecords(l.dir, func(all records) {
		all.remove(func(r record) bool { return slices.Contains(l.lifted, r.AccountLimit) })
		for _, list := range all {
			for i := range list {
				if slices.Contains(l.adopted, list[i].AccountLimit) {
					list[i].StateUUID, list[i].Servers = l.here.StateUUID, l.here.Servers
				}
			}
		}
	})
}
