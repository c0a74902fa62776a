package ddlimpact

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/threads"
)

// cluster is the servers that would run a statement.
type cluster struct {
	galera  bool
	nodes   []*node // those that can be read, the fittest first; at least one
	general []Note
	free    map[string]int64
	scanned time.Duration

	foreignKeys func() ([]ddl.ForeignKey, error) // see storedKeys
}

type node struct {
	*model.Node
	session *db.Session
	server  ddl.Server
	atStart map[string]string // see catalog.SetSinceStart
	broken  error
	locks   *locks
	disk    *model.Disk
}

// readTimeout is a little longer than the limit that a session has on the server.
const readTimeout = 12 * time.Second

func connect(ctx context.Context, o Options) (*cluster, error) {
	s, ruling := o.Snapshot, judge.Of(o.Snapshot)
	c := &cluster{galera: !s.PlainOnly(), free: map[string]int64{}}
	for _, n := range s.Members().Nodes {
		if (n.NamedOnly() && !judge.IsMember(n)) || (!c.galera && !n.Seed) {
			continue
		}
		unfit := c.fitness(ruling, n)
		c.general = append(c.general, unfit...)
		if n.Up() && Worst(unfit) < Unknown {
			c.nodes = append(c.nodes, &node{Node: n})
		}
	}
	c.each(func(_ int, n *node) { n.broken = n.open(ctx, o) })
	for _, n := range c.nodes {
		if n.broken != nil {
			n.session.Close()
			c.general = append(c.general, note(UnfitNode, Unknown, "cannot be read: %v", n.broken).on(n.Name))
		} else if n.disk != nil {
			c.free[n.Name] = n.disk.Available
		}
	}
	c.nodes = slices.DeleteFunc(c.nodes, func(n *node) bool { return n.broken != nil })
	if len(c.nodes) == 0 {
		err := errors.New("no node can be read")
		for _, n := range c.general {
			err = fmt.Errorf("%w; %s: %s", err, n.Node, n.Text)
		}
		return nil, err
	}
	rank := func(n *node) int { return int(ruling.Reason(n.ID, model.PoolReads).Rank) }
	slices.SortStableFunc(c.nodes, func(a, b *node) int { return rank(a) - rank(b) })
	c.survey(s)
	return c, nil
}

func (c *cluster) survey(s *model.Snapshot) {
	for _, d := range s.FullDisks {
		if n := s.Node(d.Node); n != nil {
			c.free[n.Name] = d.Available
		}
	}
	if !c.galera {
		return
	}
	for _, change := range threads.SchemaChanges(s.Members()) {
		c.general = append(c.general, note(OtherChange, Stalls, "%s is still running", change.What))
	}
	if size := int(c.nodes[0].Status().ClusterSize.V) - s.Arbitrators; size > len(c.nodes) && Worst(c.general) < Unknown {
		c.general = append(c.general, note(UnfitNode, Unknown, "only %d of %d members were found", len(c.nodes), size))
	}
}

func (c *cluster) fitness(ruling *judge.Ruling, n *model.Node) []Note {
	why := ruling.Reason(n.ID, model.PoolReads)
	var found Note
	switch {
	case !n.Up() && n.Failure != nil:
		found = note(UnfitNode, Unknown, "cannot be read: %s", n.Failure.Reason)
	case !n.Up():
		found = note(UnfitNode, Unknown, "%s", judge.Silent)
	case !c.galera:
		return nil
	case why.WrongSide() || why == judge.Diverged:
		found = note(UnfitNode, Dangerous, "%s", why)
	case slices.Contains([]judge.Reason{judge.NonPrimary, judge.NotReady, judge.Foreign, judge.Rejecting}, why):
		found = note(UnfitNode, Unknown, "cannot be read: %s", why)
	case why.Rank == judge.Slow:
		found = note(UnfitNode, Stalls, "%s: it may make the change late, and a state transfer or backup may fail", why)
	case judge.LagOf(n) >= judge.Lagging:
		found = note(UnfitNode, Stalls, "behind the others: it would make the change late, so the stall lasts longer")
	default:
		return nil
	}
	return []Note{found.on(n.Name)}
}

func (n *node) open(ctx context.Context, o Options) (err error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	n.session, err = o.Open(ctx, n.Node)
	if err != nil {
		return err
	}
	if n.session.Server.UUID != n.Sample.Server.UUID {
		return errors.New("a different server now answers at its address")
	}
	n.disk = n.session.DataDisk(ctx)
	n.server = ddl.Server{Flavour: n.session.Server.Flavour, Release: n.session.Server.Release}
	n.atStart = catalog.SetSinceStart(ctx, n.session)
	n.server.Variables, err = n.session.Globals(ctx, variables...)
	return err
}

// read gives a function the node's session and a deadline. A node that has missed one is not waited for again.
func read[A, T any](ctx context.Context, n *node, f func(context.Context, *db.Session, A) (T, error), arg A) (T, error) {
	if n.broken != nil {
		return *new(T), n.broken
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	value, err := f(ctx, n.session, arg)
	if ctx.Err() != nil {
		n.broken = fmt.Errorf("%s does not answer in time", n.Name)
	}
	return value, err
}

// number runs a query for one value. No row gives 0.
func number(ctx context.Context, s *db.Session, sql string) (value int64, err error) {
	err = s.Each(ctx, sql, 1, func(r db.Row) { value = r.Num(0).V })
	return value, err
}

// least returns the lowest value of a variable on any node, apart from 0.
func (c *cluster) least(name string) (least int64) {
	for _, n := range c.nodes {
		if v := model.ParseNum(n.server.Variables[name]).V; v > 0 && (least == 0 || v < least) {
			least = v
		}
	}
	return least
}

// global reads a variable that no judgement depends on. One that only sessions have is "".
func (c *cluster) global(ctx context.Context, name string) string {
	if word().FindString(name) != name {
		return ""
	}
	found, _ := read(ctx, c.nodes[0], func(ctx context.Context, s *db.Session, name string) (map[string]string, error) {
		return s.Globals(ctx, name)
	}, name) // without it, any value counts as a change
	return found[name]
}

func (c *cluster) each(do func(int, *node)) {
	var all safe.Group
	for i, n := range c.nodes {
		all.Go(func() { do(i, n) })
	}
	all.Wait()
}

func (c *cluster) close() {
	for _, n := range c.nodes {
		n.session.Close()
	}
}
