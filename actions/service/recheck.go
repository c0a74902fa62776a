package service

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// outsiders returns the nodes that an operation takes to be outside any Primary Component.
func outsiders(s *model.Snapshot, row *hostRow, node string) (ids []string) {
	concerned := s.Nodes
	if row.does.Elects() {
		concerned = galera.ClusterOf(s, node).Members().Nodes
	}
	for _, n := range concerned {
		if (n.ID == node || row.does.Elects()) && !actions.Serves(n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// rejoinedError ends a task before a command.
type rejoinedError struct{ *actions.Refusal }

func (e rejoinedError) Error() string { return e.Text }

// recheck runs just before each command that ends or bootstraps a server.
func (w *hostWork) recheck(ctx context.Context) error {
	if w.hasJoinedByLog(ctx) {
		return rejoinedError{actions.Rejoined(w.node)}
	}
	if refusal := w.run.Recheck(ctx); refusal != nil {
		return rejoinedError{refusal}
	}
	return nil
}

// hasJoinedByLog finds a server that is in a Primary Component and has not opened its port yet. One in a restart loop
// may join on each turn.
func (w *hostWork) hasJoinedByLog(ctx context.Context) bool {
	const fresh = time.Second
	before := w.subject.initial.State
	server := &before.Server.Value
	mayJoin := server.Running && !server.Loops && !server.Frozen
	if w.node.Up() || !mayJoin {
		return false
	}
	if w.run.Runner.Options.Clock().Sub(w.reading().At) > fresh {
		pollHost(ctx, w.run, w.subject)
	}
	now := w.state().JoinedLine()
	return now != "" && before.Log.Known() && now != before.JoinedLine()
}
