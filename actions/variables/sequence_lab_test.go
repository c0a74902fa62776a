package variables

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

var sequenceSeed = flag.Uint64("sequence-seed", 1, "of TestANodeStartsWithTheValueThatWasWrittenLast")

// drawn are the settings of a sequence, with their defaults. The lab's own file has the list of provider options.
var drawn = map[string]string{"max_connections": "151", "net_read_timeout": "30", "gcs.fc_limit": "16"}

// lossyHost loses the connection of the next write, as its file says: before, in the middle, or after.
const lossyHost = `#!/bin/sh
shift
case "$*" in *galeratop-new*) when=$(cat "$0.lose" 2>/dev/null) && rm "$0.lose";; esac
case $when in
  before) exit 255;;
  middle) head -c 9 | "$@"; exit 255;;
  after) "$@"; exit 255;;
esac
exec "$@"
`

// shopFiles is what people have written on one node, by setting.
type shopFiles struct{ theirs, ours map[string]string }

type sequence struct {
	*testing.T
	*rand.Rand
	cluster *cluster.Cluster
	console *actiontest.Console
	lossy   string
	written map[string]*shopFiles // by the node's name
}

func newSequence(t *testing.T) *sequence {
	s := &sequence{T: t, Rand: rand.New(rand.NewPCG(*sequenceSeed, 0)), cluster: cluster.Start(t, 3)}
	s.lossy, s.written = filepath.Join(t.TempDir(), "host"), map[string]*shopFiles{}
	actiontest.Must(t, os.WriteFile(s.lossy, []byte(lossyHost), 0o700))
	for _, n := range s.cluster.Nodes() {
		actiontest.Must(t, os.Mkdir(includedDir(n), 0o755))
		appendTo(t, n.DefaultsFile, "\n!includedir "+includedDir(n)+"\n")
		s.written[n.Name] = &shopFiles{map[string]string{}, map[string]string{}}
	}
	return s
}

func TestANodeStartsWithTheValueThatWasWrittenLast(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	t.Parallel()
	s := newSequence(t)
	for range 3 {
		s.connect()
		for range 6 {
			s.step(slices.Sorted(maps.Keys(drawn))[s.IntN(len(drawn))], strconv.Itoa(200+s.IntN(800)))
		}
		s.restartAndCompare()
	}
}

func includedDir(n *cluster.Node) string {
	return filepath.Join(filepath.Dir(n.DefaultsFile), "conf.d")
}

func (s *sequence) connect() {
	s.console = actiontest.LabConsole(s.T, s.cluster, "ops", actions.Session{Cluster: "shop"})
	s.console.Options.Hosts = *actiontest.LabHosts(s.cluster)
	s.console.Options.Hosts.Transport = transport.Transport{Prefix: []string{s.lossy, "{host}"}}
}

func (s *sequence) step(name, value string) {
	nodes, order := s.cluster.Nodes(), Order{Name: name, Value: value}
	one := nodes[s.IntN(len(nodes))]
	switch s.IntN(6) {
	case 0, 1:
		s.shopWrites(one, name, value)
		return
	case 2:
		order.Value, order.Remove = "", true
	case 3:
		if !settings.IsOption(name) { // that one must be equal on all nodes
			nodes, order.Node = []*cluster.Node{one}, s.console.NodeID(one.Name)
		}
	}
	loss := []string{"", "", "", "before", "middle", "after"}[s.IntN(6)]
	isUndone := s.IntN(3) == 0
	s.Logf("%+v, with the loss %q, undone: %t", order, loss, isUndone)
	if loss != "" {
		actiontest.Must(s.T, os.WriteFile(s.lossy+".lose", []byte(loss), 0o600))
	}
	plan := s.plan(order)
	isDone := s.run(plan)
	_ = os.Remove(s.lossy + ".lose") // if there was nothing to write
	readSettings(s.console)
	if undo := actions.Undo(s.console.Latest(), plan.Session, plan); isUndone && undo != nil {
		s.mustRun(undo)
		return
	}
	if !isDone {
		s.mustRun(s.plan(order))
	}
	for _, n := range nodes {
		s.written[n.Name].note(order)
	}
}

func (f *shopFiles) note(o Order) {
	_, isTheirs := f.theirs[o.Name]
	switch {
	case o.Remove:
		delete(f.ours, o.Name)
	case isTheirs || settings.IsOption(o.Name):
		f.theirs[o.Name] = o.Value
	default:
		f.ours[o.Name] = o.Value
	}
}

func (s *sequence) plan(o Order) *actions.Plan {
	readSettings(s.console)
	o.Files = ReadFiles(s.Context(), s.console.Runner, o)
	return Plan(s.console.Latest(), actions.Session{Cluster: "shop"}, o)
}

func (s *sequence) run(p *actions.Plan) bool {
	if p.RefusalCode() == actions.CodeNothingToDo {
		return true
	}
	result := s.console.Runner.Start(s.Context(), p).Result()
	s.Logf("%s: %s", p.Title, result.Text)
	ended := time.Now()
	s.console.Until("the settings after the run", func(now *model.Snapshot) bool {
		isOld := func(n *model.Node) bool { return !settings.AreRead(n) || n.Sample.Slow.Settings.At.Before(ended) }
		return !slices.ContainsFunc(now.Nodes, isOld)
	})
	return result.Stage == actions.Done
}

func (s *sequence) mustRun(p *actions.Plan) {
	if !s.run(p) {
		s.FailNow()
	}
}

// shopWrites adds a line to a file of the shop, in a spelling of its own. A provider option gets a new list.
func (s *sequence) shopWrites(n *cluster.Node, name, value string) {
	s.Logf("the shop writes %s = %s on %s", name, value, n.Name)
	line := []string{name, strings.ToUpper(name), "loose-" + name, name[:len(name)-2]}[s.IntN(4)] + " = " + value
	if settings.IsOption(name) {
		main, err := os.ReadFile(n.DefaultsFile)
		actiontest.Must(s.T, err)
		_, list, _ := strings.Cut(string(main), settings.ProviderList)
		list, _, _ = strings.Cut(list, "\n")
		line = fmt.Sprintf(`%s%s; %s=%s"`, settings.ProviderList, strings.TrimSuffix(list, `"`), name, value)
	}
	file := filepath.Join(includedDir(n), "50-shop.cnf")
	old, _ := os.ReadFile(file) // at first there is none
	actiontest.Must(s.T, os.WriteFile(file, append(old, "[mysqld]\n"+line+" # by the shop\n"...), 0o644))
	s.written[n.Name].theirs[name] = value
}

func (s *sequence) restartAndCompare() {
	for _, n := range s.cluster.Nodes() {
		actiontest.Must(s.T, n.Stop(s.Context()))
		actiontest.Must(s.T, n.LaunchAsIs())
		actiontest.Must(s.T, n.WaitSynced(s.Context()))
	}
	s.connect()
	readSettings(s.console)
	for node, files := range s.written {
		for name, fallback := range drawn {
			a, _, _ := settings.AssignmentOf(s.console.Latest().Node(s.console.NodeID(node)), name)
			if want := cmp.Or(files.theirs[name], files.ours[name], fallback); a.Value != want {
				s.Fatalf("%s has started with %s = %s; want %s", node, name, a.Value, want)
			}
		}
	}
}

func TestAnEarlierReleasesFileIsMovedOnARealServer(t *testing.T) {
	tier.Gate(t, tier.On118)
	t.Parallel()
	s := newSequence(t)
	n := s.cluster.Node(1)
	s.shopWrites(n, "max_connections", "200")
	released, err := os.ReadFile("../../testdata/stored/" + settings.LateFile)
	actiontest.Must(t, err)
	late := filepath.Join(includedDir(n), settings.LateFile)
	actiontest.Must(t, os.WriteFile(late, released, 0o644))
	s.connect()
	s.mustRun(s.plan(Order{Node: s.console.NodeID(n.Name), Move: true}))
	if _, err := os.Stat(late); err == nil {
		t.Errorf("%s is still there", late)
	}
	s.written[n.Name].ours = map[string]string{"net_read_timeout": "45"}
	s.written[n.Name].theirs = map[string]string{"max_connections": "300", "gcs.fc_limit": "100"}
	s.restartAndCompare()
}
