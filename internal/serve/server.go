package serve

import (
	"context"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

const (
	// startLimit bounds the wait for a full picture. Until then checks wait, which is better than a wrong answer.
	startLimit = 4 * time.Second
	// rejudgeAfter is how long the answers stand without a new snapshot, before they take its age into account.
	rejudgeAfter = 1500 * time.Millisecond
	// fileWait bounds the wait for the stored election.
	fileWait = time.Second
)

// Options configures a Server.
type Options struct {
	Policy
	Ports       []Port
	DisableFile string                   // "" for none
	Memory      statefile.File[Election] // the zero value stores nothing
	Log         io.Writer
}

// Server answers on its ports.
type Server struct {
	Options
	judge    judge
	log      *logger
	crowd    crowd
	table    atomic.Pointer[table]
	disabled atomic.Pointer[[]string] // names
	elected  atomic.Pointer[Election]
	stored   chan Election
}

// New returns a server that is idle until Run.
func New(o Options) *Server {
	s := &Server{Options: o, judge: judge{Policy: o.Policy}, log: newLogger(), stored: make(chan Election, 1)}
	s.disabled.Store(new([]string))
	return s
}

// Run answers from the snapshots until they or the context end. It then closes the ports, without a last word: to a
// balancer, a restart is no news about the nodes.
func (s *Server) Run(ctx context.Context, snapshots <-chan *model.Snapshot) {
	ctx, cancel := context.WithCancel(ctx)
	var listeners, handlers sync.WaitGroup
	defer func() {
		cancel()
		Close(s.Ports)
		listeners.Wait()
		s.crowd.dropAll()
		handlers.Wait()
	}()
	go s.log.run(ctx, s.Log)
	go s.tendFiles(ctx)
	select {
	case s.judge.writer = <-s.stored:
	case <-time.After(fileWait):
	}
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
	var disabledIDs []string
	for _, name := range *s.disabled.Load() {
		id := known.find(name)
		if id == "" {
			s.log.unknownName(name)
		}
		disabledIDs = append(disabledIDs, id)
	}
	nodes, writer := s.judge.decide(snapshot, disabledIDs, now)
	next := tableOf(snapshot, known, nodes, writer, now)
	s.log.changes(nodes, s.table.Swap(next), next)
	s.elected.Store(new(s.judge.writer))
}

func (s *Server) find(path string) *answer {
	a, unknown := s.table.Load().find(path)
	if unknown != "" {
		s.log.unknownName(unknown)
	}
	return a
}
