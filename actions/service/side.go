package service

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// closeSQL ends the sessions too, because an open transaction can commit in spite of ALL. The stop of the server ends
// the setting.
const closeSQL = "SET GLOBAL wsrep_reject_queries = ALL_KILL"

// openLosers returns the nodes of a side that is given up and still takes writes, unless this node is its last. If they
// were stopped one by one, the others would go on confirming rows that are lost.
func (c *hostCase) openLosers() []*model.Node {
	if !c.onLosingSide() || !slices.ContainsFunc(c.Nodes, c.servesSameSide) {
		return nil
	}
	return model.NodesWhere(c.Nodes, func(n *model.Node) bool {
		return (n == c.node || c.servesSameSide(n)) && n.Up() && !judge.Disconnects(n)
	})
}

func (c *hostCase) closeLines() []string {
	if open := c.openLosers(); open != nil {
		return []string{"on " + actions.Names(open) + ": " + closeSQL}
	}
	return nil
}

// closeSide only notes a failure, because the stop that follows may be what ends a split brain.
func (w *hostWork) closeSide(ctx context.Context) {
	open := w.openLosers()
	failures := make([]error, len(open))
	var all safe.Group
	for i, n := range open {
		all.Go(func() {
			link, err := w.run.Link(ctx, n)
			if err == nil {
				err = link.Exec(ctx, closeSQL)
			}
			failures[i] = err
		})
	}
	all.Wait()
	w.ran = append(w.ran, w.closeLines()...)
	for i, err := range failures {
		if err != nil { // PXC also ends the session that has sent the statement, so an error proves nothing.
			text := open[i].Name + " may take writes until it is stopped."
			w.note(humanize.Join(text, model.Printable(err.Error(), 200)))
		}
	}
}

// stayedBehind returns the nodes that may have written on after the stopped node had left their side.
func (w *hostWork) stayedBehind(ctx context.Context, kept *model.Node) (names []string) {
	log, _ := w.hosts.Log(ctx, w.node) // the collector's may be from before the stop
	last := splitbrain.LatestView(map[string]*splitbrain.Log{w.node.ID: log})
	for _, n := range w.Others(func(n *model.Node) bool { return n != kept }) {
		together := w.lost(n.ID)
		if last != nil {
			ownSide := !slices.Contains(last.Names(), kept.OwnName())
			together = slices.Contains(last.Names(), n.OwnName()) && (ownSide || together)
		}
		if together {
			names = append(names, n.Name)
		}
	}
	return names
}
