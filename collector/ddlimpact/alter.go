package ddlimpact

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

func (m *migration) alter(ctx context.Context, r *Result, s *ddl.Statement, name ddl.Name) {
	t := m.existing(ctx, r, name, s.IfExists)
	if t == nil {
		return
	}
	c := m.predict(r, s, t)
	if c.Rejection != nil {
		return
	}
	if c.Algorithm == ddl.Unknown {
		r.note(NotUnderstood, Unknown, "its algorithm is not known: %s", c.Reason)
		m.doubts.add(r, false)
		return
	}
	r.Algorithm, r.Rebuilds, r.Reason = max(r.Algorithm, c.Algorithm), c.Rebuilds, model.Printable(c.Reason, 500)
	children := m.children(ctx, r, t)
	m.checkChildren(r, t.now.Table, &c, children)
	added := slices.DeleteFunc(slices.Clone(c.After.Foreign), func(k ddl.ForeignKey) bool {
		return hasForeign(t.now.Table, k)
	})
	m.checkNames(ctx, r, t, added)
	m.checkParents(ctx, r, c.After, slices.DeleteFunc(added, func(k ddl.ForeignKey) bool {
		return k.Parent == c.After.Name
	}))
	m.checkRows(ctx, r, t, &c)
	m.checkComputed(r, t, &c)
	m.checkTriggers(ctx, r, t, c.After)
	m.estimate(ctx, r, t, &c)
	if c.Index != nil && m.galera && c.Index.NodeByNode(t.now.Table, children) == nil {
		r.Index = c.Index
	}
	if r.Stall.High > m.MaxStall && len(s.Tables) == 1 {
		m.advise(ctx, r, t, &c)
	}
	before := t.now.Table
	t.rows = t.altered(&c)
	if strings.HasSuffix(s.Operation(), " partition") || s.Says("ignore") || (len(c.Risks) > 0 && !m.strict()) {
		t.spoil(r.Line)
	}
	t.change(r, c.After)
	m.checkDefinition(ctx, r, s, before, t)
	if m.key(c.After.Name) != t.name {
		m.rename(ctx, r, t, c.After.Name)
	}
}

// predict returns the worst of the nodes' predictions: their releases and settings may differ.
func (m *migration) predict(r *Result, s *ddl.Statement, t *table) (worst ddl.Change) {
	sessions := m.sessions(t.temporary())
	changes, all := make([]ddl.Change, len(sessions)), make([]made, len(sessions))
	for i, session := range sessions {
		changes[i] = s.Apply(t.now.Table, session)
		all[i].table = changes[i].After
		if changes[i].Rejection != nil {
			all[i].refusal = changes[i].Rejection
		}
	}
	if !m.agree(r, all) {
		return changes[0]
	}
	for _, c := range changes {
		if c.Algorithm == ddl.Unknown && c.Rejection == nil {
			return c
		}
		if c.Algorithm > worst.Algorithm || (c.Rebuilds && !worst.Rebuilds) {
			worst = c
		}
	}
	return worst
}

func (t *table) change(r *Result, after *ddl.Table) {
	renames := lacksColumn(after, t.now.Table)
	for _, c := range after.Columns {
		name := strings.ToLower(c.Name)
		if t.now.Column(name) == nil {
			t.added[name] = !renames && c.Nullable && c.Default == nil && c.Generated == nil
		}
	}
	// The statement to blame for a missing key or a wrong engine is the one that last changed either.
	if t.definedBy == nil || after.Engine != t.now.Engine || (rowKey(after) == nil) != (rowKey(t.now.Table) == nil) {
		t.definedBy = r
	}
	if renames {
		t.filled = ""
	}
	t.now.Table = after
}

// lacksColumn reports whether the other table has a column that t has not.
func lacksColumn(t, other *ddl.Table) bool {
	return slices.ContainsFunc(other.Columns, func(c ddl.Column) bool { return t.Column(c.Name) == nil })
}

func hasForeign(t *ddl.Table, k ddl.ForeignKey) bool {
	return slices.ContainsFunc(t.Foreign, func(own ddl.ForeignKey) bool { return own.Name == k.Name })
}

// checkChildren notes a change to what the foreign keys of other tables rely on.
func (m *migration) checkChildren(r *Result, before *ddl.Table, c *ddl.Change, children []ddl.ForeignKey) {
	changed := func(name string) bool {
		a, b := before.Column(name), c.After.Column(name)
		return a == nil || b == nil || !m.defaults.KeepsForeignKey(a, b)
	}
	for _, k := range children {
		serves := func(x ddl.Index) bool { return x.StartsWith(k.Referred) }
		if k.Child != before.Name && (slices.ContainsFunc(k.Referred, changed) || !slices.ContainsFunc(c.After.Indexes, serves)) {
			r.note(NotChecked, Unknown, "it changes a column or index that the foreign key %s of %s needs: the server may refuse", k.Name, k.Child)
		}
	}
}

func (m *migration) estimate(ctx context.Context, r *Result, t *table, c *ddl.Change) {
	took := Range{High: overhead}
	r.Basis = "only the definition changes"
	if c.Rebuilds || len(c.Builds) > 0 {
		if t.unsized != nil {
			r.note(NotChecked, Unknown, "the size of %s is not known: %v", t.name, t.unsized)
		}
		cost, disk := changeCost(t.now, c)
		took, r.Basis = m.timeFor(ctx, t, cost)
		r.DiskBytes = max(r.DiskBytes, disk)
	}
	r.Time = r.Time.plus(took)
	r.Stall = r.Time
	if !m.galera && !locksWriters(r.SQL, t.now.Table, c) {
		r.Stall = Range{High: overhead}
	}
	for _, n := range m.nodes {
		if free, known := m.free[n.Name]; known && free < r.DiskBytes {
			r.add(note(DiskFull, Dangerous, "only %s of disk space is free", humanize.Bytes(free)).on(n.Name))
		}
	}
}

var lockClause = lazy.Regexp(`(?i)\block[ =]+(shared|exclusive)\b`)

// locksWriters reports whether a server without Galera may keep writers from the table for the whole change.
func locksWriters(sql string, before *ddl.Table, c *ddl.Change) bool {
	special := func(x ddl.Index) bool { return x.Kind == ddl.Fulltext || x.Kind == ddl.Spatial }
	computed := func(col ddl.Column) bool {
		return col.Generated != nil || (col.AutoIncrement && before.Column(col.Name) == nil)
	}
	if c.Rebuilds && (c.After.Versioned || slices.ContainsFunc(c.After.Indexes, special) || slices.ContainsFunc(c.After.Columns, computed)) {
		return true
	}
	return c.Algorithm == ddl.Copy || slices.ContainsFunc(c.Builds, special) || lockClause().MatchString(sql)
}
