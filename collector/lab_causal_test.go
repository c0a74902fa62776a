//go:build linux

package collector

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

func TestACausalReadIsMeasuredOnDemandAndHangsAlone(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 2)
	ctx := timeoutContext(t, time.Minute)
	must(t, c.Node(1).Exec(ctx, "CREATE DATABASE shop", "CREATE TABLE shop.t (i INT PRIMARY KEY)"))
	must(t, c.Equal(ctx, "shop.t"))
	w := watchAll(t, c)
	w.shows("two nodes", synced(2))
	sample := func(s *model.Snapshot) *model.Sample { return named(s, "db2").Sample }
	before := sample(w.next())
	if before.Slow.CausalRead != nil {
		t.Fatal("it is measured while nobody looks")
	}
	w.Demand(model.SubjectCausalRead | model.SubjectLiveVariables)
	w.within(6, "a measurement", func(s *model.Snapshot) bool { return sample(s).Slow.CausalRead != nil })
	if now := sample(w.last); now.Slow.CausalRead.Error != "" || now.Status.LastCommitted != before.Status.LastCommitted {
		t.Errorf("%+v, at seqno %v", now.Slow.CausalRead, now.Status.LastCommitted)
	}

	letGo := holdLock(ctx, t, c.Node(2), "LOCK TABLES shop.t READ")
	must(t, c.Node(1).Exec(ctx, "INSERT INTO shop.t VALUES (1)"))
	const long = 4 * time.Second
	w.within(15, "it hangs", func(s *model.Snapshot) bool {
		hangs := func(p model.Process) bool { return p.Query == threads.CausalRead && p.Time >= long }
		return slices.ContainsFunc(sample(s).Processes.Rows, hangs)
	})
	if age := w.last.At.Sub(sample(w.last).Slow.Variables.At); age >= long || !named(w.last, "db2").Up() {
		t.Errorf("the other readings are %v old", age)
	}
	letGo()
	released := time.Now()
	w.within(6, "a short wait again", func(s *model.Snapshot) bool {
		last := sample(s).Slow.CausalRead
		return last.At.After(released) && last.Error == "" && last.Waited < time.Second
	})
}

func TestACausalReadDoesNotKeepAnEvictedServerFromStopping(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 3)
	ctx := timeoutContext(t, 2*time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	w.Demand(model.SubjectCausalRead)
	w.within(6, "a measurement", func(s *model.Snapshot) bool { return named(s, "db2").Sample.Slow.CausalRead != nil })
	evict := "SET GLOBAL wsrep_provider_options='evs.evict=" + named(w.last, "db2").Status().GcommUUID + "'"

	must(t, c.Node(2).Hang())
	w.within(15, "a long silence", func(s *model.Snapshot) bool { return named(s, "db2").Age > 5*time.Second })
	must(t, c.Node(1).Exec(ctx, evict))
	w.within(30, "two members", func(s *model.Snapshot) bool { return named(s, "db1").Status().ClusterSize.V == 2 })
	must(t, c.Node(2).Resume())
	w.within(30, "it has left", func(s *model.Snapshot) bool {
		return named(s, "db2").Up() && named(s, "db2").Status().ClusterStatus == model.Disconnected
	})
	must(t, c.Node(2).Stop(timeoutContext(t, 30*time.Second)))
}
