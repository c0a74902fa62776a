package collector

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/replication"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
)

// chainWalk follows a replica's link up to the origin. It reads only what each link says about its own source, so that
// no estimate goes round a ring and feeds itself.
type chainWalk struct {
	*model.Snapshot
	replica *model.Node
	seen    []*model.Node
}

// chainOf counts a link from the origin. It returns nil if the link's source is the origin.
func chainOf(s *model.Snapshot, replica *model.Node, l *model.Source) *model.Chain {
	w := chainWalk{Snapshot: s, replica: replica, seen: []*model.Node{replica}}
	c, relayed := w.through(replica, l)
	if !relayed {
		return nil
	}
	if c.AtLeast && c.Age.V == 0 {
		c.Age, c.AtLeast = model.Num{}, false
	}
	return &c
}

// through returns the age of what n gets over a link, and whether its source adds anything to it.
func (w *chainWalk) through(n *model.Node, l *model.Source) (c model.Chain, relayed bool) {
	own := l.LinkAge()
	c = model.Chain{Age: model.N(own.Or(0)), AtLeast: !own.Known || l.LateBy == model.ByPosition, Delay: l.Delay.Or(0)}
	above, relayed := w.at(w.SourceOf(l))
	if !relayed {
		return c, false
	}
	c.AtLeast, c.Hold, c.HeldAt = c.AtLeast || above.AtLeast, above.Hold, above.HeldAt
	// Events keep the origin's time on their way, so most measures include the lag above already. A heartbeat is compared
	// with the source's.
	if l.LateBy == model.ByHeartbeat {
		c.Age.V += above.Age.V
	}
	c.Age.V = max(c.Age.V, above.Age.V)
	// MariaDB counts a delay from the origin's time too, MySQL from the commit on the source.
	if n.Sample.Server.Flavour != model.FlavourMariaDB {
		c.Delay += above.Delay
	}
	c.Delay = max(c.Delay, above.Delay)
	if c.Hold == model.HoldLags && c.Age.V-c.Delay > 2*(above.Age.V-above.Delay) {
		c.Hold, c.HeldAt = "", "" // most of the lag is this link's own
	}
	return c, true
}

// at returns the age of what a server passes on. relayed is false for an origin.
func (w *chainWalk) at(n *model.Node) (c model.Chain, relayed bool) {
	if n == nil || slices.Contains(w.seen, n) {
		return c, false
	}
	w.seen = append(w.seen, n)
	if hold := sourceHold(n); hold != "" {
		return model.Chain{Age: model.N(0), AtLeast: true, Hold: hold, HeldAt: n.ID}, true
	}
	if !n.Up() || !n.WithoutGalera() {
		return c, false
	}
	links := n.Links()
	for i := range links {
		l := &links[i]
		if !w.relays(n, l) {
			continue
		}
		one, _ := w.through(n, l)
		if hold := linkHold(n, l); hold != "" {
			one.Hold, one.HeldAt = hold, n.ID
			one.AtLeast = one.AtLeast || hold == model.HoldUnlogged
		} else if one.Hold == "" && one.Age.V-one.Delay > lagTolerance {
			one.Hold, one.HeldAt = model.HoldLags, n.ID
		}
		if c.Hold == "" || c.Hold == model.HoldLags && one.Hold != "" {
			c.Hold, c.HeldAt = one.Hold, one.HeldAt
		}
		c.Age, c.AtLeast, c.Delay = model.N(max(c.Age.V, one.Age.V)), c.AtLeast || one.AtLeast, max(c.Delay, one.Delay)
		relayed = true
	}
	return c, relayed
}

// relays reports whether the replica depends on a link of n for anybody's writes.
func (w *chainWalk) relays(n *model.Node, l *model.Source) bool {
	from := w.SourceOf(l)
	if from != nil && (slices.Contains(w.seen, from) || w.LinkFrom(from, w.replica) != nil) {
		return false
	}
	if from == nil || !from.Up() {
		return l.Running() || !replication.TookOver(w.Snapshot, n, l)
	}
	standbyOfRing := from.WithoutGalera() && judge.ReadOnly(from) == model.On &&
		judge.ReadOnly(n) == model.Off && slices.Contains(galera.Upstream(w.Snapshot, from), n)
	return !standbyOfRing
}

// sourceHold returns why the age of a server's data cannot be told from its links, or "". A source that has never
// answered counts as the origin unless it hangs: it may be out of reach only from here.
func sourceHold(n *model.Node) model.Hold {
	switch {
	case !n.Up() && (n.Sample != nil || n.Failure != nil && n.Failure.Mute):
		return model.HoldSilent
	case !n.Up():
		return ""
	case !n.WithoutGalera() && !n.Status().InPrimary():
		return model.HoldCutOff
	case n.WithoutGalera() && len(n.Links()) == 0 && n.Replicates() != model.Off:
		return model.HoldUnread
	}
	return ""
}

// linkHold returns why n does not pass on what a link's source writes, or "".
func linkHold(n *model.Node, l *model.Source) model.Hold {
	switch {
	case l.Running() && model.ParseFlag(n.Setting("log_slave_updates")) == model.Off:
		return model.HoldUnlogged
	case l.Running():
		return ""
	case l.Error().Code != 0:
		return model.HoldBroken
	case l.Receives == model.Unknown:
		return model.HoldConnecting
	}
	return model.HoldStopped
}
