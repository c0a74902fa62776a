package checks

import (
	"cmp"
	"context"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

const (
	// A server opens a table in about 50 µs. One reading looks at leastTables, or at tablesPerSecond since the last.
	leastTables, tablesPerSecond, mostTables = 200, 5, 3000
	// scanTime bounds one reading on a slow link.
	scanTime = 1500 * time.Millisecond
	// passLasts is how long after its start a pass over all tables counts as a complete reading.
	passLasts = 30 * time.Minute
)

type table struct {
	Schema string `json:"schema"`
	Name   string `json:"name"`
}

func (t table) compare(other table) int {
	return cmp.Or(cmp.Compare(t.Schema, other.Schema), cmp.Compare(t.Name, other.Name))
}

// idScan is how far the search for advanced counters has come. It is stored if one reading does not reach all tables,
// or has found something: a server that restarts forgets which tables are written.
type idScan struct {
	At    time.Time `json:"at"`
	After table     `json:"after"` // the last one that was looked at
	Near  []table   `json:"near"`  // their limit; each reading looks at these again

	// A reading is complete only by what this process has seen itself.
	seen           int       // in this pass
	pass, lastPass time.Time // when this one began, and the last whole one
	limits         []model.ResourceLimit
}

// ids finds AUTO_INCREMENT counters that are far advanced. All members and replicas have the same.
func (c *Site) ids() source.Source {
	store := &scanStore{file: statefile.File[map[string]idScan]{Path: statefile.In(c.StateDir, "ids.json")}}
	return &source.Of[idScan]{
		ID: "ids", What: "AUTO_INCREMENT values", Grows: cost.Tables,
		Applies: func(j source.Job) bool { return j.Node == idsNode(j.Snapshot) },
		Every:   seldom, Timeout: timeout, Wait: source.UsualWait,
		Read: func(ctx context.Context, j source.Job, scan *idScan) error {
			// Another account may see other tables.
			key := j.Node.Sample.Server.User + "@" + cmp.Or(j.Node.Status().ClusterStateUUID, j.Node.Address)
			stored := store.load(key, scan)
			err := c.onServer(ctx, j, func(session *db.Session) error { return scan.read(ctx, session, j.At) })
			if stored || len(scan.Near) > 0 || scan.lastPass.Before(scan.At) {
				store.save(key, *scan)
			}
			return err
		},
		Put: func(j source.Job, scan idScan) { j.Node.Found.IDs = scan.limits },
	}
}

// idsNode prefers the home cluster, since a linked one may have other tables.
func idsNode(s *model.Snapshot) *model.Node {
	atHome := func(n *model.Node) bool { return n.Synced() && n.Sample.Server.ClusterName == s.Home }
	return cmp.Or(lists.Find(s.Nodes, atHome), lists.Find(s.Nodes, (*model.Node).Up))
}

// read looks only at tables that the server has open, as those that are written are. So it neither reads files nor
// empties the table cache.
func (scan *idScan) read(ctx context.Context, session *db.Session, now time.Time) error {
	if session.Server.Flavour != model.FlavourMariaDB && session.Server.Release >= 80003 {
		if err := session.Exec(ctx, "SET SESSION information_schema_stats_expiry = 0"); err != nil {
			return err
		}
	}
	global := db.Privileges{}
	if err := session.Each(ctx, "SHOW GRANTS", 1, global.AddGrant); err != nil {
		return err
	}
	open, inUse, err := openTables(ctx, session)
	if err != nil {
		return err
	}
	found, end := map[table]model.ResourceLimit{}, time.Now().Add(scanTime)
	first, next := slices.Concat(scan.Near, inUse), scan.next(open, now)
	count, err := scan.readCounters(ctx, session, slices.Concat(first, next), end, found)
	if err != nil {
		return err
	}
	scan.keep(found, first[min(count, len(scan.Near)):len(scan.Near)], now)
	scan.advance(next[:max(count-len(first), 0)], len(open), now)
	switch {
	case now.Sub(scan.lastPass) > passLasts:
		return source.Cut("the tables are many, and are read in turns; galeratop report reads all")
	case !global.Has("SELECT"):
		return source.Denied("only tables on which the account has SELECT are checked", "SELECT ON *.*")
	}
	return nil
}

// next returns the tables whose turn it is. Without a stored scan it begins anywhere, so that none is always last.
func (scan *idScan) next(open []table, now time.Time) []table {
	share, from := leastTables, rand.N(len(open)+1) //nolint:gosec // no secret
	if !scan.At.IsZero() {
		share = min(max(tablesPerSecond*int(now.Sub(scan.At).Seconds()), leastTables), mostTables)
		from = sort.Search(len(open), func(i int) bool { return open[i].compare(scan.After) > 0 })
	}
	return slices.Concat(open[from:], open[:from])[:min(share, len(open))]
}

func (scan *idScan) advance(seen []table, all int, now time.Time) {
	if scan.seen == 0 || len(seen) == all {
		scan.pass = now
	}
	if len(seen) > 0 {
		scan.After = seen[len(seen)-1]
	}
	scan.At = now
	scan.seen += len(seen)
	if scan.seen >= all {
		scan.lastPass, scan.seen = scan.pass, 0
	}
}

// keep replaces what was found before, except for the tables that the time did not reach.
func (scan *idScan) keep(found map[table]model.ResourceLimit, unread []table, now time.Time) {
	near := slices.SortedFunc(maps.Keys(found), func(a, b table) int {
		x, y := found[a], found[b]
		return cmp.Or(cmp.Compare(y.Share(), x.Share()), a.compare(b))
	})
	limits := make([]model.ResourceLimit, len(near))
	for i, t := range near {
		limits[i] = found[t]
	}
	model.Follow(limits, scan.limits, now)
	const remembered = 20
	near = append(near, unread...)
	scan.Near, scan.limits = near[:min(len(near), remembered)], limits
}

// openTables returns them in order, and some that a statement uses now.
func openTables(ctx context.Context, session *db.Session) (all, inUse []table, err error) {
	const most, mostInUse = 500_000, 10
	err = session.Rows(ctx, "SHOW OPEN TABLES", most, func(r db.Row) {
		if slices.Contains([]string{"mysql", "performance_schema", "information_schema", "sys"}, r.Raw(0)) {
			return
		}
		t := table{strings.Clone(r.Raw(0)), strings.Clone(r.Raw(1))}
		all = append(all, t)
		if r.Num(2).V > 0 && len(inUse) < mostInUse {
			inUse = append(inUse, t)
		}
	})
	slices.SortFunc(all, table.compare)
	return all, inUse, err
}

// readCounters asks for one schema at a time, and returns how many tables it has reached in time.
func (scan *idScan) readCounters(
	ctx context.Context, session *db.Session, tables []table, end time.Time, found map[table]model.ResourceLimit,
) (count int, err error) {
	for count < len(tables) && time.Now().Before(end) {
		schema, names := tables[count].Schema, []string(nil)
		for ; count < len(tables) && tables[count].Schema == schema; count++ {
			names = append(names, tables[count].Name)
		}
		if err := scan.countersOf(ctx, session, schema, names, found); err != nil {
			return 0, err
		}
	}
	return count, nil
}

// isInUse reports whether a table was written in the last day, or was near its limit at the last scan: once its IDs
// have run out, no write succeeds. idle is unknown until its first write after a restart.
func (scan *idScan) isInUse(t table, idle model.Num) bool {
	const day = 24 * 60 * 60
	return (idle.Known && idle.V < day) || slices.Contains(scan.Near, t)
}

// countersOf adds the counters that are far advanced, of tables that are in use.
func (scan *idScan) countersOf(
	ctx context.Context, session *db.Session, schema string, names []string, found map[table]model.ResourceLimit,
) error {
	among, next := " WHERE TABLE_SCHEMA = "+quote.Literal(schema)+" AND TABLE_NAME IN ", map[string]int64{}
	sql := "SELECT TABLE_NAME, AUTO_INCREMENT, TIMESTAMPDIFF(SECOND, UPDATE_TIME, NOW()) AS idle" +
		" FROM information_schema.TABLES"
	err := session.Each(ctx, sql+among+list(names), 3, func(r db.Row) {
		if scan.isInUse(table{schema, r.Raw(0)}, r.Num(2)) && model.NearLargestID(float64(r.Num(1).V)) {
			next[strings.Clone(r.Raw(0))] = r.Num(1).V
		}
	})
	if err != nil || len(next) == 0 {
		return err
	}
	sql = "SELECT TABLE_NAME, COLUMN_TYPE FROM information_schema.COLUMNS" + among + list(slices.Sorted(maps.Keys(next)))
	return session.Each(ctx, sql+" AND EXTRA LIKE '%auto_increment%'", 2, func(r db.Row) {
		used, most := next[r.Raw(0)], model.LargestID(r.Raw(1))
		if most > 0 && most < math.MaxInt64 && float64(used) > most/2 {
			t, name := table{schema, strings.Clone(r.Raw(0))}, model.Printable(schema+"."+r.Raw(0), 130)
			found[t] = model.ResourceLimit{Of: model.AutoIDs, Name: name, Used: used - 1, Most: int64(most)}
		}
	})
}

// scanStore lets the next process go on with a scan. If the file fails, that one begins anew, and reports a cut.
type scanStore struct {
	file statefile.File[map[string]idScan]
	disk statefile.Errand
}

func (s *scanStore) load(key string, into *idScan) (stored bool) {
	var all map[string]idScan
	if !s.disk.Try(statefile.Patience, func() { all, _ = s.file.Read() }) {
		return false
	}
	scan, stored := all[key]
	if into.At.IsZero() {
		*into = scan
	}
	return stored
}

func (s *scanStore) save(key string, scan idScan) {
	s.disk.Try(statefile.Patience, func() {
		if _, damaged := s.file.Read(); damaged != nil {
			_ = os.Remove(s.file.Path) // it holds nothing that cannot be read again
		}
		_, _ = s.file.Update(func(all *map[string]idScan) bool {
			if *all == nil {
				*all = map[string]idScan{}
			}
			(*all)[key] = scan
			return true
		})
	})
}
