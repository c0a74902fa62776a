package console

import (
	"context"
	"io"
	"iter"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/preflight"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/metrics"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/table"
)

// Options configures the console.
type Options struct {
	Cluster    string        // shown until a snapshot names the cluster
	Interval   time.Duration // between snapshots, as the feed was started
	Theme      string        // a built-in name, a path, or "auto": by the terminal's background
	NoColor    bool
	ASCII      bool
	Bell       bool // ring and notify when the verdict gets worse
	ReadOnly   bool
	Production bool
	Privacy    bool   // literals in statements are hidden from the start
	Demo       string // the scenario that is played, shown in the header
	Notice     string // one line shown at the start until a key is pressed
	// Acks stores which findings were acknowledged; nil for a recording.
	Acks Acks
	// Audited are the latest runs in the audit log, nil while it has nothing new. It reads a file. None for a recording.
	Audited func() []actions.PastRun
	// Inspector examines single threads; nil where there is no server to
	// ask, as in a recording.
	Inspector Inspector
	// Files reads option files on hosts; nil where no command can be run there.
	Files Files
	// Preflight says what starting a node would do; nil where no command can be run
	// on its host.
	Preflight Preflight
	// Health are the checks of the Health pane; none where there is no server to ask.
	Health []*HealthCheck
	// Past are snapshots from before the console was started, each with the events that are new in it; nil: none.
	Past func(ctx context.Context) iter.Seq[*model.Snapshot]
	// History reads what the nodes were like in the day before a time; nil: nobody knows.
	History func(ctx context.Context, nodes []*model.Node, until time.Time) (*metrics.Day, error)
	// Bundle writes the remembered past into an archive for the post-mortem, and returns what to say about it; nil: it cannot.
	Bundle func(ctx context.Context, past iter.Seq[*model.Snapshot]) (string, error)
	// Looks are what was chosen for the lists of this cluster; KeepLooks remembers what is chosen now; nil: nothing does.
	Looks     map[string]table.Look
	KeepLooks func(now func() map[string]table.Look) error
	// Commands are the user's own; HostOf is the host name of an address in them.
	Commands []OwnCommand
	HostOf   func(address string) string
	// Runner runs what changes the cluster; nil where there is none to change.
	Runner     *actions.Runner
	FakeRunner PlanRunner // in its place, for tests
	// Recovery guides out of incidents, Rolling restarts servers one after the other; nil where there
	// is no cluster to change.
	Recovery steps.Guide
	Rolling  Roller
	Hasty    bool // for tests: clients and joiners get a second each
	// readable is how long a question is shown before a key can answer it; 0: the default.
	Readable time.Duration
	// Input and Output replace the terminal, for tests; nil is the terminal.
	Input  io.Reader
	Output io.Writer
}

// intervals are the steps of the keys + and -.
var intervals = []time.Duration{
	200 * time.Millisecond, 500 * time.Millisecond, time.Second, 2 * time.Second,
	5 * time.Second, 10 * time.Second, 30 * time.Second, time.Minute,
}

// Step is the next interval above (by > 0) or below the present one.
func Step(now time.Duration, by int) time.Duration {
	if by > 0 {
		for _, d := range intervals {
			if d > now {
				return d
			}
		}
		return intervals[len(intervals)-1]
	}
	for _, d := range slices.Backward(intervals) {
		if d < now {
			return d
		}
	}
	return intervals[0]
}

// Acks keep which findings were acknowledged on this machine.
type Acks interface {
	Of(*model.Snapshot) []diagnosis.Ack
	Toggle(*model.Snapshot, *model.Finding) ([]diagnosis.Ack, error)
}

// Files reads the option files on the hosts of nodes; actions.Hosts implements it.
// It runs commands there and takes up to some seconds.
type Files interface {
	Files(ctx context.Context, nodes []*model.Node) []actions.Written
}

// Preflight says what starting or restarting a node would do. It queries the
// node's host, changes nothing, and takes a few seconds.
type Preflight func(ctx context.Context, s *model.Snapshot, n *model.Node) *preflight.Verdict

// Inspector examines single threads; the collector implements it. Both
// methods query the server and can take a few seconds, so call them outside of
// Update. Errors are one line.
type Inspector interface {
	Inspect(ctx context.Context, address string, server *model.Server, p model.Process) (*model.Inspection, error)
	// Explain never runs the statement. The query of p must be complete.
	Explain(ctx context.Context, address string, server *model.Server, p model.Process, json bool) (*model.Explanation, error)
}

// Roller leads through rolling restarts; rolling.Assistant is one. It reads files: it is called outside of
// Update, but for Want.
type Roller interface {
	steps.Guide
	steps.Pauser
	Want(rolling.Order)
	Unfinished() (*actions.Procedure, error)
}
