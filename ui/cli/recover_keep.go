package cli

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
)

// confirmKeep has the operator confirm that the named nodes have the right rows. The steps that follow replace the data
// of all others.
func confirmKeep(ctx context.Context, w *walkthrough.Walkthrough, names []string) error {
	losers, called, err := nodesNotKept(w.Runner.Latest(), names)
	if err != nil {
		return err
	}
	w.Print("The rows of " + strings.Join(names, ", ") + " are kept. " +
		"Everything that only " + strings.Join(called, ", ") + " has is lost. " +
		"Each is copied before it is rebuilt by SST; " + backup.Brief(w.Runner.Latest()) + ".")
	for {
		if ok, err := w.Confirm(ctx, w.Runner.Options.Session.Cluster); err != nil {
			return err
		} else if ok {
			return w.Runner.GiveUp(losers)
		}
	}
}

// supposeKeep makes the same choice in a store that is not saved, for a dry run.
func supposeKeep(scratch *splitbrain.Store, s *model.Snapshot, names []string) error {
	losers, _, err := nodesNotKept(s, names)
	if err != nil {
		return err
	}
	return scratch.GiveUp(s, losers, time.Now())
}

// nodesNotKept returns the IDs and names of all members except the named ones.
func nodesNotKept(s *model.Snapshot, names []string) (ids, called []string, err error) {
	for _, name := range names {
		namesakes := model.NodesWhere(s.Nodes, func(n *model.Node) bool { return strings.EqualFold(n.SharedName, name) })
		if name != "" && len(namesakes) > 1 {
			return nil, nil, sharedName(name, model.Names(namesakes))
		}
	}
	var kept []string
	for _, n := range s.Members().Nodes {
		if i := slices.IndexFunc(names, func(name string) bool { return name == n.Name || n.HasAddress(name) }); i >= 0 {
			kept = append(kept, names[i])
			continue
		}
		ids, called = append(ids, n.ID), append(called, n.Name)
	}
	for _, name := range names {
		if !slices.Contains(kept, name) {
			return nil, nil, usage("--keep: no node of the cluster is named %s", model.Printable(name, 80))
		}
	}
	if len(ids) == 0 {
		return nil, nil, usage("--keep: these are all the nodes; name only those whose rows to keep")
	}
	return ids, called, nil
}
