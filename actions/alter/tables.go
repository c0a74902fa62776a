package alter

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/collector/storedproc"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/judge"
)

// Copy is a table as one node has it.
type Copy struct {
	Node       *model.Node
	Table      *catalog.Table
	Children   []ddl.ForeignKey
	LacksAlter bool // no grant of the account allows it
	Err        error

	hasAbsentPeer bool
}

// Copies is a table on all members.
type Copies []Copy

const readTimeout = 15 * time.Second

var errSilent = errors.New("it does not answer")

// IsAbsent reports whether a node is out of the group. It gets a replicated change when it rejoins.
func IsAbsent(n *model.Node) bool {
	return judge.IsAway(n) && judge.StandingOf(n).Place != model.UnknownPlace && !n.Defunct()
}

// Read reads a table from all members at once, but for those that are absent. Finding its children opens every table
// of a server, so those of earlier, which may be nil, are kept.
func Read(ctx context.Context, r *actions.Runner, name ddl.Name, earlier Copies) Copies {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	if earlier == nil { // somebody waits for the first reading; the later ones leave a full node's last connection alone
		ctx = pool.Urgent(ctx, true)
	}
	known := r.Latest().Members().Nodes
	members := slices.DeleteFunc(slices.Clone(known), func(n *model.Node) bool { return n.Defunct() || IsAbsent(n) })
	out := make(Copies, len(members))
	var all safe.Group
	for i, n := range members {
		out[i].Node, out[i].hasAbsentPeer = n, slices.ContainsFunc(known, IsAbsent)
		all.Go(func() { out[i].Err = out[i].read(ctx, r, name, earlier.On(n.ID)) })
	}
	all.Wait()
	return out
}

func (c *Copy) read(ctx context.Context, r *actions.Runner, name ddl.Name, earlier *Copy) error {
	if !c.Node.Up() {
		return errSilent
	}
	s, err := db.Dial(ctx, r.Options.Driver, c.Node.Address, c.Node.Sample.Server.SparePort)
	if err != nil {
		return err
	}
	defer s.Close()
	if s.Server.UUID != c.Node.Sample.Server.UUID {
		return errors.New("another server answers at its address")
	}
	granted := false
	err = s.Each(ctx, "SHOW GRANTS", 1, func(r db.Row) {
		granted = granted || privilege.May(r.Raw(0), "ALTER", name.Schema, name.Table)
	})
	c.LacksAlter = err == nil && !granted
	c.Table, err = catalog.Read(ctx, s, name)
	switch {
	case err != nil:
	case earlier != nil:
		c.Children = earlier.Children
	default:
		c.Children, err = catalog.Children(ctx, s, name)
	}
	return err
}

// Small reports whether the table is small on all nodes. The copies must be Known.
func (all Copies) Small() bool {
	return !slices.ContainsFunc(all, func(c Copy) bool { return !c.Table.Small() })
}

// mayBeCalled reports whether stored procedures may run on the table, on any node.
func (all Copies) mayBeCalled(ctx context.Context, r *actions.Runner, name ddl.Name) bool {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	return slices.ContainsFunc(all, func(c Copy) bool {
		s, err := db.Dial(ctx, r.Options.Driver, c.Node.Address, c.Node.Sample.Server.SparePort)
		if err != nil {
			return true
		}
		defer s.Close()
		return storedproc.MayUse(ctx, s, name.Table)
	})
}

// On returns a node's copy, or nil if it was not read.
func (all Copies) On(node string) *Copy {
	i := slices.IndexFunc(all, func(c Copy) bool { return c.Node.ID == node && c.Err == nil })
	if i < 0 {
		return nil
	}
	return &all[i]
}

// Gone reports whether no node has the table.
func (all Copies) Gone() bool {
	return len(all) > 0 && !slices.ContainsFunc(all, func(c Copy) bool { return !errors.Is(c.Err, catalog.ErrMissing) })
}

// Has reports whether a node is known to have the change.
func (all Copies) Has(node string, change ddl.IndexChange) bool {
	c := all.On(node)
	return c != nil && change.MadeIn(c.Table.Table)
}

// Known requires that the table was read on all nodes.
func (all Copies) Known() actions.Check {
	const text = "the table can be read on all nodes"
	for _, c := range all {
		if c.Err != nil {
			why := "on " + c.Node.Name + ": " + model.Printable(c.Err.Error(), 300)
			return actions.Unproven(text, why).RefusedAs("table-unread")
		}
	}
	return actions.Require(len(all) > 0, text,
		"it was read on "+humanize.Count(len(all), "node")).RefusedAs("table-unread")
}

// MayAlter requires that the account is not known to lack the privilege.
func (all Copies) MayAlter() actions.Check {
	const text = "the account may change the table"
	if !slices.ContainsFunc(all, func(c Copy) bool { return c.LacksAlter }) {
		return actions.Require(true, text, "")
	}
	const why = "it lacks ALTER; galeratop doctor --details prints all grants for adding indexes"
	return actions.Require(false, text, why).RefusedAs(actions.CodeNoPrivilege)
}

// Differences compares the definitions, which must be Known. Without plain, it ignores the non-unique indexes.
func (all Copies) Differences(plain bool) (out []string) {
	definition := func(c *Copy) *ddl.Table {
		t := *c.Table.Table
		t.Indexes = slices.DeleteFunc(slices.Clone(t.Indexes), func(x ddl.Index) bool { return !plain && x.Kind == ddl.Plain })
		return &t
	}
	for i := 1; i < len(all); i++ {
		if found := ddl.Differences(definition(&all[0]), definition(&all[i])); len(found) > 0 {
			out = append(out, all[0].Node.Name+" and "+all[i].Node.Name+": "+model.Printable(strings.Join(found, ", "), 300))
		}
	}
	return out
}
