package source

import (
	"context"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// bench runs a scheduler for one node. A read ends at the next tick, unless its source is held.
type bench struct {
	*Scheduler
	now      time.Time
	findings []model.Finding
	held     string
}

func newBench(t *testing.T, sources ...Source) *bench {
	b := &bench{now: modeltest.Noon}
	b.Scheduler = NewScheduler(sources, func(what string, _ time.Duration, read func(context.Context), take func(error)) {
		if what != b.held {
			read(t.Context())
			take(nil)
		}
	})
	return b
}

func (b *bench) pass(seconds int) (s *model.Snapshot) {
	for range seconds {
		n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{}}
		n.Sample.Slow.Variables = &model.Variables{}
		s = &model.Snapshot{At: b.now, Nodes: []*model.Node{n}}
		b.Fill(s)
		s.Findings = b.findings
		b.Finish(s)
		b.Start()
		b.now = b.now.Add(time.Second)
	}
	return s
}

// counter counts its reads, and shows that count as the size of the data.
func counter(id string, err error) *Of[int64] {
	return &Of[int64]{
		Timeout: time.Second,
		ID:      id, What: id, Grant: "FILE", Every: 10 * time.Minute, Wait: UsualWait,
		Read: func(_ context.Context, _ Job, reads *int64) error { *reads++; return err },
		Put:  func(j Job, reads int64) { j.DataSize = model.N(reads) },
	}
}

func TestEachOutcomeHasItsStateAndItsPace(t *testing.T) {
	for _, c := range []struct {
		err   error
		state model.SourceState
		grant string
		reads int64
	}{
		{nil, model.Complete, "", 1},
		{Cut("half"), model.Cut, "", 4},
		{ErrNoHost, model.Denied, "", 1},
		{&mysql.MySQLError{Number: 1142}, model.Denied, "FILE", 1},
		{io.EOF, model.Failed, "", 5},
	} {
		s := newBench(t, counter("disks", c.err)).pass(235)
		if r := s.Nodes[0].Found.Readings[0]; r.State != c.state || r.Grant != c.grant {
			t.Errorf("%v: %+v", c.err, r)
		}
		if (len(s.NotSeen) == 0) != (c.err == nil) || s.DataSize.V != c.reads {
			t.Errorf("%v: %d reads, not seen: %+v", c.err, s.DataSize.V, s.NotSeen)
		}
	}
}

func TestALateSourceDelaysNoOtherAndLeavesAGap(t *testing.T) {
	b := newBench(t, counter("late", nil), counter("quick", nil))
	b.held = "late"
	if s := b.pass(2); !s.Pending || s.DataSize.V != 1 {
		t.Errorf("at first: %+v", s)
	}
	if s := b.pass(5); s.Pending || !slices.Equal(s.Gaps(), []string{"late"}) {
		t.Errorf("after its wait: %+v", s)
	}
}

func TestASourceIsReadSoonerWhileAFindingRestsOnIt(t *testing.T) {
	rule.Table([]rule.Rule{{ID: "of-this-test", Reads: []string{"disks"}}})
	b := newBench(t, counter("disks", nil))
	b.findings = []model.Finding{{Rule: "of-this-test", Nodes: []string{"db1"}}}
	if reads := b.pass(150).DataSize.V; reads != 3 {
		t.Errorf("%d reads", reads)
	}
}

func TestWhatFollowsASymptomEndsWithIt(t *testing.T) {
	follows := counter("port", io.EOF)
	follows.Symptom = func(j Job) bool { return len(j.Findings) > 0 }
	b := newBench(t, follows)
	for _, findings := range []int{0, 1, 0, 1} {
		b.findings = make([]model.Finding, findings)
		if s := b.pass(3); int(s.DataSize.V) != findings || len(s.NotSeen) != findings {
			t.Errorf("with %d findings: %+v", findings, s)
		}
	}
}

func TestASourceWithoutItsTimesIsRejected(t *testing.T) {
	endless, restless := counter("endless", nil), counter("restless", nil)
	endless.Timeout, restless.Every = 0, 0
	for _, faulty := range []*Of[int64]{endless, restless} {
		t.Run(faulty.ID, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("it was accepted")
				}
			}()
			NewScheduler([]Source{faulty}, nil)
		})
	}
}
