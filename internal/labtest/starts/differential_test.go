package starts

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

var (
	startCases = flag.Int("starts", 6, "how many edited nodes TestPreflightAgreesWithTheServer starts")
	startOnly  = flag.String("edits", "", "a pattern: TestPreflightAgreesWithTheServer tries each edit of that name once, and nothing else")
)

const (
	joinersAtOnce = 25               // cases that share the waiting
	startLimit    = 40 * time.Second // a server that is neither ready nor gone by then waits
)

// fate is what a real start did.
type fate string

const (
	joinedByIST fate = "joined by IST"
	joinedBySST fate = "joined by SST"
	ownCluster  fate = "bootstrapped"
	standalone  fate = "runs without Galera"
	exited      fate = "exited"
	hangs       fate = "waits"
)

// agreement is how a verdict compares with an outcome.
type agreement string

const (
	agrees       agreement = "agree"
	undecided    agreement = "unknown"
	wrongStart   agreement = `wrong "start it"`
	wrongRefusal agreement = "wrong refusal"
	wrongDetail  agreement = "wrong in detail"
)

// editedStart is one case: files, what preflight said of them, and what the server did.
type editedStart struct {
	edits   []edit
	files   *nodeFiles
	verdict preflight.Verdict
	allowed actions.Check  // what the plan of a start says
	state   *host.Grastate // as galeratop reads it; nil if there is no file
	outcome fate
	log     string
}

// A good option file and grastate.dat are edited as people and templates do; preflight predicts, and the server is
// started on the same files. GALERATOP_SEED chooses the cases.
func TestPreflightAgreesWithTheServer(t *testing.T) {
	tier.Gate(t, tier.On118)
	t.Parallel()
	c := cluster.Start(t, 1, cluster.WithProvider("gcache.size=2M"))
	seed, _ := strconv.ParseUint(os.Getenv("GALERATOP_SEED"), 10, 64)
	starts := drawStarts(seed, *startCases, *startOnly)
	bench := newBench(t, c, min(len(starts), joinersAtOnce))
	counts, repeated := map[agreement]int{}, 0
	for batch := range slices.Chunk(starts, joinersAtOnce) {
		bench.run(t, batch)
		for _, s := range batch {
			if got, _ := s.compare(); got != agrees && got != undecided {
				// An earlier joiner may have been in its way. What the server does alone is the truth.
				repeated++
				t.Logf("once more, alone: %s: the server %s; %s: %s", s.name(), s.outcome, s.verdict.Kind, s.verdict.Text)
				bench.run(t, []*editedStart{s})
			}
			if !s.planAgrees() {
				t.Errorf("%s: preflight says %s: %s; the plan of a start: %+v",
					s.name(), s.verdict.Kind, s.verdict.Text, s.allowed)
			}
			got, why := s.compare()
			counts[got]++
			report := fmt.Sprintf("%s: %s: the server %s; %s: %s", got, s.name(), s.outcome, s.verdict.Kind, s.verdict.Text)
			if got == agrees || got == undecided {
				t.Log(report)
				continue
			}
			t.Errorf("%s\n%s\n%s", report, why, strings.Join(errorLine.FindAllString(s.log, 4), "\n"))
		}
	}
	t.Logf("seed %d: %v; %d were repeated alone", seed, counts, repeated)
	if all := counts[agrees] + counts[undecided]; counts[undecided] > 2+all/5 {
		t.Errorf("%d of %d verdicts are unknown", counts[undecided], all)
	}
}

var (
	errorLine  = regexp.MustCompile(`\[ERROR\].*`)
	savedState = regexp.MustCompile(`Found saved state: (\S+), safe_to_bootstrap: (\d)`)
)

func (s *editedStart) name() string {
	names := make([]string, len(s.edits))
	for i, e := range s.edits {
		names[i] = e.name
	}
	return strings.Join(names, " + ")
}

func (s *editedStart) compare() (_ agreement, why string) {
	if m := savedState.FindStringSubmatch(s.log); m != nil && s.state != nil {
		if m[1] != s.state.String() || (m[2] == "1") != s.state.SafeToBootstrap {
			return wrongDetail, fmt.Sprintf("grastate.dat was read as %+v; Galera: %s", *s.state, m[0])
		}
	}
	return s.compareVerdict()
}

// planAgrees reports whether Start refuses whatever preflight refuses, and nothing else but a loss of writes.
func (s *editedStart) planAgrees() bool {
	switch v := s.verdict; {
	case v.Code >= preflight.CodeDown:
		return s.allowed.Verdict != actions.Met && s.allowed.Waivers == nil
	case v.Kind == preflight.Unknown:
		return s.allowed.Verdict != actions.Met || s.lostAServer()
	}
	return s.allowed.Verdict != actions.Failed || s.allowed.Code == preflight.ReasonDiverged
}

func (s *editedStart) compareVerdict() (_ agreement, why string) {
	joined := slices.Contains([]fate{joinedByIST, joinedBySST}, s.outcome)
	down := slices.Contains([]fate{exited, hangs}, s.outcome)
	exact := map[preflight.Kind]fate{
		preflight.JoinIST: joinedByIST, preflight.JoinSST: joinedBySST, preflight.SecondCluster: ownCluster, preflight.WithoutGalera: standalone,
		preflight.Waits: hangs, preflight.Fails: exited, preflight.Refused: exited,
	}
	switch v := s.verdict; {
	case v.Kind == preflight.Unknown, v.Kind == preflight.Join && joined:
		return undecided, ""
	case v.Code == preflight.CodeHarm && down && len(s.edits) > 1:
		return agrees, "" // danger is reported even if another fault ends this start
	case v.Code < preflight.CodeDown && !joined:
		return wrongStart, ""
	case v.Code >= preflight.CodeDown && joined:
		return wrongRefusal, ""
	case v.Code == preflight.CodeDown && down && len(s.edits) > 1:
		return agrees, "" // one fault can keep a server waiting before it gets to the one on which it would exit
	case v.Kind == preflight.Fails && s.outcome == hangs && strings.Contains(s.log, "[ERROR] Aborting"):
		return agrees, "" // it has given up, and hangs on its way out
	case exact[v.Kind] != s.outcome:
		return wrongDetail, "the kind of verdict"
	case down && len(s.edits) == 1 && !s.names(s.edits[0].blames):
		return wrongDetail, "it does not name " + s.edits[0].blames
	}
	return agrees, ""
}

func (s *editedStart) names(option string) bool {
	said := s.verdict.Text + " " + strings.Join(s.verdict.Do, " ")
	return strings.Contains(strings.ReplaceAll(said, "-", "_"), strings.ReplaceAll(option, "-", "_"))
}

// bench is a donor, the hosts of the joiners, and the data directories that every case starts from.
type bench struct {
	donor                 *cluster.Node
	joiners               []*cluster.Node
	donorData, joinerData string
	target                *config.Target

	// door lets one server at a time into the group: joiners that come and die at once upset it, and can crash the donor.
	door sync.Mutex
}

func newBench(t *testing.T, c *cluster.Cluster, joiners int) *bench {
	t.Helper()
	b := &bench{donor: c.Node(1), donorData: filepath.Join(c.Dir, "donor")}
	b.target = labtest.Target(t, cli.New(cli.Setup{}), c, "")
	member, err := c.Add(t.Context())
	must(t, err)
	// A joiner gets an IST only if the donor's gcache begins well before its position.
	must(t, b.donor.Exec(t.Context(), "CREATE DATABASE d", "CREATE TABLE d.t (i INT AUTO_INCREMENT PRIMARY KEY)"))
	must(t, b.donor.Exec(t.Context(), slices.Repeat([]string{"INSERT INTO d.t VALUES ()"}, 50)...))
	must(t, c.CatchUp(t.Context()))
	must(t, member.Stop(t.Context()))
	must(t, b.donor.Stop(t.Context()))
	must(t, replaceDir(t.Context(), b.donorData, b.donor.DataDir))
	b.joinerData = member.DataDir
	b.donor.SetOption("wsrep_cluster_address", c.GroupAddress()) // without the joiners
	for range joiners {
		n, err := c.AddStopped(t.Context())
		must(t, err)
		b.joiners = append(b.joiners, n)
	}
	return b
}

func replaceDir(ctx context.Context, dir, from string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, "cp", "-a", from, dir).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// renew starts the group again with the donor alone, which is faster than waiting until it gives up on a dead member.
func (b *bench) renew(ctx context.Context) error {
	b.donor.Crash()
	if err := replaceDir(ctx, b.donor.DataDir, b.donorData); err != nil {
		return err
	}
	return b.donor.Bootstrap(ctx)
}

// run predicts all starts while the group is quiet, and then makes them.
func (b *bench) run(t *testing.T, starts []*editedStart) {
	t.Helper()
	must(t, b.renew(t.Context()))
	for _, phase := range []func(context.Context, *editedStart, *cluster.Node) error{b.prepare, b.predict, b.startDoomed, b.startHopeful} {
		var all sync.WaitGroup
		failures := make([]error, len(starts))
		for i, s := range starts {
			all.Go(func() { failures[i] = phase(t.Context(), s, b.joiners[i]) })
		}
		all.Wait()
		must(t, cmp.Or(failures...))
	}
	for _, n := range b.joiners {
		n.Crash()
	}
}

// startHopeful starts a server that is expected to join. The next may come as soon as it is in the group. If the verdict
// was wrong it may upset the others, and they are all repeated.
func (b *bench) startHopeful(ctx context.Context, s *editedStart, n *cluster.Node) error {
	if s.verdict.Code >= preflight.CodeUnknown {
		return nil
	}
	b.door.Lock()
	err := n.LaunchAsIs()
	for end := time.Now().Add(3 * time.Second); n.Running() && time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if strings.Contains(n.Log(), "Quorum results") {
			break
		}
	}
	b.door.Unlock()
	s.outcome, s.log = b.watch(ctx, n, startLimit), n.Log()
	return err
}

// startDoomed starts any other server, with the group to itself. One that does not reach the donor waits outside the door.
func (b *bench) startDoomed(ctx context.Context, s *editedStart, n *cluster.Node) error {
	if s.verdict.Code < preflight.CodeUnknown {
		return nil
	}
	b.door.Lock()
	leave := sync.OnceFunc(b.door.Unlock)
	defer leave()
	if err := n.LaunchAsIs(); err != nil {
		return err
	}
	met := func() bool { return strings.Contains(n.Log(), "connection established") }
	s.outcome = hangs
	for end := time.Now().Add(startLimit); s.outcome == hangs && time.Now().Before(end); {
		calling := strings.Contains(n.Log(), "gcomm: connecting to group")
		if s.outcome = b.watch(ctx, n, time.Second); s.outcome == hangs && calling && !met() {
			leave()
			s.outcome, s.log = b.watch(ctx, n, startLimit), n.Log()
			return nil
		}
	}
	s.log = n.Log()
	if !met() {
		return nil
	}
	n.Crash()
	return b.renew(ctx)
}

func (b *bench) prepare(ctx context.Context, s *editedStart, n *cluster.Node) error {
	err := replaceDir(ctx, n.DataDir, b.joinerData)
	if err != nil {
		return err
	}
	if s.files, err = goodFiles(n, b.donor); err != nil {
		return err
	}
	for _, e := range s.edits {
		e.apply(s.files)
	}
	if err := s.files.write(); err != nil {
		return err
	}
	s.state = nil
	if text, err := os.ReadFile(n.DataDir + "/grastate.dat"); err == nil {
		state, _ := host.ParseGrastate(string(text)) // even with an error, it is what Galera reads
		s.state = &state
	}
	return nil
}

func (b *bench) predict(ctx context.Context, s *editedStart, n *cluster.Node) error {
	args := []string{"preflight", "--defaults-file", n.DefaultsFile, "--format", "json", "-u", "mon", "--password=mon", b.donor.Address}
	for tries := 1; ; tries++ {
		var out, errs bytes.Buffer
		cli.New(cli.Setup{In: strings.NewReader(""), Out: &out, Err: &errs}).Run(ctx, args)
		s.verdict = preflight.Verdict{}
		if err := json.Unmarshal(out.Bytes(), &s.verdict); err != nil {
			return fmt.Errorf("%s: %w: %s%s", s.name(), err, out.String(), errs.String())
		}
		if !s.lostAServer() || tries == 3 {
			return b.planStart(ctx, s, n)
		}
	}
}

// lostAServer reports whether the short-lived server of another case vanished before preflight had identified it.
func (s *editedStart) lostAServer() bool {
	return strings.Contains(strings.Join(s.verdict.Unchecked, " "), "is a server, ")
}

// planStart asks what Start says of the same files.
func (b *bench) planStart(ctx context.Context, s *editedStart, n *cluster.Node) error {
	target := *b.target
	target.Expected = []string{b.donor.Address, n.Address}
	snapshot, why := cli.PollMembers(ctx, &target, target.Expected)
	if snapshot == nil {
		return errors.New(why)
	}
	node := snapshot.Nodes[slices.IndexFunc(snapshot.Nodes, func(o *model.Node) bool { return o.Address == n.Address })]
	hosts := &inventory.Hosts{
		Transport: transport.Transport{Prefix: []string{}}, DefaultsFile: func(string) string { return n.DefaultsFile },
	}
	reading := hosts.Inspect(ctx, node, time.Now)
	s.allowed = service.MayStart(snapshot, actions.HostOrder{
		ID: service.Start, Node: node.ID, Hosts: hosts, Readings: []*inventory.Reading{reading},
	})
	return nil
}

// watch waits until the server is ready or gone.
func (b *bench) watch(ctx context.Context, n *cluster.Node, limit time.Duration) fate {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for ctx.Err() == nil {
		if !n.Running() {
			return exited
		}
		status, err := n.Status(ctx, "wsrep_ready", "wsrep_provider_name", "wsrep_incoming_addresses")
		switch {
		case err != nil, !strings.Contains(n.Log(), "ready for connections"):
		case status["wsrep_provider_name"] == "" || status["wsrep_provider_name"] == "none":
			return standalone
		case status["wsrep_ready"] != "ON":
		case !strings.Contains(status["wsrep_incoming_addresses"], b.donor.Address):
			return ownCluster
		case n.Transfer() == "SST":
			return joinedBySST
		default:
			return joinedByIST
		}
		time.Sleep(100 * time.Millisecond)
	}
	return hangs
}
