package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// at returns noon plus seconds.
func at(seconds int) time.Time { return modeltest.Noon.Add(time.Duration(seconds) * time.Second) }

// replicationAt returns a reading of a server at a GTID position.
func replicationAt(seconds int, position string, beats ...model.Heartbeat) *model.Replication {
	return &model.Replication{Reading: model.Reading{At: at(seconds)}, Position: position, Beats: beats}
}

// beat returns a heartbeat row written by a clock that is five hours slow.
func beat(server int64, seconds int, live bool) model.Heartbeat {
	return model.Heartbeat{Server: server, Written: at(seconds).Add(-5 * time.Hour), Age: 5 * time.Hour, Live: live}
}

func linkAt(done string, receives, applies model.Flag, behind model.Num) model.Source {
	place := model.LogPosition{File: "bin.000001", Pos: 100}
	return model.Source{Receives: receives, Applies: applies, Behind: behind, DoneGTID: done, ServerID: model.N(1), Received: place, Executed: place}
}

func TestLagUsesTheBestEvidence(t *testing.T) {
	running := linkAt("0-1-5", model.On, model.On, model.N(0))
	stopped := linkAt("0-1-5", model.Off, model.Off, model.Num{})
	with := func(l model.Source, change func(*model.Source)) model.Source {
		change(&l)
		return l
	}
	applying := with(running, func(l *model.Source) { l.Applying = model.N(40) })
	applied := with(stopped, func(l *model.Source) { l.Applied = model.N(70) })
	filtered := with(running, func(l *model.Source) { l.Filtered = true })
	for name, c := range map[string]struct {
		link  model.Source
		own   string               // the replica's own log
		beats []model.Heartbeat    // on the replica
		there []*model.Replication // the source's readings, each a second before the replica's
		skew  time.Duration
		late  model.Num
		by    model.LagMeasure
	}{
		"nothing new on the source for hours":                   {running, "", nil, []*model.Replication{replicationAt(0, "0-1-5"), replicationAt(9000, "0-1-5")}, 0, model.Num{}, model.ByServer},
		"a stopped link, and nothing new on the source":         {stopped, "", nil, []*model.Replication{replicationAt(0, "0-1-5"), replicationAt(9000, "0-1-5")}, 0, model.Num{}, model.ByServer},
		"a stopped link, and a source that writes":              {stopped, "", nil, []*model.Replication{replicationAt(0, "0-1-5"), replicationAt(10, "0-1-6"), replicationAt(99, "0-1-90")}, 0, model.N(90), model.ByPosition},
		"a link that says 0 and receives nothing":               {running, "", nil, []*model.Replication{replicationAt(0, "0-1-7"), replicationAt(99, "0-1-90")}, 0, model.N(100), model.ByPosition},
		"a link that takes a part":                              {filtered, "", nil, []*model.Replication{replicationAt(0, "0-1-7"), replicationAt(99, "0-1-90")}, 0, model.Num{}, model.ByServer},
		"a source that has written down what the replica wrote": {running, "0-2-8", nil, []*model.Replication{replicationAt(0, "0-2-8"), replicationAt(99, "0-2-8")}, 0, model.Num{}, model.ByServer},
		"a source whose log began anew":                         {stopped, "", nil, []*model.Replication{replicationAt(0, "0-1-70"), replicationAt(99, "0-1-2")}, 0, model.Num{}, model.ByServer},
		"a heartbeat that both have":                            {running, "", []model.Heartbeat{beat(1, 99, true)}, []*model.Replication{replicationAt(99, "0-1-5", beat(1, 99, true))}, 0, model.N(0), model.ByHeartbeat},
		"a heartbeat that is late, of a clock in another zone":  {running, "", []model.Heartbeat{beat(1, 50, false)}, []*model.Replication{replicationAt(99, "", beat(1, 99, true))}, 0, model.N(50), model.ByHeartbeat},
		"the row of a dead source beside the living one's": {
			running, "", []model.Heartbeat{beat(7, -9000, false), beat(1, 99, true)}, []*model.Replication{replicationAt(99, "", beat(7, -9000, false), beat(1, 99, true))}, 0, model.N(0), model.ByHeartbeat,
		},
		"a heartbeat that has just stopped, and a link that hangs": {
			running, "", []model.Heartbeat{beat(1, 60, true)}, []*model.Replication{replicationAt(60, "0-1-7", beat(1, 60, true)), replicationAt(99, "0-1-9", beat(1, 60, true))}, 0, model.N(40), model.ByPosition,
		},
		"a heartbeat that nobody writes any more": {running, "", []model.Heartbeat{beat(1, 0, false)}, []*model.Replication{replicationAt(99, "0-1-5", beat(1, 0, false))}, 0, model.Num{}, model.ByServer},
		"a stopped link, and a source that does not answer": {
			stopped, "", []model.Heartbeat{{Server: 1, Written: at(20), Age: 80 * time.Second}, {Server: 7, Written: at(90), Age: 10 * time.Second}}, nil, 0, model.N(80), model.ByHeartbeat,
		},
		"a commit that is being applied":                      {applying, "", nil, nil, 0, model.N(40), model.ByCommit},
		"the same on a replica whose clock is ahead":          {applying, "", nil, nil, 30 * time.Second, model.N(10), model.ByCommit},
		"the last commit before a stop, with more to come":    {applied, "", nil, []*model.Replication{replicationAt(99, "0-1-9")}, 0, model.N(70), model.ByCommit},
		"the last commit before a stop, with nothing to come": {applied, "", nil, []*model.Replication{replicationAt(99, "0-1-5")}, 0, model.Num{}, model.ByServer},
	} {
		var past lagState
		var late model.Num
		var by model.LagMeasure
		for i := range max(1, len(c.there)) {
			e := lagEvidence{link: &c.link, replica: &model.Replication{Reading: model.Reading{At: at(100)}, Position: c.own, Sources: []model.Source{c.link}, Beats: c.beats}, skew: c.skew}
			if c.there != nil {
				e.source = c.there[i]
				e.replica.At = e.source.At.Add(time.Second)
			}
			late, by = e.lag(&past)
		}
		if late != c.late || by != c.by {
			t.Errorf("%s: %v by %q, not %v by %q", name, late, by, c.late, c.by)
		}
	}
}

func TestLogRotationIsNotLag(t *testing.T) {
	var past lagState
	l := linkAt("0-1-5", model.On, model.Off, model.Num{})
	l.GTID, l.GotGTID, l.Received = true, "0-1-5", model.LogPosition{File: "bin.000002", Pos: 4}
	for i := range 100 {
		if late, _ := (&lagEvidence{link: &l, replica: replicationAt(i, "")}).lag(&past); late.Known {
			t.Fatalf("after %d s it is late by %v", i, late)
		}
	}
}

func TestAStoppedApplierLagsBehindItsRelayLog(t *testing.T) {
	var past lagState
	l := linkAt("", model.On, model.Off, model.Num{})
	for i := range 1000 {
		l.Received.Pos++
		e := lagEvidence{link: &l, replica: replicationAt(i, "")}
		if late, _ := e.lag(&past); late.V != int64(i) {
			t.Fatalf("after %d s it is late by %v", i, late)
		}
	}
	if len(past.received) > maxMarks {
		t.Errorf("%d marks are kept", len(past.received))
	}
	l.Executed = model.LogPosition{File: "bin.000001", Pos: 600}
	if late, _ := (&lagEvidence{link: &l, replica: replicationAt(1000, "")}).lag(&past); late.V < 480 || late.V > 501 {
		t.Errorf("halfway through it is late by %v", late)
	}
}
