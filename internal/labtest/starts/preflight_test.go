package starts

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
)

// preflightTest asks preflight about a node of the lab, and then starts that node for real.
type preflightTest struct {
	*testing.T
	c *cluster.Cluster
	n *cluster.Node
}

// verdict runs preflight for the node.
func (t *preflightTest) verdict(flags ...string) *preflight.Verdict {
	t.Helper()
	must(t.T, t.n.WriteConfig())
	args := append([]string{"preflight", "--defaults-file", t.n.DefaultsFile, "--format", "json", "-u", "mon", "--password=mon"}, flags...)
	var out, errs bytes.Buffer
	code := cli.New(cli.Setup{In: strings.NewReader(""), Out: &out, Err: &errs}).Run(t.Context(), args)
	var v preflight.Verdict
	if err := json.Unmarshal(out.Bytes(), &v); err != nil {
		t.Fatalf("%v: %d %s%s", err, code, out.String(), errs.String())
	}
	if code != int(v.Code) {
		t.Errorf("exit code %d, the verdict says %d", code, v.Code)
	}
	t.Logf("%s (%d): %s", v.Kind, v.Code, v.Text)
	return &v
}

func (t *preflightTest) expectVerdict(kind preflight.Kind, code preflight.Code, text string, flags ...string) {
	t.Helper()
	v := t.verdict(flags...)
	if v.Kind != kind || v.Code != code || !strings.Contains(v.Text, text) {
		for _, e := range v.Evidence {
			t.Log(e)
		}
		t.Fatalf("%s (%d): %s\nwant %s (%d): ...%s...; not asked: %q", v.Kind, v.Code, v.Text, kind, code, text, v.Unchecked)
	}
}

// shortenPrimaryWait reduces the wait for a Primary Component from the default 30 s.
func (t *preflightTest) shortenPrimaryWait() {
	t.n.SetOption("wsrep_provider_options", "pc.wait_prim_timeout=PT3S")
}

// expectExit starts the node and waits for it to exit with text in its log.
func (t *preflightTest) expectExit(text string, args ...string) {
	t.Helper()
	must(t.T, t.n.Launch(t.Context(), args...))
	for t.n.Running() {
		if _, err := t.n.Status(t.Context(), "wsrep_ready"); err == nil {
			t.Fatalf("%s has come up", t.n.Name)
		}
		pause(t.T)
	}
	if log := t.n.Log(); !strings.Contains(log, text) {
		t.Fatalf("%s ended without %q:\n%s", t.n.Name, text, log)
	}
}

func pause(t *testing.T) {
	t.Helper()
	select {
	case <-time.After(100 * time.Millisecond):
	case <-t.Context().Done():
		t.Fatal(t.Context().Err())
	}
}

// expectJoin starts the node and checks the kind of state transfer.
func (t *preflightTest) expectJoin(way string) {
	t.Helper()
	must(t.T, t.n.Start(t.Context()))
	if got := t.n.Transfer(); got != way {
		t.Fatalf("%s got its state by %q, not %q", t.n.Name, got, way)
	}
	must(t.T, t.n.WaitStatus(t.Context(), "wsrep_cluster_size", "3"))
}

// expectOwnCluster starts the node and checks that it forms a cluster of one.
func (t *preflightTest) expectOwnCluster() {
	t.Helper()
	must(t.T, t.n.Start(t.Context()))
	must(t.T, t.n.WaitStatus(t.Context(), "wsrep_cluster_size", "1", "wsrep_cluster_status", "Primary"))
	must(t.T, t.c.Node(1).WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
}

// reset restores the node's options and rejoins it by SST.
func (t *preflightTest) reset() {
	t.Helper()
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.Wipe(t.Context()))
	t.n.Unset("wsrep_cluster_address", "wsrep_cluster_name", "wsrep_provider_options")
	must(t.T, t.n.Start(t.Context()))
}

func TestPreflightSaysWhatARealNodeDoes(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	for _, part := range []struct {
		name string
		run  func(*preflightTest)
	}{
		{"a node that runs", flightRunning},
		{"a short absence", flightIST},
		{"a long absence", flightSST},
		{"no grastate.dat", flightForced},
		{"another cluster's name", flightOtherName},
		{"an address that names only the node itself", flightOnlyItself},
		{"an empty gcomm:// on a full data directory", flightFounding},
		{"an empty gcomm:// on a new data directory", flightFoundingNew},
		{"an empty gcomm:// without a data directory's content", flightFoundingEmpty},
		{"members behind a firewall", flightFirewall},
		{"a view that waits", flightStale},
		{"too little room", flightNoRoom},
		{"all are down", flightAllDown},
		{"an unknown variable", flightUnknownVariable},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.run(&preflightTest{t, c, c.Node(3)}) }) {
			t.FailNow()
		}
	}
}

func (t *preflightTest) writes(statements ...string) {
	t.Helper()
	must(t.T, t.c.Node(1).Exec(t.Context(), statements...))
}

func flightRunning(t *preflightTest) {
	t.expectVerdict(preflight.JoinIST, preflight.CodeSafe, "IST from db")
	must(t.T, t.n.Stop(t.Context()))
	t.expectJoin("IST")
}

func flightIST(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	t.writes("CREATE DATABASE flight", "CREATE TABLE flight.t (i INT AUTO_INCREMENT PRIMARY KEY, b LONGBLOB)", "INSERT INTO flight.t (b) VALUES ('x')")
	t.expectVerdict(preflight.JoinIST, preflight.CodeSafe, "IST from db")
	t.expectJoin("IST")

	// After a crash grastate.dat has no seqno.
	t.n.Crash()
	t.expectVerdict(preflight.Join, preflight.CodeUnknown, "--recover-position")
	t.expectVerdict(preflight.JoinIST, preflight.CodeSafe, "IST from db", "--recover-position")
	t.expectJoin("IST")
}

func flightSST(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	// Many small writes: the gcache only releases what all nodes have applied, which they report periodically.
	t.writes(slices.Repeat([]string{"INSERT INTO flight.t (b) VALUES (REPEAT('x', 30000))"}, 1000)...)
	t.expectVerdict(preflight.JoinSST, preflight.CodeConsent, "the group's gcache has moved past it by")
	t.expectVerdict(preflight.JoinSST, preflight.CodeSafe, "to copy", "--accept-sst")
	t.expectJoin("SST")
}

func flightForced(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, os.Remove(filepath.Join(t.n.DataDir, "grastate.dat")))
	t.expectVerdict(preflight.JoinSST, preflight.CodeConsent, "it has no grastate.dat")
	t.expectJoin("SST")
}

// flightNoRoom gives the node a file system that is smaller than the data.
func flightNoRoom(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.Wipe(t.Context()))
	defer t.reset()
	info, err := os.Stat(t.n.DataDir)
	must(t.T, err)
	owner := info.Sys().(*syscall.Stat_t) //nolint:forcetypeassert // on Linux it is one
	options := fmt.Sprintf("size=24m,uid=%d,gid=%d,mode=0700", owner.Uid, owner.Gid)
	if out, err := exec.CommandContext(t.Context(), "mount", "-t", "tmpfs", "-o", options, "tmpfs", t.n.DataDir).CombinedOutput(); err != nil {
		t.Skipf("no small file system can be mounted here: %v: %s", err, out)
	}
	defer func() {
		if out, err := exec.CommandContext(context.WithoutCancel(t.Context()), "umount", t.n.DataDir).CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, out)
		}
	}()
	t.expectVerdict(preflight.Fails, preflight.CodeDown, "its file system has room for")
	t.expectExit("Will never receive state")
}

// flightUnknownVariable must run last: the server joins the group before it parses the remaining options, then exits
// without leaving it.
func flightUnknownVariable(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	t.n.SetOption("no_such_thing", "3")
	t.expectVerdict(preflight.Fails, preflight.CodeDown, "unknown variable 'no_such_thing=3'")
	t.expectExit("unknown variable 'no_such_thing=3'")
}

func flightOtherName(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	t.n.SetOption("wsrep_cluster_name", "other")
	t.expectVerdict(preflight.Refused, preflight.CodeDown, "its wsrep_cluster_name is other, but db")
	t.shortenPrimaryWait()
	t.expectExit("Failed to open channel 'other'")
	t.reset()
}

func flightOnlyItself(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	t.n.SetOption("wsrep_cluster_address", "gcomm://"+strings.TrimSuffix(t.n.Address, ":13306"))
	t.expectVerdict(preflight.Fails, preflight.CodeDown, "names only the node itself")
	// Which error it gives depends on which of its threads comes first.
	t.expectExit("failed to open gcomm backend connection")
	t.reset()
}

// otherAddresses returns the members to pass to preflight when wsrep_cluster_address is empty.
func (t *preflightTest) otherAddresses() []string {
	return []string{t.c.Node(1).Address, t.c.Node(2).Address}
}

func flightFounding(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	t.n.SetOption("wsrep_cluster_address", "gcomm://")
	t.expectVerdict(preflight.Refused, preflight.CodeDown, "safe_to_bootstrap: 0", t.otherAddresses()...)
	t.expectExit("It may not be safe to bootstrap the cluster from this node")

	must(t.T, t.n.SetSafeToBootstrap(true))
	t.expectVerdict(preflight.SecondCluster, preflight.CodeHarm, "while others are alive (db1, db2)", t.otherAddresses()...)
	t.expectVerdict(preflight.Unknown, preflight.CodeUnknown, "no other member is known")
	t.expectOwnCluster()
	must(t.T, t.n.Stop(t.Context()))

	// This one does not even look at safe_to_bootstrap.
	must(t.T, t.n.SetSafeToBootstrap(false))
	t.n.SetOption("wsrep_cluster_address", "gcomm://0.0.0.0")
	t.expectVerdict(preflight.SecondCluster, preflight.CodeHarm, "skips Galera's check", t.otherAddresses()...)
	t.expectOwnCluster()
	t.reset()
}

func flightFoundingNew(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.Reinstall(t.Context()))
	t.n.SetOption("wsrep_cluster_address", "gcomm://")
	t.expectVerdict(preflight.SecondCluster, preflight.CodeHarm, "others are alive (", t.otherAddresses()...)
	t.expectOwnCluster()
	t.reset()
}

func flightFoundingEmpty(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.Wipe(t.Context()))
	t.n.SetOption("wsrep_cluster_address", "gcomm://")
	t.expectVerdict(preflight.SecondCluster, preflight.CodeHarm, "others are alive (", t.otherAddresses()...)
	// It bootstraps before it notices that the system tables are missing.
	t.expectExit("bootstrapping new group")
	t.reset()
}

func flightFirewall(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	t.n.SetOption("wsrep_cluster_address", "gcomm://"+blackhole(t.T))
	t.expectVerdict(preflight.Unknown, preflight.CodeUnknown, "unreachable does not mean down")
	t.n.SetOption("wsrep_cluster_address", "gcomm://")
	must(t.T, t.n.SetSafeToBootstrap(true))
	t.expectVerdict(preflight.SecondCluster, preflight.CodeHarm, "others are alive (", t.otherAddresses()...)
	t.n.Unset("wsrep_cluster_address")
	t.n.SetOption("wsrep_cluster_address", "gcomm://"+blackhole(t.T))
	t.expectVerdict(preflight.Unknown, preflight.CodeUnknown, "if it is, this bootstraps a second cluster", "--bootstrap")
	must(t.T, t.n.SetSafeToBootstrap(false))
	t.shortenPrimaryWait()
	t.expectExit("failed to open gcomm backend connection: 110")
	t.reset()
}

// blackhole returns an address that neither accepts nor refuses connections, like a firewall that drops packets. It is
// a listener with a full backlog.
func blackhole(t *testing.T) string {
	t.Helper()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	must(t, err)
	syscall.CloseOnExec(fd)
	t.Cleanup(func() { _ = syscall.Close(fd) })
	must(t, syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	must(t, syscall.Listen(fd, 0))
	name, err := syscall.Getsockname(fd)
	must(t, err)
	port := name.(*syscall.SockaddrInet4).Port //nolint:forcetypeassert // it was bound to one
	// One connection that is never accepted fills the backlog.
	filler, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	must(t, err)
	syscall.CloseOnExec(filler)
	t.Cleanup(func() { _ = syscall.Close(filler) })
	must(t, syscall.Connect(filler, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}))
	return fmt.Sprintf("127.0.0.1:%d", port)
}

// flightStale kills all three, each of which then remembers a view.
func flightStale(t *preflightTest) {
	for _, n := range t.c.Nodes() {
		n.Crash()
	}
	t.expectVerdict(preflight.Waits, preflight.CodeDown, "until all 3 members of its last view are back")
	t.shortenPrimaryWait()
	must(t.T, t.n.Launch(t.Context()))
	// Longer than a node without a view waits.
	for end := time.Now().Add(6 * time.Second); time.Now().Before(end); pause(t.T) {
		if _, err := t.n.Status(t.Context(), "wsrep_ready"); err == nil || !t.n.Running() {
			t.Fatalf("it does not wait: running %v, %v\n%s", t.n.Running(), err, t.n.Log())
		}
	}
	t.n.Unset("wsrep_provider_options")
	for _, n := range t.c.Nodes()[:2] {
		must(t.T, n.Launch(t.Context()))
	}
	for _, n := range t.c.Nodes() {
		must(t.T, n.WaitStatus(t.Context(), "wsrep_cluster_size", "3", "wsrep_cluster_status", "Primary"))
	}
}

func flightAllDown(t *preflightTest) {
	for i := 3; i >= 1; i-- {
		t.writes(fmt.Sprintf("INSERT INTO flight.t (b) VALUES ('%d')", i))
		must(t.T, t.c.Node(i).Stop(t.Context()))
	}
	// The one that left first.
	t.expectVerdict(preflight.Fails, preflight.CodeDown, "no other member is alive")
	t.shortenPrimaryWait()
	t.expectExit("failed to open gcomm backend connection: 110")
	t.n.Unset("wsrep_provider_options")
	t.expectVerdict(preflight.Refused, preflight.CodeDown, "did not leave last", "--bootstrap")
	t.expectExit("It may not be safe to bootstrap", "--wsrep-new-cluster")
	t.n.SetOption("wsrep_cluster_address", "gcomm://0.0.0.0")
	t.expectVerdict(preflight.Unknown, preflight.CodeUnknown, "no other member is known")
	// The refused start has reset the seqno in grastate.dat.
	t.expectVerdict(preflight.Unknown, preflight.CodeUnknown, "has to be recovered", t.otherAddresses()...)
	t.expectVerdict(preflight.LosesWrites, preflight.CodeHarm, "did not leave last", append(t.otherAddresses(), "--recover-position")...)
	t.n.Unset("wsrep_cluster_address")

	// The one that left last.
	t.n = t.c.Node(1)
	t.expectVerdict(preflight.Fails, preflight.CodeDown, "no other member is alive")
	t.n.SetOption("wsrep_cluster_address", "gcomm://")
	t.expectVerdict(preflight.Bootstrap, preflight.CodeConsent, "no other member is alive", t.c.Node(2).Address, t.c.Node(3).Address)
	t.n.Unset("wsrep_cluster_address")
	t.expectVerdict(preflight.Bootstrap, preflight.CodeSafe, "no other member is alive, and grastate.dat has safe_to_bootstrap: 1", "--bootstrap")
	must(t.T, t.n.Bootstrap(t.Context()))
	must(t.T, t.n.WaitStatus(t.Context(), "wsrep_cluster_size", "1", "wsrep_cluster_status", "Primary"))
	// It was started by hand, and the same command would bootstrap again.
	t.expectVerdict(preflight.Bootstrap, preflight.CodeConsent, "--wsrep-new-cluster from the command of the running server")
	t.n = t.c.Node(2)
	t.expectVerdict(preflight.JoinIST, preflight.CodeSafe, "IST from db1")
	must(t.T, t.n.Start(t.Context()))
}
