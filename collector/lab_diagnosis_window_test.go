package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model/galera"
)

// A joiner's gcache starts where it joined. However little it holds, it keeps growing until it wraps around.
func TestAYoungGcacheIsToldFromAFullOneOnARealCluster(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := cluster.Start(t, 3) // gcache.size=16M
	ctx := timeoutContext(t, 4*time.Minute)
	must(t, c.Node(1).Exec(ctx, "CREATE DATABASE young", "CREATE TABLE young.t (i INT AUTO_INCREMENT PRIMARY KEY, b LONGBLOB)"))
	writes := func(count int, pause time.Duration) {
		for range count {
			must(t, c.Node(1).Exec(ctx, "INSERT INTO young.t (b) VALUES (REPEAT('x', 10000))"))
			time.Sleep(pause)
		}
	}
	console := func(seeds ...string) *watcher {
		return watch(t, Options{Seeds: seeds, Driver: credentials("mon"), Interval: 500 * time.Millisecond})
	}
	watched := console(c.Addresses()...)
	writes(1100, 0) // two thirds of it
	for _, w := range []*watcher{watched, console(c.Node(3).Address)} {
		from := w.newest().Tick
		for w.last.Tick < from+45 { // the rule needs 30
			writes(4, 0)
			if f := finding(w.next(), "ist-window"); f != nil {
				t.Fatalf("a gcache that still grows is taken for a full one: %s: %+v", f.Title, f.Evidence)
			}
		}
		if n := named(w.last, "db3"); n.Status().CachedDownto.V <= 1 {
			t.Fatalf("db3 has joined and holds all from %v", n.Status().CachedDownto)
		}
		for _, window := range galera.Windows(w.last, galera.GroupRate(w.last)) {
			if window.Full {
				t.Errorf("%+v", window)
			}
		}
	}
	writes(700, 0) // wrapped around
	for _, w := range []*watcher{watched, console(c.Node(3).Address)} {
		from := w.newest().Tick
		for finding(w.last, "ist-window") == nil {
			if writes(4, 0); w.next().Tick > from+80 {
				t.Fatalf("nobody says that the gcache is short: %s: %+v", findings(w.last), galera.Windows(w.last, galera.GroupRate(w.last)))
			}
		}
		t.Logf("after %d refreshes: %s", w.last.Tick-from, finding(w.last, "ist-window").Title)
	}
}
