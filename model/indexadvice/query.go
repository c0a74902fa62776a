package indexadvice

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// identify finds the text of a block, and the tables of its steps.
func (a *Analysis) identify(b *block, selects []tokens) {
	// MySQL does not number all subqueries, and both number a common table expression anew for each use.
	own := selects[min(max(b.id, 1), len(selects))-1]
	for _, other := range selects {
		if b.parent != nil && !b.isNamedIn(own) && b.isNamedIn(other) {
			own = other
		}
	}
	if b.parent == nil || b.isNamedIn(own) {
		b.text, b.shape = own, shapeOf(own)
	}
	refs := own.tableRefs()
	for i, s := range b.steps {
		at := slices.IndexFunc(refs, func(r tableRef) bool { return r.isCalled(s.alias) })
		s.outer = s.outer && i > 0 && (a.text.has("right") || (a.text.joinsOuter() && (at < 0 || refs[at].outer)))
		if s.unprinted && len(s.conditions) == 0 {
			s.conditions = b.text.conditionsOn(s.alias)
		}
		if !s.derived {
			s.table = cmp.Or(tableOf(own, s.alias, a.schema, a.tables), tableOf(a.text, s.alias, a.schema, a.tables))
		}
	}
}

func (b *block) isNamedIn(query tokens) bool {
	return slices.ContainsFunc(query.tableRefs(), func(r tableRef) bool {
		return slices.ContainsFunc(b.steps, func(s *step) bool { return r.isCalled(s.alias) })
	})
}

// readOrders finds the orders in which an index would spare a block most of its rows.
func (a *Analysis) readOrders(b *block) {
	keys := b.order.split(",")
	if len(b.sortKey) > 0 && len(keys) > 0 {
		keys = b.sortKey.split(",")
	}
	b.sorted, b.sortBy = b.orderOf(keys)
	server := &a.plan.Server
	descends := server.Release >= 100800 || (server.Flavour != model.FlavourMariaDB && server.Release >= 80000)
	if !descends && slices.ContainsFunc(b.sortBy, func(p ddl.Part) bool { return p.Descending }) {
		b.sorted = nil
	}
	if extreme, ok := b.text.extremes(); ok && len(b.steps) == 1 && !b.extreme {
		b.grouped, b.groupedBy = b.orderOf(append(b.text.groupKeys(), extreme...))
	}
}

// orderOf returns keys as the parts of an index, if they are columns of one table. The first part ascends.
func (b *block) orderOf(keys []tokens) (table *step, parts []ddl.Part) {
	for _, key := range keys {
		s, c := b.resolve(b.qualified(key.before("asc", "desc", "as").column()))
		if s == nil || s.block != b || (table != nil && s != table) {
			return nil, nil
		}
		table, parts = s, append(parts, ddl.Part{Column: c.Name, Descending: key.has("desc") != keys[0].has("desc")})
	}
	return table, parts
}

// qualified adds the table to a column of the block's text.
func (b *block) qualified(ref columnRef) columnRef {
	for _, s := range b.steps {
		if _, c := b.resolve(columnRef{s.alias, ref.name}); c != nil && !b.text.definesAlias(ref.name) {
			ref.alias = cmp.Or(ref.alias, s.alias)
		}
	}
	return ref
}

// link finds the join between a materialized subquery and the query around it, which plans leave out. With an index on the
// outer column, the subquery can lead. With one on the inner column, it is run only for the rows that are asked for.
func (a *Analysis) link(b *block) {
	if b.parent == nil || len(b.text.items()) == 0 || !b.materialized {
		return
	}
	inner, outer := a.joinOf(b)
	if b.fills != nil && b.fills.alias != "<materialized_subquery>" { // MySQL's name for one that cannot lead
		a.join(b.parent, outer, columnRef{alias: b.fills.alias})
	}
	if keys := b.text.groupKeys(); b.text.has("group") && len(keys) > 0 {
		if a.plan.Server.Flavour != model.FlavourMariaDB || keys[0].column().name != inner.name {
			return // only MariaDB splits a grouped table
		}
	}
	s, c := b.resolve(b.qualified(inner))
	if from := b.parent.step(outer.alias); s != nil && s.block == b && from != nil && b.limit == 0 {
		b.lookedUp, s.offered = s, []filter{{column: c, role: Join, from: from}}
	}
}

// joinOf returns the columns that join a subquery: by the plan, around its IN, or within its EXISTS.
func (a *Analysis) joinOf(b *block) (inner, outer columnRef) {
	if f := b.fills; f != nil && len(f.refs) > 0 && len(f.keyParts) > 0 && tokenize(f.refs[0]).column().alias != "" {
		return columnRef{name: f.keyParts[0]}, tokenize(f.refs[0]).column()
	}
	if ref, operator := a.text.comparedWith(slices.Index(a.text, b.text[0])); operator == "in" {
		return b.text.items()[0].before("as").column(), b.parent.qualified(ref)
	}
	for _, condition := range conjuncts(b.text.after("where").before("limit")) {
		sides := []columnRef{condition.before("=").column(), condition.after("=").column()}
		for i, ref := range sides {
			if s := b.step(ref.alias); s != nil && s.block != b {
				return sides[1-i], ref
			}
		}
	}
	return inner, outer
}
