package model

import (
	"time"
)

// Rates holds a node's rates between its last two samples. They are unknown with only one sample, and after a restart,
// a flush or a change of server.
type Rates struct {
	Interval      time.Duration `json:"interval_ns"`
	Replicated    Real          `json:"replicated_per_s"` // write-sets sent to the group
	Received      Real          `json:"received_per_s"`   // write-sets from the group
	ReplicatedBps Real          `json:"replicated_bytes_per_s"`
	ReceivedBps   Real          `json:"received_bytes_per_s"`
	Committed     Real          `json:"committed_per_s"` // seqnos of the whole group, as seen here
	LocalCommits  Real          `json:"local_commits_per_s"`
	CertFailures  Real          `json:"cert_failures_per_s"`
	BFAborts      Real          `json:"bf_aborts_per_s"`
	Questions     Real          `json:"questions_per_s"` // without those of this process
	SlowQueries   Real          `json:"slow_queries_per_s"`
	FCSent        Real          `json:"fc_sent_per_s"`
	Paused        Real          `json:"paused_share"` // 0..1 of the interval that flow control held writers
	// Failed is statements that failed, between the last two readings of the counters. Without performance_schema it is
	// a lower bound.
	Failed Real `json:"failed_per_s,omitzero"`
}

// rate ties a counter of Status to its place in Rates.
type rate struct {
	counter func(*Status) Num
	target  func(*Rates) *Real
	scale   float64
	// flushed counters fall to 0 on FLUSH STATUS, without a restart.
	flushed bool
}

var rates = []rate{
	{counter: func(s *Status) Num { return s.Replicated }, target: func(r *Rates) *Real { return &r.Replicated }, scale: 1},
	{counter: func(s *Status) Num { return s.Received }, target: func(r *Rates) *Real { return &r.Received }, scale: 1},
	{counter: func(s *Status) Num { return s.ReplicatedBytes }, target: func(r *Rates) *Real { return &r.ReplicatedBps }, scale: 1},
	{counter: func(s *Status) Num { return s.ReceivedBytes }, target: func(r *Rates) *Real { return &r.ReceivedBps }, scale: 1},
	{counter: func(s *Status) Num { return Seqno(s.LastCommitted) }, target: func(r *Rates) *Real { return &r.Committed }, scale: 1},
	{counter: func(s *Status) Num { return s.LocalCommits }, target: func(r *Rates) *Real { return &r.LocalCommits }, scale: 1},
	{counter: func(s *Status) Num { return s.CertFailures }, target: func(r *Rates) *Real { return &r.CertFailures }, scale: 1},
	{counter: func(s *Status) Num { return s.BFAborts }, target: func(r *Rates) *Real { return &r.BFAborts }, scale: 1},
	{counter: func(s *Status) Num { return s.Questions }, target: func(r *Rates) *Real { return &r.Questions }, scale: 1, flushed: true},
	{counter: func(s *Status) Num { return s.SlowQueries }, target: func(r *Rates) *Real { return &r.SlowQueries }, scale: 1, flushed: true},
	{counter: func(s *Status) Num { return s.FCSent }, target: func(r *Rates) *Real { return &r.FCSent }, scale: 1, flushed: true},
	{counter: func(s *Status) Num { return s.PausedNS }, target: func(r *Rates) *Real { return &r.Paused }, scale: 1e-9},
}

// The precision of rates.
const (
	rateDigits   = 4
	intervalStep = 100 * time.Microsecond
)

// RatesBetween computes the rates between two samples of a node. A counter that decreased or is missing yields no rate.
// After a restart none does, since counters may already have passed their old values.
func RatesBetween(older, newer *Sample) Rates {
	var r Rates
	if older == nil || newer == nil {
		return r
	}
	r.Interval = newer.At.Sub(older.At)
	if r.Interval <= 0 || Restarted(older, newer) {
		return r
	}
	seconds := r.Interval.Seconds()
	// Further digits are noise, and would take a tenth of a recording.
	r.Interval = max(r.Interval.Round(intervalStep), intervalStep)
	for _, c := range rates {
		before, after := c.counter(&older.Status), c.counter(&newer.Status)
		if before.Known && after.Known && after.V >= before.V {
			*c.target(&r) = R(float64(after.V-before.V) / seconds * c.scale).Rounded(rateDigits)
		}
	}
	if own := newer.OwnQuestions - older.OwnQuestions; own > 0 && r.Questions.Known {
		all := newer.Status.Questions.V - older.Status.Questions.V
		r.Questions = R(float64(max(all-own, 0)) / seconds).Rounded(rateDigits)
	}
	// The server's clock and ours differ slightly, but a pause cannot exceed the interval.
	r.Paused.V = min(r.Paused.V, 1)
	return r
}

// startSlack is the tolerance when comparing start times: Uptime counts whole seconds.
const startSlack = 2 * time.Second

// Restarted reports whether the counters were reset between two samples: the server restarted, another server answered,
// or a counter that FLUSH STATUS does not reset decreased.
func Restarted(older, newer *Sample) bool {
	if older.Server.UUID != newer.Server.UUID || older.Status.Uptime.Or(0) > newer.Status.Uptime.Or(0) {
		return true
	}
	// Uptime can grow across a restart if the samples are far apart, so compare start times, but only after a
	// reconnect: setting the server's clock back looks the same.
	if !older.Server.Connected.Equal(newer.Server.Connected) && older.Status.Uptime.Known && newer.Status.Uptime.Known &&
		newer.started().Sub(older.started()) > startSlack {
		return true
	}
	for _, c := range rates {
		before, after := c.counter(&older.Status), c.counter(&newer.Status)
		if !c.flushed && before.Known && after.Known && after.V < before.V {
			return true
		}
	}
	return false
}

func (s *Sample) started() time.Time {
	return s.At.Add(-time.Duration(s.Status.Uptime.V) * time.Second)
}

// Seqno returns n, or unknown if n is Galera's undefined seqno.
func Seqno(n Num) Num {
	if n.Undefined() {
		return Num{}
	}
	return n
}

// Writes returns the write-sets per second that were sent to the group and passed certification.
func (r *Rates) Writes() Real {
	return Real{V: max(r.Replicated.V-r.CertFailures.V, 0), Known: r.Replicated.Known}
}
