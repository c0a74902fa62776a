package collector

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/statefiletest"
	"github.com/galeratop/galeratop/model"
)

func TestAHangingStateDirectoryStopsNothing(t *testing.T) {
	usual := partingsWait
	partingsWait = 500 * time.Millisecond
	t.Cleanup(func() { partingsWait = usual })
	c, err := demo.Start(t.Context(), demo.Options{Threads: 1, Portless: true})
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	dir := t.TempDir()
	members, partings := filepath.Join(dir, "members.json"), filepath.Join(dir, "apart.json")
	statefiletest.Hang(t, members)
	statefiletest.Hang(t, partings)
	w := watch(t, Options{
		Seeds: c.Addresses()[:1], Driver: c.Driver, Interval: 100 * time.Millisecond,
		Roster: roster.File{Path: members}, Apart: splitbrain.New(partings),
	})
	ctx := timeoutContext(t, 30*time.Second)
	if w.Await(ctx); ctx.Err() != nil {
		t.Error("the start waits for the disk")
	}
	w.within(300, "all nodes, and that the search is over", func(s *model.Snapshot) bool { return synced(3)(s) && !s.Looking })
}
