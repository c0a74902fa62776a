package collector

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// HostReader reads the resources of a node's host through one login. It is closed after its first error.
type HostReader interface {
	// Read returns the figures of now, with the rates since the last call, in bounded time.
	Read(ctx context.Context, n *model.Node) (*model.HostUsage, error)
	Close()
}

const (
	quickHostPace = time.Second
	calmHostPace  = 5 * time.Second
	// hostPacePerNode slows the calm pace of a large cluster, so that it costs no more than one of some dozen nodes.
	hostPacePerNode = 200 * time.Millisecond
	// firstHostSpan is what the first rates cover: little, so that they are there for the next tick.
	firstHostSpan = 600 * time.Millisecond
	// The pace is quick during hostWarmUp, in which a one-shot command makes up its mind. It waits hostPatience for the first rates.
	hostWarmUp, hostPatience = 10 * time.Second, 2900 * time.Millisecond
	// hostLateness is how long figures count after the next ones were asked for.
	hostLateness = 4 * time.Second
)

// hostRetries are far apart: failed logins fill logs, and get an address banned.
var hostRetries = backoff.Range{First: 5 * time.Second, Last: 10 * time.Minute}

// hostUsageSource has no Read: a host is read through a login that stays open, at a pace that no tick sets.
var hostUsageSource = &source.Of[struct{}]{
	ID: "host-usage", What: "the load of the host", Applies: source.Answers,
	State: func(j source.Job) error {
		switch usage := j.Node.Host; {
		case usage == nil:
			return source.ErrPending
		case usage.Error != "":
			return errors.New(usage.Error)
		}
		return nil
	},
}

type hostWatches struct {
	open     func(context.Context, *model.Node) (HostReader, error) // nil without host access
	spawn    spawner
	failures *readFailures
	nodes    map[string]*hostWatch
}

// hostWatch reads one host on a goroutine of its own, so that a host that hangs delays nothing.
type hostWatch struct {
	address string
	began   time.Time
	stop    context.CancelFunc
	wake    chan struct{} // the pace has changed, or the server is back

	node   atomic.Pointer[model.Node]
	pace   atomic.Int64
	asked  atomic.Pointer[time.Time] // nil unless a reading is under way
	latest atomic.Pointer[model.HostUsage]
}

// watch starts to read a node's host once its server has answered and named its data directory, or hangs.
// It passes on what is known. The login ends with the server, since a stop may wait for all processes beside it.
func (h *hostWatches) watch(n *model.Node) *hostWatch {
	w := h.nodes[n.ID]
	if w != nil && (w.address != n.Address || hasClosedPort(n)) {
		w.stop()
		delete(h.nodes, n.ID)
		w = nil
	}
	introduced := n.Up() && n.Sample.Slow.Variables != nil
	if h.open == nil || (w == nil && !introduced && !n.Hangs()) {
		return nil
	}
	known := *n // the snapshot is still being written
	if w != nil {
		if before := w.node.Swap(&known); n.Up() && before.Link == model.LinkDown {
			w.rouse()
		}
		return w
	}
	w = &hostWatch{address: n.Address, began: time.Now(), wake: make(chan struct{}, 1)}
	w.node.Store(&known)
	w.pace.Store(int64(quickHostPace))
	w.stop = h.spawn(func(ctx context.Context) {
		for h.failures.try("the hosts' resources", func() { w.run(ctx, h.open) }) != nil {
			w.latest.Store(nil)
			select {
			case <-time.After(retryAfterPanic):
			case <-ctx.Done():
				return
			}
		}
	})
	h.nodes[n.ID] = w
	return w
}

func hasClosedPort(n *model.Node) bool {
	return n.Link == model.LinkDown && n.Failure != nil && n.Failure.Kind == model.FailRefused
}

// fill adds what the hosts last reported to a snapshot.
func (h *hostWatches) fill(s *model.Snapshot) {
	for _, n := range s.Nodes {
		if w := h.watch(n); w != nil {
			n.Host = w.current(s.At)
			s.LinksPending = s.LinksPending || (n.Host == nil && n.Up())
		}
	}
	maps.DeleteFunc(h.nodes, func(id string, w *hostWatch) bool {
		gone := s.Node(id) == nil
		if gone {
			w.stop()
		}
		return gone
	})
}

// pace follows the screen and the diagnosis, and has one-shot commands wait for the first rates.
func (h *hostWatches) pace(s *model.Snapshot, onScreen model.Subject) {
	calm := max(calmHostPace, time.Duration(len(s.Nodes))*hostPacePerNode, s.Interval)
	linksInDoubt := s.LinksPending || slices.ContainsFunc(s.PeerLinks, func(l model.PeerLink) bool { return l.Bad() })
	for id, w := range h.nodes {
		pace, age := calm, s.At.Sub(w.began)
		watched := (onScreen|s.Wanted[id])&(model.SubjectUsage|model.SubjectOSThreads) != 0
		watched = watched || linksInDoubt
		if age < hostWarmUp || watched || threads.StandsStill(s.Node(id)) {
			pace = max(quickHostPace, s.Interval)
		}
		if w.pace.Swap(int64(pace)) > int64(pace) && w.latest.Load() != nil && w.latest.Load().Error == "" {
			w.rouse()
		}
		usage := s.Node(id).HostUsage()
		firstRates := age < hostPatience && usage.Span == 0 && usage.Error == ""
		waits := usage.AllWaits()
		firstWait := age < hostPatience+model.LongWait && len(waits) > 0 && waits[0].For < model.LongWait
		s.Pending = s.Pending || firstRates || firstWait
	}
}

func (w *hostWatch) rouse() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// current returns the latest figures, unless the host is late with the next.
func (w *hostWatch) current(now time.Time) *model.HostUsage {
	latest, asked := w.latest.Load(), w.asked.Load()
	if asked != nil && now.Sub(*asked) > hostLateness && (latest == nil || latest.Error == "") {
		return &model.HostUsage{Reading: model.Reading{At: *asked, Error: "the host does not answer"}}
	}
	return latest
}

func (w *hostWatch) run(ctx context.Context, open func(context.Context, *model.Node) (HostReader, error)) {
	for failures := 0; ; failures++ {
		began := time.Now()
		reader, err := open(ctx, w.node.Load())
		if err == nil {
			err = w.follow(ctx, reader)
		}
		if ctx.Err() != nil {
			return
		}
		w.latest.Store(&model.HostUsage{Reading: model.Reading{At: time.Now(), Error: model.Printable(err.Error(), 300)}})
		if time.Since(began) > time.Minute {
			failures = 0
		}
		select {
		case <-time.After(hostRetries.Jittered(failures)):
		case <-w.wake:
		case <-ctx.Done():
			return
		}
	}
}

// follow reads until that fails.
func (w *hostWatch) follow(ctx context.Context, reader HostReader) error {
	defer reader.Close()
	for first := true; ; first = false {
		w.asked.Store(new(time.Now()))
		usage, err := reader.Read(ctx, w.node.Load())
		if err != nil {
			return err
		}
		w.latest.Store(usage)
		w.asked.Store(nil)
		for read, due := time.Now(), false; !due; {
			pace := time.Duration(w.pace.Load())
			if first {
				pace = firstHostSpan
			}
			select {
			case <-time.After(pace - time.Since(read)):
				due = true
			case <-w.wake:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	}
}
