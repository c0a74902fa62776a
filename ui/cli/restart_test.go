package cli

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/pager"
	"github.com/galeratop/galeratop/ui/serve"
)

// pipePort is a listener without a socket.
type pipePort chan net.Conn

func (p pipePort) Close() error   { close(p); return nil }
func (p pipePort) Addr() net.Addr { return &net.TCPAddr{} }

func (p pipePort) Accept() (net.Conn, error) {
	if conn, open := <-p; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

// ask returns "up" or "down", as for HAProxy's agent.
func (p pipePort) ask(path string) string {
	ours, theirs := net.Pipe()
	defer func() { _ = ours.Close() }() // a pipe
	p <- theirs
	_, _ = fmt.Fprintln(ours, path) // an error shows in the answer
	line, _ := bufio.NewReader(ours).ReadString('\n')
	word, _, _ := strings.Cut(line, " ")
	return word
}

// monitor is serve and the watcher in one process, on a state directory.
type monitor struct {
	*session
	port    pipePort
	pages   statefile.File[pager.Stored]
	end     func()
	started time.Time

	mutex  sync.Mutex
	latest *model.Snapshot
}

func startMonitor(t *testing.T, sim *demo.Cluster, hosts inventory.Hosts, dir string) *monitor {
	state := openState(config.Env{Home: dir, Get: func(string) string { return "" }})
	sessions := sessionBuilder{state: func() stateDir { return state }}
	target := &config.Target{Seeds: sim.Addresses()[:1], Refresh: time.Second, OnFinding: []string{"page"}}
	o := sessions.collectorOptions(target, hosts)
	o.Driver, o.Resolve, o.Identify = sim.Driver, demo.NoSuchHost, nil
	if sim.InPods() {
		o.Pods = sim.Pods
	}
	s := &monitor{session: sessions.newSession(target, hosts, o, readsAll), port: make(pipePort), started: time.Now()}
	s.Demand(model.SubjectLiveVariables)
	s.pages.Path = pagesFile(state, config.Flags{}, target)
	settings := func() pager.Settings { return pager.Settings{Policy: pager.Default} }
	hook := pager.StartHook(t.Context(), io.Discard, settings, "", s.pages.Path)

	ctx, cancel := context.WithCancel(t.Context())
	options := serve.Options{Ports: []serve.Port{{Listener: s.port}}, Log: io.Discard, ReadOnly: true}
	options.MaxLag = 5 * time.Second
	keepState(&options, state, target)
	toServe := make(chan *model.Snapshot, 100)
	var running sync.WaitGroup
	running.Go(func() { s.Run(ctx) })
	running.Go(func() { serve.New(options).Run(ctx, toServe) })
	running.Go(func() {
		var first discovery
		for snapshot := range s.Snapshots() {
			if first.isOver(snapshot) {
				hook.Compare(snapshot, "shop")
			}
			toServe <- snapshot
			s.mutex.Lock()
			s.latest = snapshot
			s.mutex.Unlock()
		}
	})
	s.end = func() {
		cancel()
		running.Wait()
		hook.Stop()
	}
	return s
}

func (s *monitor) snapshot() *model.Snapshot {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.latest
}

// answers returns the verdict, the health answers and the open pages.
func (s *monitor) answers(t *testing.T, sim *demo.Cluster) map[string]string {
	verdict := verdictOf(s.snapshot(), s.target)
	all := map[string]string{"verdict": statusNames[verdict.code], "/health": s.port.ask("/health")}
	if verdict.code != exitOK {
		all["verdict"] += " " + verdict.about.Rule + " " + verdict.about.About
	}
	for _, address := range sim.Addresses() {
		for _, path := range []string{"/node/" + address, "/writer/" + address} {
			all[path] = s.port.ask(path)
		}
	}
	stored, err := s.pages.Read()
	must(t, err)
	var pages []string
	for _, p := range stored.Firing {
		pages = append(pages, fmt.Sprint(p.Key, " ", p.Finding.Level))
	}
	slices.Sort(pages)
	all["pages"] = strings.Join(pages, ", ")
	return all
}

func TestARestartChangesNoAnswer(t *testing.T) {
	t.Parallel()
	for i, scenario := range testkit.ShortSample(demo.Scenarios()) {
		t.Run(scenario.Name, func(t *testing.T) {
			t.Parallel()
			dirs := [2]string{t.TempDir(), t.TempDir()}
			synctest.Test(t, func(t *testing.T) {
				seed := uint64(i) + *restartSeed
				sim := simulate(t, demo.Options{Scenario: scenario.Name, Seed: seed, Threads: 10})
				var hosts inventory.Hosts
				if seed%3 == 0 {
					hosts = demoHosts(sim)
				}
				compareWithRestarts(t, sim, hosts, dirs, rand.New(rand.NewPCG(seed, 172)))
			})
		})
	}
}

var restartSeed = flag.Uint64("restart-seed", 0, "for other moments of TestARestartChangesNoAnswer")

// slack returns for how many seconds an answer may differ. A new process finds a fault some samples later, and does
// not go on telling of one that is over.
func slack(question string) int {
	if strings.HasPrefix(question, "/") {
		return 3
	}
	return 12
}

func compareWithRestarts(t *testing.T, sim *demo.Cluster, hosts inventory.Hosts, dirs [2]string, r *rand.Rand) {
	const seconds, firstSamples = 100, 5 * time.Second
	time.Sleep(time.Second/2 + time.Millisecond) // no sample races with a step of the scenario
	steady, restarted := startMonitor(t, sim, hosts, dirs[0]), startMonitor(t, sim, hosts, dirs[1])
	defer steady.end()
	defer func() { restarted.end() }()
	next, differs := 10+r.IntN(30), map[string]int{}
	for second := range seconds {
		time.Sleep(time.Second)
		// The stall after a crash is over before a new process has its first samples, and leaves no trace.
		stalls := slices.ContainsFunc(steady.snapshot().Nodes, judge.IsUnreadMember)
		if second >= next && (!stalls || second > next+10) {
			restarted.end()
			restarted, next = startMonitor(t, sim, hosts, dirs[1]), second+15+r.IntN(30)
		}
		if time.Since(restarted.started) < firstSamples {
			continue
		}
		got := restarted.answers(t, sim)
		for question, want := range steady.answers(t, sim) {
			differs[question]++
			if got[question] == want {
				differs[question] = 0
			}
			if differs[question] == slack(question)+1 {
				t.Errorf("at %d s, %v after a restart, %s is %q; want %q",
					second, time.Since(restarted.started), question, got[question], want)
			}
		}
	}
}
