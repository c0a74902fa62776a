package service

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/humanize"
)

// startingGrace is how long a server that is not ready yet gets to react to a stop. While it looks for its group it ignores
// the signal, and systemd would wait a quarter of an hour. It has no clients, and no transactions of theirs to finish.
const startingGrace = 3 * time.Second

// killIfDeaf returns the commands that follow a stop which a starting server ignores; nil for any other server.
func (c *hostCase) killIfDeaf() []string {
	if starting := c.state().Server.Value.Starting || c.subject.loops(); !starting || c.node.Up() {
		return nil
	}
	lines, _ := c.commands(operations.Kill) // without one, it is an ordinary stop
	return lines
}

func (c *hostCase) stopCommands() ([]string, error) {
	lines, err := c.commands(operations.Stop)
	if kill := c.killIfDeaf(); kill != nil {
		lines = append(lines, "if it is still starting after "+humanize.Span(startingGrace)+": "+strings.Join(kill, "; "))
	}
	return lines, err
}

func stop(ctx context.Context, w *hostWork) error {
	if w.killIfDeaf() == nil {
		return runOperation(operations.Stop)(ctx, w)
	}
	brief, cancel := context.WithTimeout(ctx, startingGrace)
	defer cancel()
	err := runOperation(operations.Stop)(brief, w)
	isOver := err == nil || brief.Err() == nil
	if ctx.Err() != nil || errors.As(err, new(rejoinedError)) || (isOver && !w.subject.loops()) {
		return err
	}
	// A server that has got ready meanwhile acts on the stop, and shuts down in order.
	if n := w.run.Runner.Latest().Node(w.node.ID); n == nil || (n.Sample != nil && n.Sample.At.After(w.At)) {
		return nil
	}
	if err = kill(ctx, w); errors.As(err, new(rejoinedError)) {
		return nil // the kill was not sent, and the stop is awaited as above
	}
	return err
}

const codeServerAnswers = "server-answers"

func (row *hostRow) endsServer() bool { return row.id == Stop || row.id == Kill || row.id == retireID }
