package managers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/containers"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

// containerLab is a cluster in real containers, with a table and a config.toml.
type containerLab struct {
	*containers.Cluster
	t      *testing.T
	config string
}

func (l *containerLab) byRuntime() string {
	return "runtime = '" + l.Runtime + "'\ncontainers = ['db1', 'db2', 'db3']\n"
}

func startContainers(t *testing.T, options ...string) *containerLab {
	t.Helper()
	return inContainers(t, containers.Start(t, options...))
}

func inContainers(t *testing.T, c *containers.Cluster) *containerLab {
	t.Helper()
	l := &containerLab{Cluster: c, t: t}
	t.Setenv("PATH", filepath.Dir(l.Podman)+":"+os.Getenv("PATH"))
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	l.configure(l.byRuntime())
	l.exec(0, "CREATE DATABASE acks", "CREATE TABLE acks.writes (client INT, number INT, PRIMARY KEY (client, number))")
	l.rows() // a crash during DDL would invalidate a position
	return l
}

func (l *containerLab) configure(text string) {
	l.config = program.File(l.t, "config.toml", "[clusters.shop]\nuser = 'lab'\npassword = 'lab'\n"+text)
}

// byExec is the configuration that spells out what runtime stands for.
func (l *containerLab) byExec() string {
	return fmt.Sprintf(`seeds = [%[1]q, %[2]q, %[3]q]
host_names = { %[1]q = "db1", %[2]q = "db2", %[3]q = "db3" }
host_command = ["docker", "exec", "{host}", "timeout", "-k", "5", "{limit}"]
[clusters.shop.service]
status  = "docker inspect -f '{{.State.Status}}' {host}"
start   = "docker start {host}"
stop    = "docker stop -t 600 {host}"
kill    = "docker kill {host}"
restart = "docker restart -t 600 {host}"
`, l.Nodes[0].IP, l.Nodes[1].IP, l.Nodes[2].IP)
}

func (l *containerLab) exec(node int, statements ...string) {
	l.t.Helper()
	for _, statement := range statements {
		_, err := l.Nodes[node].DB.ExecContext(l.t.Context(), statement)
		must(l.t, err)
	}
}

// rows returns the table, and fails unless all nodes have the same.
func (l *containerLab) rows() []string {
	l.t.Helper()
	all := make([]string, len(l.Nodes))
	for i, n := range l.Nodes {
		const query = "SET STATEMENT wsrep_sync_wait = 1 FOR " +
			"SELECT COALESCE(GROUP_CONCAT(client, '/', number ORDER BY client, number), '') FROM acks.writes"
		must(l.t, n.DB.QueryRowContext(l.t.Context(), query).Scan(&all[i]))
		if all[i] != all[0] {
			l.t.Fatalf("the rows of %s differ from those of db1: %.200s and %.200s", n.Name, all[i], all[0])
		}
	}
	return strings.Split(all[0], ",")
}

// load writes to every node until the result is called, which returns the rows that were acknowledged.
func (l *containerLab) load() func() []string {
	ctx, cancel := context.WithCancel(l.t.Context())
	acknowledged := make([][]string, len(l.Nodes))
	var clients sync.WaitGroup
	for client, n := range l.Nodes {
		clients.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				if _, err := n.DB.ExecContext(ctx, fmt.Sprintf("INSERT INTO acks.writes VALUES (%d, %d)", client, i)); err == nil {
					acknowledged[client] = append(acknowledged[client], fmt.Sprint(client, "/", i))
				}
				time.Sleep(50 * time.Millisecond)
			}
		})
	}
	return func() []string {
		cancel()
		clients.Wait()
		return slices.Concat(acknowledged...)
	}
}

func (l *containerLab) hasAll(acknowledged []string) {
	l.t.Helper()
	l.AwaitWhole()
	rows := l.rows()
	lost := slices.DeleteFunc(slices.Clone(acknowledged), func(row string) bool { return slices.Contains(rows, row) })
	if len(lost) > 0 || len(acknowledged) == 0 {
		l.t.Errorf("of %d acknowledged writes, these are lost: %q", len(acknowledged), lost)
	}
	l.t.Logf("%d acknowledged writes", len(acknowledged))
}

func (l *containerLab) target(a *cli.App) *config.Target {
	l.t.Helper()
	target, err := a.Target(l.t.Context(), config.Flags{ConfigFile: l.config, Args: []string{"shop"}, NoDefaults: true})
	must(l.t, err)
	return target
}

// lead runs a procedure with p at the terminal.
func (l *containerLab) lead(
	p *labtest.Person, procedure func(context.Context, *cli.App, *config.Target, *actions.Audit) error,
) {
	l.t.Helper()
	in, types := io.Pipe()
	p.T, p.Answers = l.t, make(chan string, 100)
	go func() {
		for line := range p.Answers {
			_, _ = fmt.Fprintln(types, line)
		}
	}()
	ctx, cancel := context.WithTimeout(l.t.Context(), 5*time.Minute)
	defer cancel()
	a := cli.New(cli.Setup{In: in, Out: p, Err: io.Discard})
	err := procedure(ctx, a, l.target(a), &actions.Audit{Path: filepath.Join(l.t.TempDir(), "audit.jsonl")})
	_ = in.Close()
	close(p.Answers)
	if err != nil {
		l.t.Fatalf("%v\n%s", err, p.Text())
	}
	l.t.Log(p.Text())
}

func (l *containerLab) recover(p *labtest.Person) {
	l.t.Helper()
	l.lead(p, func(ctx context.Context, a *cli.App, t *config.Target, audit *actions.Audit) error {
		return a.Recover(ctx, t, cli.HostsOf(t), cli.RecoverOptions{}, audit)
	})
}

func (l *containerLab) inspect(name string) *inventory.Reading {
	hosts := cli.HostsOf(l.target(cli.New(cli.Setup{})))
	return hosts.Inspect(l.t.Context(), &model.Node{Address: name + ":3306"}, time.Now)
}

func (l *containerLab) verdict(text string) preflight.Verdict {
	l.t.Helper()
	var v preflight.Verdict
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		l.t.Fatalf("%v: %s", err, text)
	}
	return v
}

func (l *containerLab) preflight(name string) preflight.Verdict {
	l.t.Helper()
	got := labtest.Command(l.t, "preflight", "--config", l.config, "--format", "json", "--container", name, "shop")
	return l.verdict(got.Out + got.Err)
}

func (l *containerLab) gotSST(name string) bool {
	return strings.Contains(l.Run("logs", name), "rsync SST completed on joiner")
}

func TestInPodmanNodesAreCheckedAndAStoppedOneIsBroughtBack(t *testing.T) {
	tier.Nightly(t, tier.Heavy, tier.InDocker)
	l := startContainers(t)
	if got := labtest.Command(t, "check", "--config", l.config, "shop"); got.Code != 0 {
		t.Errorf("%+v", got)
	}
	l.Run("kill", "db2")
	t.Setenv("XDG_STATE_HOME", t.TempDir()) // a cold start, while the group still lists it
	got := labtest.Command(t, "check", "--format=json", "--config", l.config, "shop")
	if s, err := model.ReadSnapshot([]byte(got.Out)); err != nil || len(s.Nodes) != 3 {
		t.Errorf("%v: %+v", err, got)
	}
	l.Await(l.Nodes[0], "wsrep_cluster_size", "2")
	l.exec(0, "INSERT INTO acks.writes VALUES (0, 0)")
	l.recover(&labtest.Person{Again: 3})
	l.hasAll([]string{"0/0"})
	if l.gotSST("db2") {
		t.Error("db2 rejoined by SST")
	}
}

func TestInPodmanNodesAreRestartedInTurnUnderLoad(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	l := startContainers(t, "--restart=always")
	// From now on, db3 gets another address at each start.
	l.Run("stop", "-t", "120", "db3")
	l.Nodes[2].IP = ""
	l.Create(l.Nodes[2], nil)
	l.Run("start", "db3")
	l.Follow(l.Nodes[2])
	l.AwaitWhole()
	before, stop := l.Nodes[2].IP, l.load()
	p := &labtest.Person{Words: []string{"shop"}, Again: 3}
	l.lead(p, func(ctx context.Context, a *cli.App, t *config.Target, audit *actions.Audit) error {
		return a.Roll(ctx, t, cli.HostsOf(t), cli.RollingOptions{Drain: time.Second, Settle: time.Second}, audit)
	})
	acknowledged := stop()
	l.Follow(l.Nodes[2])
	l.hasAll(acknowledged)
	for _, n := range l.Nodes {
		if starts := strings.Count(l.Run("logs", n.Name), "WSREP: Loading provider"); starts != 2 || l.gotSST(n.Name) {
			t.Errorf("%s was started %d times; SST: %v", n.Name, starts, l.gotSST(n.Name))
		}
	}
	if os.Getenv(containers.RuntimeVariable) != "docker" && l.Nodes[2].IP == before { // Docker takes the lowest free one
		t.Errorf("db3 has kept its address")
	}
}

func TestInPodmanNodesAreRecoveredFromAFullCrash(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	l := startContainers(t)
	l.configure(l.byExec())
	stop := l.load()
	time.Sleep(time.Second)
	l.Run("kill", "db1")
	l.Await(l.Nodes[1], "wsrep_cluster_size", "2")
	time.Sleep(time.Second) // db1 falls behind
	l.Run("kill", "db2", "db3")
	acknowledged := stop()
	history := l.inspect(l.Nodes[0].IP).Position().UUID
	p := &labtest.Person{Again: 3}
	l.recover(p)
	l.hasAll(acknowledged)
	l.Await(l.Nodes[0], "wsrep_cluster_state_uuid", history)
	if len(p.Declared) > 0 || slices.ContainsFunc(l.Nodes, func(n *containers.Node) bool { return l.gotSST(n.Name) }) {
		t.Errorf("declared %q, or a node rejoined by SST", p.Declared)
	}
	// Whichever was bootstrapped, its next start joins.
	for _, name := range []string{"db2", "db3"} {
		l.Run("restart", "-t", "60", name)
		l.AwaitWhole()
	}
}

func TestInPodmanACrashLoopIsEndedAtTheFirstTry(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	l := startContainers(t)
	l.configure(l.byExec())
	l.Run("kill", "db1", "db2", "db3")
	l.Create(l.Nodes[0], []string{"--restart=always"}, "--wsrep-new-cluster") // Galera refuses that after a crash
	l.Run("start", "db1")
	time.Sleep(5 * time.Second)
	p := &labtest.Person{Words: []string{"sst"}} // the old log of db1 went with its container
	l.recover(p)
	l.AwaitWhole()
	if text := p.Text(); strings.Count(text, "Kill the server") != 1 {
		t.Errorf("want one kill:\n%s", text)
	}
}

func TestInPodmanNodesAreRecoveredFromASplitBrain(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	l := startContainers(t)
	// Both links at once, until db3 is started again. A cut in the middle of a view change leaves nobody Primary.
	pid := l.Run("inspect", "--format={{.State.Pid}}", "db3")
	cut := exec.CommandContext(t.Context(), "nsenter", "-n", "-t", pid, "ip", "-batch", "-")
	cut.Stdin = strings.NewReader("route add blackhole " + l.Nodes[0].IP + "\nroute add blackhole " + l.Nodes[1].IP + "\n")
	must(t, cut.Run())
	l.Await(l.Nodes[0], "wsrep_cluster_size", "2")
	l.Await(l.Nodes[2], "wsrep_cluster_status", "non-Primary")
	l.exec(2, "SET GLOBAL wsrep_provider_pc_bootstrap = 1")
	l.Await(l.Nodes[2], "wsrep_local_state_comment", "Synced")
	l.exec(0, "INSERT INTO acks.writes VALUES (0, 1)")
	l.exec(2, "INSERT INTO acks.writes VALUES (2, 1)")
	l.recover(&labtest.Person{Side: "db1", Again: 3})
	l.AwaitWhole()
	if rows := l.rows(); !slices.Equal(rows, []string{"0/1"}) || !l.gotSST("db3") {
		t.Errorf("rows %q; SST: %v", rows, l.gotSST("db3"))
	}
	if kept, _ := filepath.Glob(l.Dir + "/*/volumes/db3.galeratop-*/_data/acks/writes.ibd"); len(kept) != 1 {
		t.Errorf("the copy of its data: %q", kept)
	}
}

func TestInPodmanNoContainerIsStoppedThatWouldNotComeBack(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	l := startContainers(t)
	three := l.Nodes[2]
	refuses := func(text, cause string) bool {
		return strings.Contains(text, "REFUSED") && strings.Contains(text, cause)
	}
	for cause, option := range map[string]string{"--rm": "--rm", "_WSREP_NEW_CLUSTER": "--env=_WSREP_NEW_CLUSTER=--wsrep-new-cluster"} {
		l.Run("stop", "-t", "120", "db3")
		l.Create(three, []string{option})
		l.Run("start", "db3")
		l.AwaitWhole()
		if got := labtest.Command(t, "rolling", "--config", l.config, "--dry-run", "shop"); !refuses(got.Out, cause) {
			t.Errorf("%s: %+v", option, got)
		}
	}
	l.Run("exec", "db1", "touch", "/etc/mysql/conf.d/by-hand.cnf")
	if r := l.inspect("db1"); !strings.Contains(r.State.OneWay, "by-hand.cnf") {
		t.Errorf("an option file that no helper sees: %q", r.State.OneWay)
	}
}

func TestInPodmanOnlyAContainerAtRestHasAStoppedServer(t *testing.T) {
	tier.Nightly(t, tier.Heavy, tier.InDocker)
	l := startContainers(t)
	refused := func(what string) {
		t.Helper()
		hosts := cli.HostsOf(l.target(cli.New(cli.Setup{})))
		change := operations.MarkSafe(&host.Data{Dir: "/var/lib/mysql"})
		err := change.Apply(t.Context(), hosts.Transport, "db3", host.Facts{Flavour: model.FlavourMariaDB}, nil)
		if e, ok := errors.AsType[*transport.Error](err); !ok || !strings.HasPrefix(e.Code, "server-") {
			t.Errorf("%s: %v", what, err)
		}
	}
	l.Run("pause", "db3")
	refused("paused")
	r := l.inspect("db3")
	_, err := r.Service.Do(t.Context(), cli.HostsOf(l.target(cli.New(cli.Setup{}))).Transport, "db3",
		operations.Kill, host.Facts{}, nil)
	if after := l.inspect("db3").State.Server; err != nil || !r.State.Server.Value.Frozen || !after.Known() || after.Value.Running {
		t.Errorf("paused: %+v; killed: %v, %+v", r.State.Server, err, after)
	}
	l.Run("run", "-d", "--name=by-hand", "--network=none", "--volumes-from=db3", containers.Image, "mariadbd")
	refused("a server in another container")
	l.Remove("by-hand")
	l.Create(l.Nodes[2], []string{"--restart=always"}, "--no-such-option")
	l.Run("start", "db3")
	for range 3 {
		refused("a crash loop")
	}
}

func TestInPodmanPreflightReadsTheCommandOfAContainer(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	l := startContainers(t)
	binary := filepath.Join(t.TempDir(), "galeratop")
	build := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-o", binary, "../../..")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	l.Run("stop", "-t", "120", "db3")
	l.Run("stop", "-t", "120", "db2")
	l.Await(l.Nodes[0], "wsrep_cluster_size", "1")
	l.Run("stop", "-t", "120", "db1")
	l.Create(l.Nodes[0], []string{"-v", binary + ":/usr/local/bin/galeratop:ro"}, "--wsrep-new-cluster")
	l.Run("start", "db1")
	l.Await(l.Nodes[0], "wsrep_local_state_comment", "Synced")
	if v := l.preflight("db2"); v.Kind != preflight.JoinIST {
		t.Errorf("stopped: %+v", v)
	}
	l.Run("start", "db2", "db3")
	l.AwaitWhole()
	inside := l.Run("exec", "-e", "MYSQL_PWD=lab", "db1", "sh", "-c", "galeratop preflight -u lab --format json; :")
	for where, v := range map[string]preflight.Verdict{"outside": l.preflight("db1"), "inside": l.verdict(inside)} {
		if v.Kind != preflight.Refused || !v.Harm || !strings.Contains(v.Do[0], "anew") {
			t.Errorf("%s: %+v", where, v)
		}
	}
}
