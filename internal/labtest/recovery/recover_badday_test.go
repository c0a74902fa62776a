package recovery

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
)

func TestAPersonSaysWhichOfTheMixedHistoriesOfRealServersIsKept(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	one, two, three := c.Node(1), c.Node(2), c.Node(3)
	labtest.Exec(t, one, "CREATE DATABASE mixed", "CREATE TABLE mixed.t (i INT PRIMARY KEY)",
		"INSERT INTO mixed.t VALUES (1)")
	for _, do := range []error{
		three.Stop(t.Context()), three.Reinstall(t.Context()), three.Bootstrap(t.Context()),
		three.Exec(t.Context(), "CREATE DATABASE mixed", "CREATE TABLE mixed.t (i INT PRIMARY KEY)", "INSERT INTO mixed.t VALUES (2), (3), (4)", "DELETE FROM mixed.t WHERE i > 2"),
		three.Stop(t.Context()), two.Stop(t.Context()), one.Stop(t.Context()),
	} {
		if do != nil {
			t.Fatal(do)
		}
	}
	dry := &labtest.Person{}
	err := dry.Recovers(t, c, cli.RecoverOptions{Dry: true})
	if code, ok := labtest.ExitCode(err); !ok || code == 0 ||
		!strings.Contains(dry.Text(), "Whose history do you keep?") {
		t.Errorf("%v\n%s", err, dry.Text())
	}
	p := &labtest.Person{Side: one.Name, Again: 30}
	if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
		t.Fatalf("%v\n%s", err, p.Text())
	}
	labtest.AllSynced(t, c)
	labtest.Checksums(t, c, "mixed.t")
	var i int
	if err := three.DB().QueryRowContext(t.Context(), "SELECT i FROM mixed.t").Scan(&i); err != nil || i != 1 || three.Transfer() != "SST" || two.Transfer() == "SST" {
		t.Errorf("row %d, %v; db2 rejoined by %q, db3 by %q", i, err, two.Transfer(), three.Transfer())
	}
	t.Logf("confirmed steps: %q", p.Steps)
}

// freezeDonorScript waits for a donor's SST script and sends it SIGSTOP.
func freezeDonorScript(t *testing.T, donors ...*cluster.Node) (donor *cluster.Node, pid int) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		lines, err := filepath.Glob("/proc/[0-9]*/cmdline")
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range lines {
			text, err := os.ReadFile(path)
			words := strings.ReplaceAll(string(text), "\x00", " ")
			if err != nil || !strings.Contains(words, "wsrep_sst_") || !strings.Contains(words, "--role donor") {
				continue
			}
			for _, n := range donors {
				if pid, err := strconv.Atoi(filepath.Base(filepath.Dir(path))); err == nil && strings.Contains(words, n.DataDir) && syscall.Kill(pid, syscall.SIGSTOP) == nil {
					t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGKILL) })
					return n, pid
				}
			}
		}
	}
	t.Fatal("no script sends any data")
	return nil, 0
}

func TestADonorWhoseJoinerDiedIsFreedAndTheJoinerComesBack(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	three := c.Node(3)
	labtest.Exec(t, c.Node(1), "CREATE DATABASE stuck", "CREATE TABLE stuck.t (i INT PRIMARY KEY)",
		"INSERT INTO stuck.t VALUES (1)")
	for _, do := range []error{three.Stop(t.Context()), three.Wipe(t.Context()), three.Launch(t.Context())} {
		if do != nil {
			t.Fatal(do)
		}
	}
	donor, pid := freezeDonorScript(t, c.Node(1), c.Node(2))
	three.Crash()
	p := &labtest.Person{Again: 200, Words: []string{"fixed"}}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for t.Context().Err() == nil {
			time.Sleep(200 * time.Millisecond)
			if strings.Contains(p.Text(), "kill "+strconv.Itoa(pid)) {
				_ = syscall.Kill(pid, syscall.SIGKILL) // as instructed
				return
			}
		}
	}()
	if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
		t.Fatalf("%v\n%s", err, p.Text())
	}
	select {
	case <-ended:
	default:
		t.Errorf("the script of %s was never named\n%s", donor.Name, p.Text())
	}
	labtest.AllSynced(t, c)
	labtest.Checksums(t, c, "stuck.t")
	t.Logf("donor %s, confirmed steps: %q\n%s", donor.Name, p.Steps, p.Text())
}
