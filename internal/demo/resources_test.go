package demo

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host/resources"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
)

func TestAHostReportsWhatAScenarioSets(t *testing.T) {
	c, err := Start(t.Context(), Options{Portless: true, Speed: Manual})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	reader, err := resources.Open(t.Context(), transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: c.RunOnHost}, "db2")
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	after := func(d time.Duration) *model.HostUsage {
		t.Helper()
		c.Advance(d)
		u, err := reader.Read(t.Context(), resources.Server{DataDir: "/var/lib/mysql-db2/", Running: true})
		if err != nil {
			t.Fatal(err)
		}
		return u
	}
	after(time.Second)
	calm := after(5 * time.Second)
	if calm.CPU.V < 0.1 || calm.CPU.V > 0.6 || calm.DiskBusy.V > 0.4 || calm.Swapped != model.N(0) || len(reader.Gaps()) > 0 {
		t.Errorf("calm: %+v, gaps %v", calm, reader.Gaps())
	}
	c.mu.Lock()
	m := &c.engine.Node("db2").Machine
	m.DiskLatency, m.OtherCores, m.LeakRate = 30*time.Millisecond, group.Cores, 1<<20
	c.mu.Unlock()
	u := after(5 * time.Second)
	grown := u.Resident.V - calm.Resident.V
	if u.CPU.V < 0.99 || u.ServerCPU.V > 0.4 || u.DiskLatency.V < 29 || u.DiskLatency.V > 31 || grown < 4<<20 || grown > 6<<20 {
		t.Errorf("in trouble: %+v", u)
	}
}
