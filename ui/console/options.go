package console

import (
	"context"
	"io"
	"iter"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/ui/table"
)

// Options configures the console.
type Options struct {
	Cluster    string        // shown until a snapshot names the cluster
	Section    string        // its name in config.toml, or ""
	Interval   time.Duration // the feed's initial interval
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
	// Audited reads the latest runs from the audit log, returning nil if nothing is new. Unset for a recording.
	Audited func() []actions.PastRun
	// Inspector examines single threads; nil without live servers, as in a recording.
	Inspector Inspector
	// TrueClient asks the balancers whose connection a server sees as coming from seenAs; nil without live balancers. It can
	// take a few seconds. The client is "" if none of them knows.
	TrueClient func(ctx context.Context, seenAs string) (client, via string, err error)
	// Files reads option files on hosts; nil without host access.
	Files Files
	// FollowLog finds a node's error log on its host; nil without host access.
	FollowLog func(context.Context, *model.Node) (*host.Follower, error)
	// Preflight predicts what starting a node would do; nil without host access.
	Preflight Preflight
	// Health lists the checks of the Health pane; empty without live servers.
	Health []*HealthCheck
	// Past yields snapshots recorded before the console started, each with only its new events. Optional.
	Past func(ctx context.Context) iter.Seq[*model.Snapshot]
	// PastMetrics is like Past, but its snapshots hold only what graphs need, and cannot be rewound to. Optional.
	PastMetrics func(ctx context.Context) iter.Seq[*model.Snapshot]
	// History has the last 90 days. Optional.
	History longterm.Source
	// Bundle writes the snapshots to a post-mortem archive and returns a message for the user. Optional.
	Bundle func(ctx context.Context, past iter.Seq[*model.Snapshot]) (string, error)
	// Prefs holds the saved table preferences for this cluster. SavePrefs, if set, saves them.
	Prefs     map[string]table.Prefs
	SavePrefs func(now func() map[string]table.Prefs) error
	// Commands are user-defined. HostOf maps an address to the value of their {host} placeholder.
	Commands []UserCommand
	HostOf   func(address string) string
	// Runner runs plans; nil without a live cluster.
	Runner     *actions.Runner
	FakeRunner PlanRunner // replaces Runner in tests
	// Recovery and Rolling guide recoveries and rolling restarts; nil without a live cluster.
	Recovery   steps.Guide
	Rolling    Roller
	ShortWaits bool // for tests: drain and settle for one second each
	// Counters reads all status variables; nil without live servers.
	Counters *db.CounterReader
	// Fleet names the clusters that can be switched to. SwitchTo gets one, or "" for their list, and the console then
	// ends. It is nil for a single cluster.
	Fleet    []string
	SwitchTo func(cluster string)
	// OnPrivacy is told when the user switches privacy mode. It may be nil.
	OnPrivacy func(on bool)
	// OnTheme stores the theme that the user has switched to. It may be nil.
	OnTheme func(name string) error
	// ConfirmDelay is how long a prompt is shown before it accepts an answer; 0: the default.
	ConfirmDelay time.Duration
	// Input and Output replace the terminal, for tests; nil is the terminal.
	Input  io.Reader
	Output io.Writer
}

// intervals are the steps of the keys + and -.
var intervals = []time.Duration{
	200 * time.Millisecond, 500 * time.Millisecond, time.Second, 2 * time.Second,
	5 * time.Second, 10 * time.Second, 30 * time.Second, time.Minute,
}

// NextInterval returns the next longer (by > 0) or shorter refresh interval.
func NextInterval(now time.Duration, by int) time.Duration {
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

// Acks stores which findings were acknowledged on this machine.
type Acks interface {
	Of(*model.Snapshot) []diagnosis.Ack
	Toggle(*model.Snapshot, *model.Finding) ([]diagnosis.Ack, error)
}

// Files reads the option files on the nodes' hosts; actions.Hosts implements it. It runs remote commands and can take a
// few seconds.
type Files interface {
	Files(ctx context.Context, nodes []*model.Node) []inventory.NodeOptions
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

// Roller guides rolling restarts; rolling.Assistant implements it. It reads files, so only Want may be called from
// Update.
type Roller interface {
	steps.Guide
	steps.Pauser
	Request(rolling.Order)
	Unfinished() (*actions.Procedure, error)
}
