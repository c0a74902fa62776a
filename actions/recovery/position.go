package recovery

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// rowsOf returns the state of each node as evidence.
func rowsOf(nodes []*node) []model.Evidence {
	out := make([]model.Evidence, 0, len(nodes))
	for _, n := range nodes {
		out = append(out, n.rows()...)
	}
	return out
}

func (n *node) rows() []model.Evidence {
	s := n.Status()
	switch n.state {
	case inPrimary, isJoining, nonPrimary, outside:
		return []model.Evidence{row(n.Name, "says", fmt.Sprintf("%s, %s, seqno %s", cmp.Or(s.ClusterStatus, "unknown"), s.State(), seqnoText(s.LastCommitted)))}
	case isStopped:
		out := append([]model.Evidence{row(n.Name, "host", "the server is down, and "+n.position.clause())},
			hostRows(n)...)
		if a := n.attempt; a != nil {
			out = append(out, attemptRows(n, a)...)
		}
		return out
	case unresponsive:
		words := "the server runs as process " + n.reading.State.Server.Value.PID + " but does not answer"
		if n.reading.State.Server.Value.Starting {
			words = "systemd is starting the server, which does not answer yet"
		}
		if n.stopping() {
			words += "; it was told to stop but has not exited"
		}
		return append([]model.Evidence{row(n.Name, "host", words)}, hostRows(n)...)
	}
	out := []model.Evidence{row(n.Name, "connection", n.connectionError())}
	if noContainer := n.Pod != nil && n.Pod.Started.IsZero(); n.state == unreadable && !noContainer {
		out = append(out, row(n.Name, "host", "cannot be read: "+n.hostError()))
	}
	if n.dead {
		out = append(out, row(n.Name, "declared", n.deadWords))
	}
	return out
}

// hostRows returns the other relevant facts from a host reading.
func hostRows(n *node) []model.Evidence {
	s := n.reading.State
	var out []model.Evidence
	if g := s.Grastate; g.Known() && g.Value != nil {
		out = append(out, row(n.Name, "grastate.dat", fmt.Sprintf("%s, safe_to_bootstrap %d", g.Value.Position, bit(g.Value.SafeToBootstrap))))
	}
	if s.Hold != "" {
		text := "by galeratop, with " + s.Hold
		if !s.Held() {
			text = "NOT held, although a recovery has set it aside: " + s.HoldGap
		}
		out = append(out, row(n.Name, "held", text))
	}
	if s.Leftovers.Known() && len(s.Leftovers.Value) > 0 {
		out = append(out, row(n.Name, "left behind", humanize.And(s.Leftovers.Value)))
	}
	if s.Bootstraps.Known() && s.Bootstraps.Value != "" {
		out = append(out, row(n.Name, "next start", s.Bootstraps.Value))
	}
	if d := s.Disk; d.Known() && d.Value.Size > 0 && d.Value.Free < d.Value.Size/100 {
		out = append(out, row(n.Name, "disk", fmt.Sprintf("%d MiB free", d.Value.Free>>20)))
	}
	return out
}

func bit(b bool) int {
	if b {
		return 1
	}
	return 0
}

func seqnoText(n model.Num) string {
	if !n.Known || n.V < 0 {
		return "unknown"
	}
	return strconv.FormatInt(n.V, 10)
}

// connectionError returns why a node does not answer.
func (n *node) connectionError() string {
	if n.Failure != nil {
		return n.Failure.Text
	}
	return "it does not answer: unreachable means unknown"
}

// hostError returns why the host does not show whether the server runs.
func (n *node) hostError() string {
	switch r := n.reading; {
	case r == nil:
		return "it was not read"
	case r.Err != nil:
		return r.Err.Error()
	case r.State != nil:
		return r.State.Server.Unknown
	}
	return "it returned nothing"
}

// position is where a stopped node's data is in a history.
type position struct {
	history.Position
	none    string // why the node has no usable position; "" if it may have one
	unknown string // why it is unknown; "" if it is known
	recover bool   // it has to be recovered first
	torn    bool   // grastate.dat is missing or has no history: somebody removed it, or a schema change was running
}

// usable reports whether the position is known, and a cluster could go on from it.
func (p position) usable() bool { return p.none == "" && p.unknown == "" && p.Exact() }

func (p position) clause() string {
	switch {
	case p.unknown != "":
		return "its position is unknown, since " + p.unknown
	case p.none != "":
		return "it has no usable position, since " + p.none
	case p.recover:
		return "its position is unknown until it is recovered"
	}
	return "its position is " + p.String()
}

func (n *node) wasOutvoted() bool {
	return (n.Sample != nil && n.Status().State() == model.StateInconsistent) || (n.Exit != nil && n.Exit.Reason == model.ExitOutvoted)
}

func (w *world) setPositions() {
	for _, n := range w.members {
		n.position = w.positionOf(n)
	}
}

func (w *world) positionOf(n *node) position {
	r := n.reading
	if n.state != isStopped {
		return position{unknown: "it is not known to be stopped"}
	}
	g, left := &r.State.Grastate, &r.State.Leftovers
	switch {
	case !g.Known():
		return position{unknown: "grastate.dat cannot be read: " + g.Unknown}
	case !left.Known():
		return position{unknown: "its data directory cannot be listed: " + left.Unknown}
	case r.IncompleteSST():
		return position{none: "a state transfer to it never finished"}
	case r.State.Empty:
		return position{none: "there is no database in its data directory"}
	case n.contained:
		return position{none: "its data belongs to the old history"}
	case n.chosenAgainst:
		return position{none: "its writes were given up"}
	case n.wasOutvoted() && !w.isAllThatIsKept(n):
		return position{none: "it was voted out of the cluster as inconsistent"}
	}
	return w.positionOfData(n)
}

// positionOfData is positionOf for a node whose data counts.
func (w *world) positionOfData(n *node) position {
	r := n.reading
	p := position{Position: r.Position(), torn: r.LacksHistory()}
	switch {
	case r.Broken == "":
	case len(w.primaries) > 0:
		return position{none: "its server cannot read its data: " + r.Broken}
	default: // it may have been ahead
		return position{unknown: "its server cannot read its data: " + r.Broken}
	}
	switch {
	case r.Recovered != nil && r.Recovered.Exact():
		p.Position = *r.Recovered
	case r.Recovered != nil && len(w.primaries) == 0 && w.isAllThatIsKept(n): // as with the backup of a replica
		p.Position = history.Position{UUID: r.Recovered.UUID}
	case r.Recovered != nil:
		p.none = "its data belongs to no history"
	case !p.Exact():
		p.recover = true
	}
	return p
}
