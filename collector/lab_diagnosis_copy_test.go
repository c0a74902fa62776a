package collector

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// throttleSST keeps pausing the joiner's rsync until end is called, so that a small SST takes as long as a large one.
func throttleSST(ctx context.Context, joiner *cluster.Node) (end func()) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			// Each file has its own process, so keep looking for new ones.
			for range 20 {
				signal(receivers(joiner), syscall.SIGSTOP)
				if ctx.Err() != nil {
					break
				}
				time.Sleep(50 * time.Millisecond)
			}
			signal(receivers(joiner), syscall.SIGCONT)
			time.Sleep(5 * time.Millisecond)
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

func signal(pids []int, s syscall.Signal) {
	for _, pid := range pids {
		_ = syscall.Kill(pid, s)
	}
}

// receivers returns the children of the joiner's rsync daemon. The daemon itself must not be stopped: the SST script
// would treat that as a failure.
func receivers(joiner *cluster.Node) (pids []int) {
	all, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range all {
		text, _ := os.ReadFile(dir + "/cmdline") //nolint:gosec // a process may be gone
		stat, _ := os.ReadFile(dir + "/stat")    //nolint:gosec // and so
		fields := strings.Fields(string(stat))
		if len(fields) < 4 || fields[1] != "(rsync)" || !bytes.Contains(text, []byte(joiner.DataDir)) {
			continue
		}
		if parent, _ := os.ReadFile("/proc/" + fields[3] + "/comm"); strings.TrimSpace(string(parent)) != "rsync" { //nolint:gosec // and so
			continue
		}
		if pid, err := strconv.Atoi(fields[0]); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids
}

// sizes measures the data directories locally instead of through host commands.
func sizes(c *cluster.Cluster) func(context.Context, *model.Node, model.Flavour) (int64, error) {
	return func(_ context.Context, n *model.Node, _ model.Flavour) (total int64, err error) {
		for _, node := range c.Nodes() {
			if node.Address == n.Address {
				return total, filepath.WalkDir(node.DataDir, func(_ string, d fs.DirEntry, err error) error {
					if err != nil || d.IsDir() {
						return nil //nolint:nilerr // files come and go
					}
					if info, err := d.Info(); err == nil {
						total += info.Sys().(*syscall.Stat_t).Blocks * 512 //nolint:forcetypeassert // on Linux it is one
					}
					return nil
				})
			}
		}
		return 0, fmt.Errorf("%s is none of the lab's", n.Address)
	}
}

// An rsync SST blocks writes on the donor until it ends.
func TestADonorThatTakesWritesIsToldOnARealCluster(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	ctx := timeoutContext(t, 4*time.Minute)
	must(t, c.Node(1).Exec(ctx, "CREATE DATABASE copied", "CREATE TABLE copied.t (i INT AUTO_INCREMENT PRIMARY KEY, b LONGBLOB)"))
	for range 12 {
		must(t, c.Node(1).Exec(ctx, "INSERT INTO copied.t (b) VALUES (REPEAT('x', 8000000))"))
	}
	load, err := c.Load(ctx, cluster.LoadOptions{Threads: 2, Nodes: c.Nodes()[:2], Reads: -1, Pause: 50 * time.Millisecond})
	must(t, err)
	defer load.Stop()
	sources := []source.Source{source.Transfers(sizes(c))}
	w := watch(t, Options{Seeds: c.Addresses(), Expected: c.Addresses(), Driver: credentials("mon"), Sources: sources})
	w.shows("three nodes", synced(3))
	must(t, c.Node(3).Stop(ctx))
	must(t, c.Node(3).Wipe(ctx))
	end := throttleSST(ctx, c.Node(3))
	defer end()
	must(t, c.Node(3).Launch(ctx))
	w.within(90, "a transfer to db3", func(s *model.Snapshot) bool {
		if !c.Node(3).Running() {
			// The SST request was rejected and the server exited; restart it as an operator would.
			t.Logf("tried again: %s", grepDonorLogs(c, "sst_", "SST", "ERROR"))
			must(t, c.Node(3).Launch(ctx))
		}
		return len(s.Transfers) > 0 && s.Transfers[0].Joiner == "db3"
	})
	f := w.expect(incident{
		rule: "transfer", level: model.LevelWarning, within: 10, title: "db", names: " takes no writes while it sends db3 a full copy (SST): 1 client waits",
		proof: rows("", "kind", "SST"),
	})
	if !strings.Contains(strings.Join(f.Do, " "), "Send the clients of db") || strings.Contains(strings.Join(f.Do, " "), "Let it run") {
		t.Errorf("%q", f.Do)
	}
	w.within(20, "how far the copy has come", func(s *model.Snapshot) bool {
		if len(s.Transfers) == 0 {
			t.Fatalf("the copy was over too soon: %s", findings(s))
		}
		_, known := s.Transfers[0].Copying.Left()
		return known && s.Transfers[0].Progress.Known
	})
	t.Logf("%s", galera.DescribeCopying(&w.last.Transfers[0].Copying))
	end()
	must(t, c.Node(3).WaitSynced(ctx))
	w.within(20, "no transfer", func(s *model.Snapshot) bool { return len(s.Transfers) == 0 })
	// After a request that was rejected, Galera sometimes leaves the donor desynced for good.
	w.within(45, "three nodes, or the stuck donor", func(s *model.Snapshot) bool {
		return synced(3)(s) || finding(s, "donor-stuck") != nil
	})
}

// grepDonorLogs returns the last log lines that contain one of the words.
func grepDonorLogs(c *cluster.Cluster, words ...string) string {
	var out []string
	for _, n := range c.Nodes()[:2] {
		for line := range strings.Lines(n.Log()) {
			if slices.ContainsFunc(words, func(w string) bool { return strings.Contains(line, w) }) {
				out = append(out, n.Name+": "+strings.TrimSpace(line))
			}
		}
	}
	return strings.Join(out[max(0, len(out)-8):], "\n")
}
