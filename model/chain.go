package model

// Chain counts a link from the origin of the writes: the cluster, or the first source that is no replica. A replica that
// has all that its source has reports no lag, however old that is.
type Chain struct {
	// Age is how many seconds the data is behind the origin, delays included; unknown if nothing shows it.
	Age Num `json:"age_s"`
	// AtLeast is set if Age is only a lower bound.
	AtLeast bool `json:"at_least,omitempty"`
	// Delay is how many seconds of delay are configured on the way from the origin.
	Delay int64 `json:"delay_s"`
	// Hold is what keeps the origin's writes from the link's source, and HeldAt the ID of the server where it does.
	Hold   Hold   `json:"hold,omitempty"`
	HeldAt string `json:"held_at,omitempty"`
}

// Hold is why a server does not pass on the newest writes, or may not.
type Hold string

// The holds.
const (
	HoldBroken     Hold = "broken"     // an error stopped its link
	HoldStopped    Hold = "stopped"    // one thread of its link or both, without an error
	HoldConnecting Hold = "connecting" // to its own source
	HoldUnlogged   Hold = "unlogged"   // it has no log_slave_updates
	HoldCutOff     Hold = "cut-off"    // a member outside the Primary Component
	HoldSilent     Hold = "silent"     // it does not answer
	HoldUnread     Hold = "unread"     // its links could not be read
	HoldLags       Hold = "lags"       // its link runs, and is behind
)

// Says returns the predicate of a sentence about the server.
func (h Hold) Says() string {
	switch h {
	case HoldBroken, HoldStopped, HoldConnecting:
		return "is " + string(h)
	case HoldUnlogged:
		return "logs only its own writes"
	case HoldCutOff:
		return "is cut off from its cluster"
	case HoldSilent:
		return "does not answer"
	case HoldUnread:
		return "cannot be checked"
	case HoldLags:
		return "lags"
	}
	return string(h)
}

// Hold returns what holds up the link's source, or "".
func (s *Source) Hold() Hold {
	if s.Chain == nil {
		return ""
	}
	return s.Chain.Hold
}

// Stalled reports whether the link's source gets nothing new, or is not known to.
func (s *Source) Stalled() bool { return s.Hold() != "" && s.Hold() != HoldLags }

// Delayed returns the seconds of delay that are configured between the origin and the replica.
func (s *Source) Delayed() int64 {
	if s.Chain != nil {
		return s.Chain.Delay
	}
	return s.Delay.Or(0)
}

// AtLeast reports whether Age and Lag are only lower bounds.
func (s *Source) AtLeast() bool {
	if s.Chain != nil {
		return s.Chain.AtLeast
	}
	return s.LateBy == ByPosition
}

// DescribeHold returns what holds up a link's source, such as "its source db4 is stopped", or "".
func (s *Snapshot) DescribeHold(l *Source) string {
	if l.Hold() == "" {
		return ""
	}
	at := s.Node(l.Chain.HeldAt)
	switch at {
	case nil:
		return "a server upstream " + l.Hold().Says()
	case s.SourceOf(l):
		return "its source " + at.Name + " " + l.Hold().Says()
	}
	return at.Name + ", further upstream, " + l.Hold().Says()
}

// Oldest sums up links by the one that is furthest behind. One whose lag is unknown never passes for current.
type Oldest struct {
	age, lag Num
	atLeast  bool
	// Unknown counts the links whose lag is unknown.
	Unknown int
}

// Add includes a link of n. What a server said before it stopped answering is no longer known.
func (o *Oldest) Add(n *Node, l *Source) {
	if !n.Up() || !l.Lag().Known {
		o.Unknown++
	} else {
		o.lag = N(max(o.lag.V, l.Lag().V))
	}
	if n.Up() && l.Age().Known {
		o.age, o.atLeast = N(max(o.age.V, l.Age().V)), o.atLeast || l.AtLeast()
	}
}

// Age returns the highest Source.Age.
func (o Oldest) Age() Num { return o.known(o.age) }

// Lag returns the highest Source.Lag.
func (o Oldest) Lag() Num { return o.known(o.lag) }

// AtLeast reports whether Age and Lag are only lower bounds.
func (o Oldest) AtLeast() bool { return o.atLeast || o.Unknown > 0 }

func (o Oldest) known(most Num) Num {
	if o.Unknown > 0 && most.V == 0 {
		return Num{}
	}
	return most
}

// OldestLink sums up the node's links.
func (n *Node) OldestLink() (o Oldest) {
	links := n.Links()
	for i := range links {
		o.Add(n, &links[i])
	}
	return o
}
