package ddlimpact

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// watchWriters is for how long after the snapshot the nodes' writes are counted.
const watchWriters = 5 * time.Second

// Why no server can be named for a copy by triggers. On Galera, the copy of a row and its DELETE on another node share
// no key: both pass certification, and the new table keeps the row. Rows that a replica applies fire no trigger at all.
var (
	errNoWriter = errors.New("it must run on the node that takes the writes, but no writes were seen. " +
		"Ask again while clients write")
	errWriters = errors.New("deleted rows can come back, unless all writes go to one node. Move them there, and ask again")
	errReplica = errors.New("it loses the writes that arrive by replication")
	errUnread  = errors.New("it must run on the one node that takes the writes, and not all nodes can be read")
)

// writer returns the one server that takes writes.
func (m *migration) writer(ctx context.Context) (*model.Node, error) {
	if m.galera {
		select {
		case <-time.After(min(time.Until(m.Snapshot.At.Add(watchWriters)), watchWriters)):
		case <-ctx.Done():
		}
	}
	sample := func(ctx context.Context, s *db.Session, _ any) (*model.Sample, error) { return s.Sample(ctx) }
	var watched []*model.Node
	for _, n := range m.nodes {
		now, err := read(ctx, n, sample, nil)
		if err != nil || Worst(m.general) >= Unknown {
			return nil, errUnread
		}
		now.Processes = n.Sample.Processes // they show replication to an account that may not ask for it
		later := *n.Node
		later.Sample, later.Rates = now, model.RatesBetween(n.Sample, now)
		watched = append(watched, &later)
	}
	return soleWriter(m.Snapshot, watched)
}

// soleWriter takes a node for a writer if it has written lately, or if a balancer would send it writers.
func soleWriter(s *model.Snapshot, nodes []*model.Node) (*model.Node, error) {
	var writers []*model.Node
	var names []string
	for _, n := range nodes {
		routed := slices.ContainsFunc(s.Balancers, func(b model.Balancer) bool {
			return b.Up() && slices.Contains(b.Receivers(model.PoolWrites), n.ID)
		})
		replica := n.Replicates() == model.On
		switch {
		case replica && (!n.WithoutGalera() || len(nodes) == 1):
			return nil, fmt.Errorf("%s is a replica, and %w", n.Name, errReplica)
		case replica: // its source may be among the others
		case !n.WithoutGalera() && !n.Rates.Replicated.Known:
			return nil, errUnread
		case n.WithoutGalera(), routed, n.Rates.Replicated.V > 0, s.At.Sub(n.LastWrite) < time.Minute:
			writers, names = append(writers, n), append(names, n.Name)
		}
	}
	switch len(writers) {
	case 0:
		return nil, errNoWriter
	case 1:
		return writers[0], nil
	}
	return nil, fmt.Errorf("%s take writes: %w", humanize.And(names), errWriters)
}
