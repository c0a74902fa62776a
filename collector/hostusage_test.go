package collector

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/model"
)

// countingHost counts what is asked of it, and can hang or refuse.
type countingHost struct {
	logins, reads, closed atomic.Int64
	hangs, refuses        atomic.Bool
}

func (h *countingHost) Close() { h.closed.Add(1) }

func (h *countingHost) Read(ctx context.Context, _ *model.Node) (*model.HostUsage, error) {
	if h.hangs.Load() {
		select {
		case <-time.After(15 * time.Second):
		case <-ctx.Done():
		}
	}
	if h.hangs.Load() || h.refuses.Load() {
		return nil, errors.New("no")
	}
	return &model.HostUsage{Span: time.Duration(h.reads.Add(1) - 1), Cores: model.R(2)}, nil
}

// hostBench takes snapshots of one node, a second apart.
type hostBench struct {
	countingHost
	*assembler
	wanted model.Subject
}

func withHostBench(t *testing.T, test func(*hostBench)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b := &hostBench{}
		ctx, cancel := context.WithCancel(t.Context())
		b.assembler = newAssembler(ctx, New(Options{Resources: func(context.Context, *model.Node) (HostReader, error) {
			b.logins.Add(1)
			return &b.countingHost, nil
		}}))
		test(b)
		cancel()
		b.pollers.Wait()
		if b.closed.Load() != b.logins.Load() {
			t.Errorf("%d logins, %d closed", b.logins.Load(), b.closed.Load())
		}
	})
}

// pass returns the last snapshot of some seconds, and how often the host was read.
func (b *hostBench) pass(seconds int) (s *model.Snapshot, reads int64) {
	before := b.reads.Load()
	for range seconds {
		n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{Slow: model.Slow{Variables: &model.Variables{}}}}
		s = &model.Snapshot{At: time.Now(), Interval: time.Second, Nodes: []*model.Node{n}, Wanted: map[string]model.Subject{n.ID: b.wanted}}
		b.usage.fill(s)
		b.usage.pace(s, model.Subject(b.c.demand.Load()))
		time.Sleep(time.Second)
		synctest.Wait()
	}
	return s, b.reads.Load() - before
}

func TestAHostIsReadQuicklyOnlyWhileSomebodyLooks(t *testing.T) {
	withHostBench(t, func(b *hostBench) {
		if s, _ := b.pass(1); !s.Pending {
			t.Error("nobody waits for the first rates")
		}
		if s, _ := b.pass(1); s.Pending || s.Nodes[0].HostUsage().Span == 0 {
			t.Errorf("no rates at the second tick: %+v", s.Nodes[0].Host)
		}
		b.pass(20)
		_, calm := b.pass(20)
		b.wanted = model.SubjectUsage
		_, suspected := b.pass(20)
		b.wanted = 0
		b.c.Demand(model.SubjectUsage)
		_, shown := b.pass(20)
		if calm != 4 || suspected < 20 || shown != 20 || b.logins.Load() != 1 {
			t.Errorf("reads: %d in calm, %d suspected, %d shown; %d logins", calm, suspected, shown, b.logins.Load())
		}
	})
}

func TestFiguresOfAHostThatHangsBecomeUnknownAndReturn(t *testing.T) {
	withHostBench(t, func(b *hostBench) {
		b.pass(3)
		b.hangs.Store(true)
		if s, _ := b.pass(7); s.Nodes[0].Host.Cores.Known || s.Nodes[0].Host.Error == "" {
			t.Errorf("%+v", s.Nodes[0].Host)
		}
		b.pass(10)
		b.hangs.Store(false)
		if s, _ := b.pass(10); !s.Nodes[0].Host.Cores.Known {
			t.Errorf("%+v", s.Nodes[0].Host)
		}
	})
}

func TestTheLoginEndsWithTheServer(t *testing.T) {
	withHostBench(t, func(b *hostBench) {
		b.pass(3)
		stopped := &model.Node{ID: "db1", Link: model.LinkDown, Failure: &model.Failure{Kind: model.FailRefused}}
		b.usage.fill(&model.Snapshot{At: time.Now(), Nodes: []*model.Node{stopped}})
		synctest.Wait()
		if b.closed.Load() != 1 {
			t.Error("it is still open")
		}
		if s, _ := b.pass(3); !s.Nodes[0].Host.Cores.Known {
			t.Errorf("after the next start: %+v", s.Nodes[0].Host)
		}
	})
}

func TestADeadHostIsNotWaitedForLong(t *testing.T) {
	withHostBench(t, func(b *hostBench) {
		b.hangs.Store(true)
		if s, _ := b.pass(4); s.Pending {
			t.Error("still pending")
		}
	})
}

func TestRefusedLoginsBecomeRare(t *testing.T) {
	withHostBench(t, func(b *hostBench) {
		b.refuses.Store(true)
		for range 360 {
			b.wanted ^= model.SubjectUsage
			b.pass(10)
		}
		if logins := b.logins.Load(); logins < 8 || logins > 16 {
			t.Errorf("%d logins in an hour", logins)
		}
	})
}
