package galera

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sockets"
)

// faults are in the order in which they win.
var faults = []struct {
	fault model.PeerFault
	shows func(*sockets.Socket) bool
	text  func(*sockets.Socket) string
}{
	{model.PeerLosesLarge, (*sockets.Socket).LosesLarge, func(s *sockets.Socket) string {
		return fmt.Sprintf("a packet with %d bytes of data was lost %d times, and a smaller one arrived", s.MSS, s.Retries+1)
	}},
	{model.PeerCongested, (*sockets.Socket).Congested, func(s *sockets.Socket) string {
		return "round trip " + humanize.Millis(s.RTT.Seconds()) + ", fastest " + humanize.Millis(fastest(s)/1000)
	}},
	{model.PeerLossy, (*sockets.Socket).Lossy, func(s *sockets.Socket) string {
		return fmt.Sprintf("%.0f of the last %.0f packets were sent again", s.RecentLost, s.RecentSent)
	}},
	{model.PeerStalled, (*sockets.Socket).Stalled, func(s *sockets.Socket) string {
		return fmt.Sprintf("no acknowledgement after %d retransmissions", s.Retries)
	}},
}

func (l *link) judge(all []*link) model.PeerLink {
	out := model.PeerLink{Ends: [2]string{l.ends[0].id, l.ends[1].id}, State: model.PeerUnknown, RTT: l.rtt()}
	out.Fault, out.Evidence = l.fault()
	switch {
	case out.Fault != "":
		out.State = model.PeerTroubled
	case l.open == model.On:
		out.State = model.PeerDirect
	case l.isDown():
		out.State, out.Via, out.Evidence = model.PeerCut, l.relays(all), append(l.absence(), l.logged...)
		if out.Via != nil {
			out.State = model.PeerRelayed
		}
	}
	return out
}

// isDown trusts the error logs only where the sockets do not tell: they are read less often.
func (l *link) isDown() bool {
	return l.open == model.Off || (l.open == model.Unknown && l.logged != nil)
}

func (l *link) mayCarry() bool {
	fault, _ := l.fault()
	return !l.isDown() && fault != model.PeerStalled
}

func (l *link) fault() (model.PeerFault, []model.Evidence) {
	for _, f := range faults {
		var evidence []model.Evidence
		for i, all := range l.sockets {
			if at := slices.IndexFunc(all, func(s sockets.Socket) bool { return f.shows(&s) }); at >= 0 {
				evidence = append(evidence, l.evidence(i, &all[at], f.text(&all[at])))
			}
		}
		if evidence != nil {
			return f.fault, evidence
		}
	}
	return "", nil
}

func (l *link) evidence(end int, s *sockets.Socket, text string) model.Evidence {
	if s.Queue > 1 { // 1 is a SYN or a FIN
		text += "; " + humanize.Bytes(s.Queue) + " waiting"
	}
	return model.Evidence{Node: l.ends[end].node.Name, Variable: "socket to " + s.Remote.String(), Value: text}
}

// absence says what each end has in place of a connection.
func (l *link) absence() (all []model.Evidence) {
	for i, e := range l.ends {
		at := slices.IndexFunc(l.sockets[i], func(s sockets.Socket) bool { return s.State == sockets.Connecting })
		if at >= 0 {
			all = append(all, l.evidence(i, &l.sockets[i][at], "connecting, and no answer (SYN-SENT)"))
		} else if e.counted {
			port := fmt.Sprintf("sockets on port %d", e.node.GroupPort())
			all = append(all, model.Evidence{Node: e.node.Name, Variable: port, Value: "none to " + l.other(e).name()})
		}
	}
	return all
}

func (e *end) name() string {
	if e.node == nil {
		return "the arbitrator"
	}
	return e.node.Name
}

// relays returns the members of the same component that are not known to lack a link to either end.
func (l *link) relays(all []*link) (ids []string) {
	a, b := l.ends[0], l.ends[1]
	reaches := func(from, to *end) bool {
		return slices.ContainsFunc(all, func(o *link) bool {
			return slices.Contains(o.ends[:], from) && o.other(from) == to && o.mayCarry()
		})
	}
	for _, o := range all {
		via := o.other(a)
		together := via.component == a.component && a.component == b.component
		if together && via.id != "" && reaches(a, via) && reaches(via, b) && !slices.Contains(ids, via.id) {
			ids = append(ids, via.id)
		}
	}
	return ids
}

func (l *link) rtt() (least model.Real) {
	for _, s := range slices.Concat(l.sockets[:]...) {
		if ms := fastest(&s); s.Alive() && ms > 0 {
			least = model.R(min(ms, cmp.Or(least.V, ms)))
		}
	}
	return least
}

// fastest is in milliseconds, rounded up to a tenth so that it seldom changes on the screen and in recordings.
func fastest(s *sockets.Socket) float64 { return math.Ceil(s.MinRTT.Seconds()*1e4) / 10 }
