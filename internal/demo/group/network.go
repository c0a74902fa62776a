package group

import (
	"strconv"
	"time"
)

// delayedKeep is evs.delayed_keep_period: how long a member stays on the delayed list after it has recovered.
const delayedKeep = 30 * time.Second

// lateness is a member's entry on the delayed list.
type lateness struct {
	Total time.Duration
	until time.Duration
}

// grow adds one step of delay. An expired entry starts from zero.
func (l *lateness) grow(now time.Duration) {
	if now > l.until {
		l.Total = 0
	}
	l.Total += StepTime
	l.until = now + delayedKeep
}

func (l *lateness) active(now time.Duration) bool { return now < l.until && l.Total >= time.Second }

// SeesDelayed reports whether n lists m as delayed. A member cannot tell that it is the slow one itself, and then lists
// all others.
func (n *Node) SeesDelayed(m *Node) bool {
	own, other := n.Delay.active(n.Engine.Now), m.Delay.active(n.Engine.Now)
	if own && other {
		return !m.reaches(n)
	}
	return own || other
}

// trackDelays marks members as delayed: those with a slow network, and those outside the largest part of a splitting
// component.
func (e *Engine) trackDelays() {
	for _, n := range e.Nodes {
		if n.Lag > 0 && n.View != nil {
			n.Delay.grow(e.Now)
		}
	}
	for _, v := range e.Views {
		if v.SuspectSince == 0 || v.frozen {
			continue
		}
		largest := v.largest()
		for _, n := range v.Members {
			if len(largest) == 0 || !n.reaches(largest[0]) || n.View != v {
				n.Delay.grow(e.Now)
			}
		}
	}
}

func (v *view) largest() []*Node {
	var most []*Node
	for _, p := range v.parts() {
		if len(p) > len(most) {
			most = p
		}
	}
	return most
}

// maxLag returns the network delay of the slowest member. It delays everyone: a message is safe only when all have it.
func (v *view) maxLag() float64 {
	worst := 0.0
	for _, n := range v.Members {
		worst = max(worst, n.Lag)
	}
	return worst
}

// Scatter cuts every node off from every other.
func (e *Engine) Scatter() {
	for i, n := range e.Nodes {
		n.Partition = i + 1
	}
}

// Halve splits the data nodes in two. An odd node goes to the first side; an arbitrator, which would break the tie, is
// isolated.
func (e *Engine) Halve() {
	data := 0
	for _, n := range e.Nodes {
		if !n.Arbitrator {
			data++
		}
	}
	for i, n := range e.Nodes {
		switch {
		case n.Arbitrator:
			n.Partition = 3
		case i < (data+1)/2:
			n.Partition = 1
		default:
			n.Partition = 2
		}
	}
}

// GroupIP returns the address at which the other members reach the node.
func (n *Node) GroupIP() string { return "10.20.0." + strconv.Itoa(11+n.Index) }
