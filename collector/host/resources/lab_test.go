package resources_test

import (
	"context"
	"crypto/rand"
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

const memoryLimit = 900 << 20

var must = cluster.Must

func write(dir, file, text string) error {
	return os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600)
}

// ownCgroup returns the directory of this process's cgroup for a controller of version 1, or else for version 2.
func ownCgroup(t *testing.T, controller string) (dir string, old bool) {
	t.Helper()
	text, err := os.ReadFile("/proc/self/cgroup")
	must(t, err)
	for line := range strings.Lines(string(text)) {
		parts := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if slices.Contains(strings.Split(parts[1], ","), controller) {
			return filepath.Join("/sys/fs/cgroup", controller, parts[2]), true
		}
		dir = filepath.Join("/sys/fs/cgroup", parts[2])
	}
	return dir, false
}

// confine moves a process into a cgroup whose parent has a limit, until leave is called.
func confine(t *testing.T, pid int, controller string, oldLimit, limit [2]string) (leave func()) {
	t.Helper()
	home, old := ownCgroup(t, controller)
	parent := "/sys/fs/cgroup" // in version 2, a cgroup with processes cannot limit children
	if old {
		parent, limit = home, oldLimit
	}
	parent = filepath.Join(parent, "galeratop-test-"+rand.Text())
	inner := filepath.Join(parent, "server")
	t.Cleanup(func() {
		text, _ := os.ReadFile(filepath.Join(inner, "cgroup.procs"))
		for member := range strings.FieldsSeq(string(text)) {
			_ = write(home, "cgroup.procs", member)
		}
		_, _ = os.Remove(inner), os.Remove(parent)
	})
	if err := errors.Join(os.MkdirAll(inner, 0o755), write(parent, limit[0], limit[1])); err != nil { //nolint:gosec // as all cgroups
		t.Skipf("this needs cgroups that may be written: %v", err)
	}
	must(t, write(inner, "cgroup.procs", strconv.Itoa(pid)))
	return func() { must(t, write(home, "cgroup.procs", strconv.Itoa(pid))) }
}

// watch collects a cluster with its hosts, and returns a function that waits for figures of a node.
func watch(t *testing.T, c *cluster.Cluster) (await func(*testing.T, string, func(*model.HostUsage) bool) *model.HostUsage) {
	t.Helper()
	hosts := inventory.Hosts{Transport: transport.Transport{Prefix: []string{}}}
	feed := collector.New(collector.Options{Seeds: c.Addresses(), Resources: hosts.Resources, Driver: driver})
	feed.Demand(model.SubjectUsage)
	var running sync.WaitGroup
	running.Go(func() { feed.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return func(t *testing.T, name string, ok func(*model.HostUsage) bool) (last *model.HostUsage) {
		t.Helper()
		for end := time.Now().Add(time.Minute); time.Now().Before(end); {
			for _, n := range (<-feed.Snapshots()).Nodes {
				if n.Name != name {
					continue
				}
				isUnwatched := n.Host == nil && !n.Up()
				if last = n.HostUsage(); (last.Span > 0 || isUnwatched) && ok(last) {
					return last
				}
			}
		}
		t.Fatalf("%s: %+v", name, last)
		return nil
	}
}

func driver(address string) (*mysql.Config, error) {
	c := mysql.NewConfig()
	c.User, c.Passwd, c.Net, c.Addr = "watcher", "watcher", "tcp", address
	c.Logger = &mysql.NopLogger{}
	return c, nil
}

// residentLike reports whether a size is about that of a node's server, as another file of the kernel has it.
func residentLike(t *testing.T, n *cluster.Node, size model.Num) bool {
	t.Helper()
	text, err := os.ReadFile("/proc/" + strconv.Itoa(n.PID()) + "/statm")
	must(t, err)
	pages, err := strconv.ParseFloat(strings.Fields(string(text))[1], 64)
	must(t, err)
	return math.Abs(float64(size.V)/(pages*float64(os.Getpagesize()))-1) < 0.02
}

func TestTwoServersOnAHostOneOfThemConfined(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 2)
	free, confined := c.Node(1), c.Node(2)
	must(t, free.Exec(t.Context(), "CREATE USER watcher IDENTIFIED BY 'watcher'"))
	await := watch(t, c)
	await(t, confined.Name, func(u *model.HostUsage) bool { return residentLike(t, confined, u.Resident) })

	must(t, confined.Stop(t.Context()))
	await(t, confined.Name, func(u *model.HostUsage) bool { return !u.Resident.Known })
	limit := strconv.Itoa(memoryLimit)
	// Memory stays charged to the cgroup in which it was taken, so the server has to start there.
	leave := confine(t, os.Getpid(), "memory", [2]string{"memory.limit_in_bytes", limit}, [2]string{"memory.max", limit})
	must(t, confined.Launch(t.Context()))
	leave()
	must(t, confined.WaitSynced(t.Context()))

	t.Run("memory", func(t *testing.T) {
		before := await(t, confined.Name, func(u *model.HostUsage) bool {
			return u.MemoryLimit == model.N(memoryLimit) && residentLike(t, confined, u.Resident)
		})
		conn, err := confined.DB().Conn(t.Context())
		must(t, err)
		defer func() { _ = conn.Close() }()
		const pieces, piece = 10, 10 << 20
		for i := range pieces {
			_, err := conn.ExecContext(t.Context(), "SET @v"+strconv.Itoa(i)+" = REPEAT('x', "+strconv.Itoa(piece)+")")
			must(t, err)
		}
		about := func(grown int64) bool { return grown > 0.9*pieces*piece && grown < 1.4*pieces*piece }
		await(t, confined.Name, func(u *model.HostUsage) bool {
			return about(u.Resident.V-before.Resident.V) && about(before.MemoryLeft.V-u.MemoryLeft.V)
		})
	})
	t.Run("CPU", func(t *testing.T) {
		confine(t, confined.PID(), "cpu", [2]string{"cpu.cfs_quota_us", "30000"}, [2]string{"cpu.max", "30000 100000"})
		await(t, confined.Name, func(u *model.HostUsage) bool {
			return u.Cores == model.R(0.3) && u.ServerCPU.Known && u.ServerCPU.V < 0.3
		})
		ctx, stop := context.WithCancel(t.Context())
		var burning sync.WaitGroup
		defer burning.Wait()
		defer stop()
		burning.Go(func() {
			for ctx.Err() == nil {
				_, _ = confined.DB().ExecContext(ctx, "DO BENCHMARK(1000000, MD5('x'))")
			}
		})
		await(t, confined.Name, func(u *model.HostUsage) bool { return u.CPU.V > 0.85 && u.ServerCPU.V > 0.85 && u.Throttled.V > 0.6 })
		await(t, free.Name, func(u *model.HostUsage) bool {
			return u.Cores.V > 0.3 && u.ServerCPU.V < 0.1 && u.MemoryLimit.V > memoryLimit && residentLike(t, free, u.Resident)
		})
	})
}
