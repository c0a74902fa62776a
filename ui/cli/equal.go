package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

const equalHelp = `equal clears the warning that a split brain left different data, once you have compared the rows and they are the same
on all nodes. It also ends the warnings of damaged data, and of rows that verify found to differ. It changes
nothing on the servers. Who confirmed this, and when, is written to the audit log.

A node that was rebuilt by SST needs no confirmation: its error log shows the SST, or the age of its files does.`

// newEqualCommand records the operator's confirmation that all nodes have the same rows.
func newEqualCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	c := &cobra.Command{
		Use:     "equal [flags] [HOST[:PORT]... | CLUSTER]",
		Short:   "Confirm that a split brain has left no different rows",
		Long:    equalHelp,
		Example: "galeratop equal shop-prod",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		if !std.onTerminal() {
			return usage("equal asks for the cluster's name and needs a terminal")
		}
		t, audit, err := procedureTarget(ctx, res, sessions.state(), f)
		if err != nil {
			return err
		}
		return equalTarget(ctx, std, sessions, t, audit)
	})
	connectFlags(c.Flags(), &f)
	return c
}

func equalTarget(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, audit *actions.Audit,
) error {
	w, _, stop, err := startWalkthrough(ctx, std, sessions, t, HostsOf(t), audit, true, 0)
	if err != nil {
		return err
	}
	defer stop()
	s := redactorFor(t)(w.Runner.Latest())
	ids := divergedNodes(s)
	for _, n := range s.Nodes {
		for _, flaw := range n.Flaws {
			w.Print(model.Printable(fmt.Sprintf("%s, %s: %s", n.Name, flaw.Kind, flaw.Proof), 500))
			ids = lists.AppendNew(ids, n.ID)
		}
	}
	if len(ids) == 0 {
		w.Print("No differences are known in the data of this cluster.")
		return nil
	}
	for i := range s.Partings {
		for _, e := range s.Partings[i].Proof {
			w.Print(model.Printable(fmt.Sprintf("%s, %s: %s", e.Node, e.Variable, e.Value), 500))
		}
	}
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = s.Node(id).Name
	}
	w.Print("If the rows of " + strings.Join(names, ", ") + " are not the same, they stay different, and you will not be warned again.")
	if slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Flaw(model.FlawDamaged) != nil }) {
		w.Print("This also ends the warning of damage. Equal rows do not show that an index is sound: " +
			"go on only if CHECK TABLE says OK on that node.")
	}
	safe.Go(w.ReadInput)
	name := w.Runner.Options.Session.Cluster
	for {
		line, err := w.Prompt(ctx, "Type "+name+" if all rows were compared and are the same, q to leave:")
		if err != nil {
			return err
		}
		if line == name {
			return w.Runner.DeclareEqual(ids)
		}
	}
}

// divergedNodes returns the sorted IDs of the nodes on any side of a recorded split brain.
func divergedNodes(s *model.Snapshot) []string {
	var ids []string
	for i := range s.Partings {
		for _, side := range s.Partings[i].Sides {
			ids = append(ids, side.Nodes...)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
