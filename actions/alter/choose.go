package alter

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model/ddl"
)

// IndexOf returns the change of one index that a statement makes, or nil. unfinished may be nil; its own statement
// means the same again, though some nodes would now reject it or choose another name.
func IndexOf(ctx context.Context, r *actions.Runner, sql, schema string, unfinished *Order) *ddl.IndexChange {
	var server ddl.Server
	for _, n := range r.Latest().Members().Nodes {
		if n.Up() {
			server = serverOf(n)
		}
	}
	st, err := ddl.Parse(sql, schema, server)
	if err != nil || st.Kind != ddl.AlterTable {
		return nil
	}
	all := slices.DeleteFunc(Read(ctx, r, st.Tables[0], nil), func(c Copy) bool { return c.Err != nil })
	if unfinished != nil && len(all) > 0 {
		before := all[0].Table.Clone()
		before.Indexes = slices.DeleteFunc(before.Indexes, func(x ddl.Index) bool { return x.Name == unfinished.Index.Name })
		if unfinished.Drop {
			before.Indexes = append(before.Indexes, unfinished.Index)
		}
		if c := st.Apply(before, server).Index; c != nil && c.SQL() == unfinished.SQL() {
			return c
		}
	}
	slices.SortStableFunc(all, func(a, b Copy) int { return len(a.Table.Indexes) - len(b.Table.Indexes) })
	for _, one := range all {
		if c := st.Apply(one.Table.Table, server).Index; c != nil {
			return c
		}
		// A change at once that was interrupted elsewhere has left its index hidden.
		visible := one.Table.Clone()
		visible.Indexes = slices.DeleteFunc(visible.Indexes, func(x ddl.Index) bool { return x.Hidden })
		if c := st.Apply(visible, server).Index; c != nil && c.HiddenIn(one.Table.Table) {
			return c
		}
	}
	return nil
}

// NeedsAllNodes reports whether the nodes may not differ in an index, so that its change can only run as it is. It does
// not call Judge, whose reads of the table would be timed as the application's.
func NeedsAllNodes(ctx context.Context, r *actions.Runner, change *ddl.IndexChange) bool {
	unfit := func(c Copy) bool { return c.Err == nil && change.NodeByNode(c.Table.Table, c.Children) != nil }
	return slices.ContainsFunc(Read(ctx, r, change.Table, nil), unfit)
}
