package collector

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/gtid"
)

// Seconds_Behind is the age of the event being applied: it is NULL while a thread is stopped and 0 while nothing
// arrives. Better estimates are made here, where the source's reading is available too.

// lagState is the position history of one link.
type lagState struct {
	source   trail[string]       // what the source had written, as GTIDs
	received trail[linkPosition] // what the replica had received
}

// linkPosition is a position in the source's log. GTIDs take priority, since a log rotation adds none.
type linkPosition struct {
	gtids string // "" if the link does not use GTIDs
	log   model.LogPosition
}

func (p linkPosition) lacks(written linkPosition) bool {
	if written.gtids != "" {
		return gtid.Lacks(p.gtids, written.gtids)
	}
	return p.log.Before(written.log)
}

// trail holds timestamped log positions, starting with the first that the replica lacks.
type trail[P comparable] []mark[P]

type mark[P comparable] struct {
	at    time.Time
	place P
}

// maxMarks caps a trail. Beyond it every other mark is dropped, but never the first.
const maxMarks = 240

// update records the positions of the log and the replica. If the replica is behind, it returns when the oldest missing
// position was first seen.
func (t *trail[P]) update(at time.Time, place, done P, lacks func(done, written P) bool) (since time.Time, missing bool) {
	marks := *t
	if n := len(marks); n > 0 && lacks(place, marks[n-1].place) {
		marks = nil // the log was reset
	}
	if n := len(marks); lacks(done, place) && (n == 0 || marks[n-1].place != place) {
		marks = append(marks, mark[P]{at, place})
	}
	for len(marks) > 0 && !lacks(done, marks[0].place) {
		marks = marks[1:]
	}
	if len(marks) > maxMarks {
		for i := 1; 2*i < len(marks); i++ {
			marks[i] = marks[2*i]
		}
		marks = marks[:(len(marks)+1)/2]
	}
	if *t = marks; len(marks) == 0 {
		return time.Time{}, false
	}
	return marks[0].at, true
}

// heartbeatMaxAge is the age up to which a heartbeat row counts as live.
const heartbeatMaxAge = time.Minute

// markLiveBeats marks rows that are recent or have changed since the last reading. The latter covers writers with a
// different clock or time zone.
func markLiveBeats(r, before *model.Replication) {
	for i := range r.Beats {
		b := &r.Beats[i]
		b.Live = b.Age < heartbeatMaxAge
		if before != nil && !b.Live {
			last, known := newestBeat(before.Beats, model.N(b.Server))
			b.Live = known && b.Written.After(last.Written)
		}
	}
}

// estimateLag sets the lag of each link in a new reading, where there is evidence for it.
func (ns nodes) estimateLag(n *node, r *model.Replication) {
	markLiveBeats(r, n.slow.Replication)
	setWorkersBusy(r, n.slow.Replication)
	if len(r.Sources) == 0 {
		n.lag = nil
		return
	}
	s := &model.Snapshot{}
	for _, o := range ns {
		s.Nodes = append(s.Nodes, o.view(r.At))
	}
	late := make(map[string]*lagState, len(r.Sources))
	for i := range r.Sources {
		l := &r.Sources[i]
		past := n.lag[l.Connection+"\x00"+l.Address()]
		if past == nil {
			past = &lagState{}
		}
		late[l.Connection+"\x00"+l.Address()] = past
		e := lagEvidence{link: l, replica: r, skew: skewBetween(&n.slow, s.SourceOf(l))}
		if from := s.SourceOf(l); from != nil && from.Up() {
			e.source = from.Sample.Slow.Replication
		}
		l.Late, l.LateBy = e.lag(past)
	}
	n.lag = late
	if replica := s.Node(n.id); replica != nil && replica.Sample != nil {
		for i := range r.Sources {
			r.Sources[i].Chain = chainOf(s, replica, &r.Sources[i])
		}
	}
}

// skewBetween returns how far the replica's clock is ahead of the source's, or 0 if unknown.
func skewBetween(here *model.Slow, from *model.Node) time.Duration {
	if here.Clock == nil || here.Clock.Error != "" || from == nil || from.Sample == nil || from.Sample.Slow.Clock == nil || from.Sample.Slow.Clock.Error != "" {
		return 0
	}
	mine, _ := here.Clock.Ahead()
	theirs, _ := from.Sample.Slow.Clock.Ahead()
	if skew := mine - theirs; skew.Abs() >= time.Second { // anything less is network latency
		return skew
	}
	return 0
}

type lagEvidence struct {
	link    *model.Source
	replica *model.Replication
	source  *model.Replication // nil if the source is unreachable
	skew    time.Duration
}

// lagTolerance is the apparent lag, in seconds, caused by polling source and replica at different times.
const lagTolerance = 5

// lag returns the best estimate and its basis. It is unknown if Seconds_Behind is the best there is.
func (e *lagEvidence) lag(past *lagState) (late model.Num, by model.LagMeasure) {
	l := e.link
	since, missing := e.missing(past)
	late, by = e.byHeartbeat(), model.ByHeartbeat
	switch {
	case late.Known:
	case l.Running() && l.Applying.Known:
		late, by = seconds(time.Duration(l.Applying.V)*time.Second-e.skew), model.ByCommit
	case !l.Running() && missing && l.Applied.Known:
		late, by = seconds(time.Duration(l.Applied.V)*time.Second-e.skew), model.ByCommit
	default:
		by = model.ByServer
	}
	// A heartbeat that has just stopped is equal on both sides, and a hung link reports 0.
	if least := seconds(e.replica.At.Sub(since)); missing && least.V > max(late.V, l.Behind.V) && (!l.Running() || least.V > lagTolerance) {
		return least, model.ByPosition
	}
	return late, by
}

// missing reports whether, and since when, the replica lacks something that the source has written or, failing that,
// that it has received. The source's position is no use for a filtered link, which may skip events for good, or with
// several links, which share one position.
func (e *lagEvidence) missing(past *lagState) (since time.Time, missing bool) {
	l := e.link
	if e.source != nil && e.source.Position != "" && !l.Filtered && len(e.replica.Sources) == 1 {
		have := l.DoneGTID + "," + e.replica.Position // in circular replication its own writes come back
		return past.source.update(e.source.At, e.source.Position, have, gtid.Lacks)
	}
	got, done := linkPosition{log: l.Received}, linkPosition{log: l.Executed}
	if l.GTID {
		got.gtids, done.gtids = l.GotGTID, l.DoneGTID
	}
	since, missing = past.received.update(e.replica.At, got, done, linkPosition.lacks)
	return since, missing && l.Applies == model.Off // a running applier reports its lag more accurately
}

// byHeartbeat compares the same row on both servers, so clocks and time zones do not matter. Rows of servers that no
// longer write are equal on both sides, or absent. If the source is unreachable, a stopped link lags by the age of its
// newest row.
func (e *lagEvidence) byHeartbeat() model.Num {
	l := e.link
	if e.source == nil {
		if own, ok := newestBeat(e.replica.Beats, l.ServerID); ok && !l.Running() {
			return seconds(own.Age - e.skew)
		}
		return model.Num{}
	}
	beat, ok := newestBeat(e.source.Beats, model.Num{})
	if !ok || !beat.Live {
		return model.Num{}
	}
	own, ok := newestBeat(e.replica.Beats, model.N(beat.Server))
	if !ok {
		return model.Num{}
	}
	read := max(0, e.replica.At.Sub(e.source.At)) // the source has kept writing since it was polled
	if behind := beat.Written.Sub(own.Written); behind > 0 {
		return seconds(behind + read)
	}
	return model.N(min(l.Behind.Or(0), seconds(read).V))
}

// newestBeat returns the latest row, restricted to one server if that is known.
func newestBeat(beats []model.Heartbeat, server model.Num) (last model.Heartbeat, ok bool) {
	for _, b := range beats {
		if server.Or(b.Server) == b.Server && (!ok || b.Written.After(last.Written)) {
			last, ok = b, true
		}
	}
	return last, ok
}

func seconds(d time.Duration) model.Num { return model.N(int64(max(0, d).Seconds())) }
