package sockets

import (
	"math"
	"time"
)

// History turns counters since a connection began into those of the recent past. Its zero value is ready for use.
type History struct {
	at     time.Time
	counts map[[2]string]counts
}

type counts struct{ sent, lost, recentSent, recentLost float64 }

// halfLife is the age at which a packet counts half.
const halfLife = 10 * time.Second

// Add sets RecentSent and RecentLost. What precedes the first call does not count: it may be months old.
func (h *History) Add(all []Socket, now time.Time) {
	fade := math.Exp2(-now.Sub(h.at).Seconds() / halfLife.Seconds())
	next := make(map[[2]string]counts, len(all))
	for i := range all {
		s := &all[i]
		key := [2]string{s.Local.String(), s.Remote.String()}
		before, c := h.counts[key], counts{sent: s.Sent, lost: s.Resent - s.Needless}
		if !h.at.IsZero() {
			c.recentSent = max(before.recentSent*fade+c.sent-before.sent, 0)
			c.recentLost = max(before.recentLost*fade+c.lost-before.lost, 0)
		}
		next[key], s.RecentSent, s.RecentLost = c, c.recentSent, c.recentLost
	}
	h.at, h.counts = now, next
}

// Limits of a sound connection.
const (
	// peerTimeout is the default of gmcast.peer_timeout. Members send something every second, also when idle.
	peerTimeout = 3 * time.Second
	// stalledRetries takes 0.6 s on a LAN.
	stalledRetries = 2
	// A closed socket keeps trying for minutes, and after remembered it says nothing about the present.
	remembered = 15 * time.Second
	// queueing is well above the 40 ms for which a peer may delay an acknowledgement.
	queueing            = 150 * time.Millisecond
	fewestLost, lossy   = 5, 0.03
	fullSizedFrom, many = 0.8, 3
)

// Alive reports whether the connection is open, and the peer has been heard on it lately.
func (s *Socket) Alive() bool { return s.State == Established && s.Silent < 2*peerTimeout }

// LosesLarge reports whether full-sized packets are lost time after time, while small ones behind them have arrived.
func (s *Socket) LosesLarge() bool {
	stuck := s.Retries >= many && s.Overtaken > 0 && s.Unacked < remembered
	return stuck && s.MSS > 0 && float64(s.ResentBytes) >= fullSizedFrom*s.Resent*float64(s.MSS)
}

// Stalled reports whether an open connection has been getting nothing through.
func (s *Socket) Stalled() bool { return s.Alive() && s.Retries >= stalledRetries }

// Lossy reports whether a notable share of the recent packets had to be sent again.
func (s *Socket) Lossy() bool {
	return s.Alive() && s.RecentLost >= fewestLost && s.RecentLost >= lossy*s.RecentSent
}

// Congested reports whether packets wait on their way. Distance adds to the fastest round trip too, and so does not
// count.
func (s *Socket) Congested() bool { return s.Alive() && s.MinRTT > 0 && s.RTT-s.MinRTT >= queueing }
