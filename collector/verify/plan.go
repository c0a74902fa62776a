package verify

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// table is the plan for comparing one table.
type table struct {
	name     name
	servers  []*server     // those that have it
	defs     []*definition // by server
	columns  []string      // those to compare
	key      *index        // splits the table into ranges; nil to read it at once
	identity []string      // the columns that tell rows apart, or nil
	rows     int64         // an estimate
	missing  []string      // what cannot be compared

	counts       []catalog.RowCounts // by server, for a table whose rows can only be counted
	countsDiffer bool                // proven
}

// plan reads the definitions from all servers, records differences, and returns the tables to compare.
func (r *run) plan(ctx context.Context) ([]*table, error) {
	names, err := r.names(ctx)
	if err != nil {
		return nil, err
	}
	r.progress.Of = len(names)
	var out []*table
	var doubtful []name
	first := map[name][]Difference{}
	add := func(n name, servers []*server, defs []*definition) {
		if t := tableOf(n, servers, defs); t != nil {
			out = append(out, t)
		}
	}
	err = r.definitions(ctx, "reading the schema", names, func(n name, servers []*server, defs []*definition) {
		if first[n] = differences(n, servers, defs); len(first[n]) > 0 {
			doubtful = append(doubtful, n)
			return
		}
		add(n, servers, defs)
	})
	if err != nil {
		return out, err
	}
	if len(doubtful) > 0 {
		if err := r.recheckDefinitions(ctx, doubtful, first, add); err != nil {
			return out, err
		}
	}
	r.order(out)
	return out, r.countRows(ctx, out)
}

const smallTable = 100_000 // rows

// order puts small tables first, so that most are done soon; then those written in the last day, or since a split brain.
func (r *run) order(tables []*table) {
	since := r.began.Add(-24 * time.Hour)
	for i, p := range r.first.Partings {
		if i == 0 || p.Since.Before(since) {
			since = p.Since
		}
	}
	rank := func(t *table) int {
		if t.rows <= smallTable || slices.ContainsFunc(t.defs, func(d *definition) bool { return d.updated.After(since) }) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(tables, func(a, b *table) int { return cmp.Or(rank(a)-rank(b), cmp.Compare(a.rows, b.rows)) })
}

// recheckDefinitions rereads definitions that differed: DDL may have been in flight.
func (r *run) recheckDefinitions(ctx context.Context, names []name, first map[name][]Difference, add func(name, []*server, []*definition)) error {
	r.report("waiting for schema changes to arrive", "", r.progress.Of)
	caught, err := r.settle(ctx)
	if err != nil {
		return err
	}
	return r.definitions(ctx, "rechecking schema differences", names, func(n name, servers []*server, defs []*definition) {
		now := differences(n, servers, defs)
		if caught && reflect.DeepEqual(now, first[n]) {
			r.result.Schema = append(r.result.Schema, now...)
			r.progress.Found += len(now)
		} else if len(now) > 0 {
			r.skipTable(n, "its definition is being changed")
			return
		}
		add(n, servers, defs)
	})
}

// describeBatch is how many tables are described per query at first. One by one, thousands would take minutes; a larger batch
// times out if the server must open them from disk.
const describeBatch = 50

// quickBatch is the time below which a batch is doubled. A server lists the whole schema for each query, so batches of a fixed
// size would cost the square of its tables.
const quickBatch = time.Second

// definitions calls do for each table, with its definition on every server that should have it.
func (r *run) definitions(ctx context.Context, step string, names []name, do func(name, []*server, []*definition)) error {
	size := describeBatch
	for done := 0; done < len(names); {
		some := names[done:min(done+size, len(names))]
		if other := slices.IndexFunc(some, func(n name) bool { return n.schema != some[0].schema }); other > 0 {
			some = some[:other]
		}
		r.report(step, some[0].String(), done)
		begin := time.Now()
		if err := r.readDefinitionBatch(ctx, some, do); err != nil {
			return err
		}
		done += len(some)
		if len(some) == size && time.Since(begin) < quickBatch {
			size *= 2
		} else {
			size = max(size/2, describeBatch)
		}
	}
	return nil
}

// readDefinitionBatch reads tables of one schema together, and halves the batch on a timeout.
func (r *run) readDefinitionBatch(ctx context.Context, names []name, do func(name, []*server, []*definition)) error {
	all := make([]map[string]*definition, len(r.servers))
	err := r.each(ctx, r.servers, func(ctx context.Context, i int, s *server) (err error) {
		all[i], err = r.describe(ctx, s, names)
		return err
	})
	if half := len(names) / 2; half > 0 && db.IsServerError(err, timeoutCodes...) {
		if err := r.readDefinitionBatch(ctx, names[:half], do); err != nil {
			return err
		}
		return r.readDefinitionBatch(ctx, names[half:], do)
	}
	if err != nil {
		return err
	}
	for _, n := range names {
		var servers []*server
		var defs []*definition
		for i, s := range r.servers {
			if s.excluded == "" && (all[i][n.table].kind != "" || !s.filters) {
				servers, defs = append(servers, s), append(defs, all[i][n.table])
			}
		}
		do(n, servers, defs)
	}
	return nil
}

// transactional are the engines whose rows can be read without locks.
var transactional = []string{"innodb", "rocksdb", "tokudb"}

// tableOf decides how to compare a table. It returns nil for a view or a dropped table.
func tableOf(n name, servers []*server, defs []*definition) *table {
	t := &table{name: n}
	for i, s := range servers {
		if defs[i].kind != "" && defs[i].kind != view {
			t.servers, t.defs = append(t.servers, s), append(t.defs, defs[i])
			t.rows = max(t.rows, defs[i].rows)
		}
	}
	if len(t.servers) == 0 {
		return nil
	}
	for _, d := range t.defs {
		switch {
		case d.kind == "SEQUENCE":
			t.missing = []string{"a sequence: each server caches its own numbers"}
		case !slices.Contains(transactional, strings.ToLower(d.engine)):
			t.missing = []string{"engine " + cmp.Or(d.engine, "unknown") + ": reading its rows would block writers"}
		}
	}
	if len(t.servers) < 2 {
		t.missing = []string{"exists on " + t.servers[0].node.Name + " only"}
	}
	if len(t.missing) > 0 {
		t.startCounts()
		return t
	}
	if t.defs[0].kind == versioned {
		t.missing = append(t.missing, "the history of its rows")
	}
	t.chooseColumns()
	t.chooseKey()
	t.chooseIdentity()
	return t
}

// chooseColumns skips columns whose equal values may serialise differently.
func (t *table) chooseColumns() {
	for i := range t.defs[0].columns {
		c := &t.defs[0].columns[i]
		why := ""
		for j, d := range t.defs {
			switch o := d.column(c.name); {
			case o == nil:
				why = "it is missing on " + t.servers[j].node.Name
			case c.comparableType() != o.comparableType():
				why = "its type differs"
			case c.versionDependent() && !sameSeries(t.servers[0].node, t.servers[j].node):
				why = "servers of different versions write type " + c.kind + " differently"
			}
		}
		switch {
		case why != "":
			t.missing = append(t.missing, "column "+c.name+": "+why)
		case !c.computed():
			t.columns = append(t.columns, c.name)
		}
	}
}

// sameSeries reports whether two servers are of the same flavour and release series.
func sameSeries(a, b *model.Node) bool {
	x, y := &a.Sample.Server, &b.Sample.Server
	return (x.Flavour == model.FlavourMariaDB) == (y.Flavour == model.FlavourMariaDB) && x.Release/100 == y.Release/100
}

// chooseKey prefers the primary key, then a unique index, then any index that can split the table.
func (t *table) chooseKey() {
	best := 0
	for i := range t.defs[0].indexes {
		x := t.defs[0].current(i)
		if !t.usable(&x) {
			continue
		}
		rank := 2
		switch {
		case x.name == "PRIMARY":
			rank = 4
		case t.nullable(x.columns[0]): // any number of rows may be NULL
			rank, x.unique = 1, false
		case x.unique:
			rank = 3
		}
		if rank > best {
			t.key, best = &x, rank
		}
	}
}

// nullable reports whether a column may be NULL anywhere.
func (t *table) nullable(name string) bool {
	return slices.ContainsFunc(t.defs, func(d *definition) bool { c := d.column(name); return c == nil || c.nullable != "NO" })
}

// usable reports whether the index is the same on all servers and orders every row. NULLs sort first, and are only
// supported in single-column indexes.
func (t *table) usable(x *index) bool {
	for _, d := range t.defs {
		o := d.index(x.name)
		if o == nil || o.kind != "BTREE" || !o.whole || o.unique != x.unique || !slices.Equal(o.columns, x.columns) {
			return false
		}
		for _, name := range x.columns {
			c, first := d.column(name), t.defs[0].column(name)
			if c == nil || c.class() == long || c.nullable != "NO" && len(x.columns) > 1 || !slices.Contains(t.columns, name) ||
				c.class() == text && canonicalCollation(c.collation) != canonicalCollation(first.collation) {
				return false
			}
		}
	}
	return true
}
