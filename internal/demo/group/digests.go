package group

import "time"

// DigestRow is one row of events_statements_summary_by_digest.
type DigestRow struct {
	Calls, Examined, Sent, Affected int64
	Total, Longest                  time.Duration
	First, Last                     time.Duration // FIRST_SEEN, LAST_SEEN
	Sample                          string
}

// advance counts finished statements.
func (d *DigestRow) advance(now time.Duration, t *Template, calls int64, slower float64) {
	if calls <= 0 {
		return
	}
	each := time.Duration(t.Took * slower * float64(time.Millisecond))
	d.markSeen(now, t)
	d.Calls += calls
	d.Examined += calls * t.Examined
	d.Sent += calls * t.sent
	d.Affected += calls * t.Affected
	d.Total += each * time.Duration(calls)
	d.Longest = max(d.Longest, each*7)
}

func (d *DigestRow) markSeen(now time.Duration, t *Template) {
	if d.Calls == 0 {
		d.First, d.Sample = now, t.Variants[0]
	}
	d.Last = now
}

// endRunaway adds a finished runaway query to its digest, which does not count it while it runs.
func (t *Thread) endRunaway() {
	if t.Role != RoleRunaway || !t.Running {
		return
	}
	last := len(Templates) - 1
	d, took := &t.Node.Load.Digests[last], time.Duration(t.Seconds()*float64(time.Second))
	d.markSeen(t.Node.Engine.Now, &Templates[last])
	d.Calls++
	d.Examined += t.Examined()
	d.Total += took
	d.Longest = max(d.Longest, took)
}
