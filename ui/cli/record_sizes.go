package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
)

// tableSizes reads the sizes of the tables for the summary, once on each day.
type tableSizes struct {
	driver driver
	warn   func(error)
	next   time.Time
	read   chan sizesRead
}

type sizesRead struct {
	sizes map[string]int64
	err   error
}

// poll starts a reading if one is due, and returns the sizes once they have come.
func (t *tableSizes) poll(ctx context.Context, s *model.Snapshot) map[string]int64 {
	const mostTables = 2000
	select {
	case r := <-t.read:
		t.read = nil
		if r.err == nil {
			t.next = s.At.Truncate(longterm.Day).Add(longterm.Day + 10*time.Minute) // after the jobs of midnight start
			return r.sizes
		}
		if t.warn != nil && ctx.Err() == nil {
			t.warn(fmt.Errorf("the summary lacks the sizes of the tables: %w", r.err))
		}
		t.next, t.warn = s.At.Add(time.Hour), nil
	default:
	}
	// The files of the nodes differ, so it is the same node whenever that is possible.
	n := lists.Find(s.Members().Nodes, func(n *model.Node) bool { return n.Synced() || (n.Up() && s.PlainOnly()) })
	if t.read != nil || s.At.Before(t.next) || s.Looking || n == nil || cost.LoadOf(n.Status(), s.At).PiledUp() {
		return nil
	}
	read := make(chan sizesRead, 1)
	t.read = read
	safe.Go(func() {
		var r sizesRead
		ask := func(ctx context.Context, session *db.Session) (err error) {
			r.sizes, err = session.TableSizes(ctx, mostTables)
			return err
		}
		r.err = inspect.NewInspector(t.driver).Session(ctx, n.Address, &n.Sample.Server, ask)
		read <- r
	})
	return nil
}
