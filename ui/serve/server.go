package serve

import (
	"context"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/pager"
)

const (
	// startLimit bounds the wait for a full picture. Until then checks wait, which is better than a wrong answer.
	startLimit = 4 * time.Second
	// rejudgeAfter is how long the answers stand without a new snapshot, before they take its age into account.
	rejudgeAfter = 1500 * time.Millisecond
	fileWait     = time.Second
)

// Options configures a Server.
type Options struct {
	Policy
	Ports       []Port
	DisableFile string                 // "" for none
	Memory      statefile.File[Stored] // the zero value stores nothing
	Apart       *splitbrain.Store      // is told which side a person has chosen by disable files; may be nil
	Log         io.Writer
	// Paging returns the times of incidents, as they are now. If nil, the default applies.
	Paging func() pager.Policy
}

// Server answers on its ports.
type Server struct {
	Options
	checker  checker
	incident pager.Tracker
	log      *logger
	crowd    crowd
	table    atomic.Pointer[table]
	disabled atomic.Pointer[[]string] // names
	learnt   atomic.Pointer[Stored]
	stored   chan Stored // what the file had at the start; closed after the last write
}

// New returns a server that is idle until Run.
func New(o Options) *Server {
	s := &Server{Options: o, checker: checker{Policy: o.Policy}, log: newLogger(), stored: make(chan Stored, 1)}
	s.disabled.Store(new([]string))
	return s
}

// Run answers from the snapshots until they or the context end. It then closes the ports, without a last word: to a
// balancer, a restart is no news about the nodes.
func (s *Server) Run(ctx context.Context, snapshots <-chan *model.Snapshot) {
	ctx, cancel := context.WithCancel(ctx)
	var listeners, handlers safe.Workers
	defer func() {
		cancel()
		Close(s.Ports)
		listeners.Wait()
		s.crowd.dropAll()
		handlers.Wait()
		s.awaitFiles()
	}()
	safe.Go(func() { s.log.run(ctx, s.Log) })
	safe.Go(func() { s.tendFiles(ctx) })
	s.resume(s.awaitFiles())
	latest := firstPicture(ctx, snapshots)
	if latest == nil {
		return
	}
	s.publish(latest)
	for _, p := range s.Ports {
		s.log.print("listening on " + p.Addr().String() + forNode(p))
		listeners.Go(func() { s.accept(p, &handlers) })
	}
	for {
		select {
		case <-ctx.Done():
			return
		case latest = <-snapshots:
			if latest == nil {
				return
			}
		case <-time.After(rejudgeAfter):
		}
		s.publish(latest)
	}
}

// awaitFiles waits a moment for the files to be read at the start, or written at the end.
func (s *Server) awaitFiles() Stored {
	select {
	case e := <-s.stored:
		return e
	case <-time.After(fileWait):
		return Stored{}
	}
}

// ownNode returns the name of the node with a port of its own, if there is exactly one: that is how clustercheck runs.
func (s *Server) ownNode() string {
	own := slices.DeleteFunc(slices.Clone(s.Ports), func(p Port) bool { return p.Node == "" })
	if len(own) != 1 {
		return ""
	}
	return own[0].Node
}

func forNode(p Port) string {
	if p.Node == "" {
		return ""
	}
	return " for " + p.Node
}

// firstPicture waits until all nodes are found, with their settings and writes. It returns nil if there will be no snapshot.
func firstPicture(ctx context.Context, snapshots <-chan *model.Snapshot) *model.Snapshot {
	incomplete := func(n *model.Node) bool {
		return n.Connecting() || (n.Up() && (n.Sample.Slow.Variables == nil || n.Rates.Interval == 0))
	}
	latest, limit := new(model.Snapshot), time.After(startLimit)
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-limit:
			return latest
		case latest = <-snapshots:
			if latest == nil || (!latest.Looking && !slices.ContainsFunc(latest.Nodes, incomplete)) {
				return latest
			}
		}
	}
}

func (s *Server) publish(snapshot *model.Snapshot) {
	now, known := time.Now(), namesOf(snapshot.Nodes)
	h := host{own: known.find(s.ownNode())}
	for _, name := range *s.disabled.Load() {
		id := known.find(name)
		if id == "" {
			s.log.unknownName(name)
		}
		h.disabled = append(h.disabled, id)
	}
	r := s.checker.decide(snapshot, h, now)
	policy := pager.Default
	if s.Paging != nil {
		policy = s.Paging()
	}
	s.incident.Next(snapshot, policy)
	r.firing = s.incident.Firing()
	next := tableOf(snapshot, known, r)
	s.log.changes(r.nodes, s.table.Swap(next), next)
	if len(h.disabled) > 0 && s.Apart != nil {
		s.Apart.Disabled(snapshot, h.disabled)
	}
	s.learnt.Store(s.save(now))
}

func (s *Server) find(path string) *answer {
	a, unknown := s.table.Load().find(path)
	if unknown != "" {
		s.log.unknownName(unknown)
	}
	return a
}
