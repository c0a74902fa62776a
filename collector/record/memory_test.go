package record

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// busy returns a snapshot of three nodes with the given number of threads each.
func busy(second, threads int) *model.Snapshot {
	s := &model.Snapshot{Tick: uint64(second), At: modeltest.Noon.Add(time.Duration(second) * time.Second), Interval: time.Second, Cluster: "shop", Nodes: modeltest.Healthy(second)}
	for _, n := range s.Nodes {
		for i := range threads {
			n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, model.Process{
				ID: uint64(i), User: "app", Host: "10.0.0.7:50000", Command: "Query", Time: time.Duration(second+i) * time.Millisecond,
				Query: fmt.Sprintf("SELECT * FROM orders WHERE id = %d AND customer = %d", second*i, i),
			})
		}
	}
	return s
}

func TestAQuarterOfAnHourOfABusyClusterIsRememberedWhole(t *testing.T) {
	t.Parallel()
	var m Memory
	const seconds = 15 * 60
	for i := range seconds {
		s := busy(i, 200)
		m.Add(s, Pack(s), modeltest.Noon)
	}
	if m.Len() != seconds || m.Size() > Limit {
		t.Fatalf("%d snapshots in %d MB", m.Len(), m.Size()>>20)
	}
	want, got := busy(7, 200), m.At(m.Find(modeltest.Noon.Add(7*time.Second)))
	if got.Ago != seconds-8 || !reflect.DeepEqual(got.Nodes[1].Sample.Processes.Rows, want.Nodes[1].Sample.Processes.Rows) {
		t.Errorf("%d ticks ago: %d threads", got.Ago, len(got.Nodes[1].Sample.Processes.Rows))
	}
}

func TestTheOldestAreThinnedFirst(t *testing.T) {
	m := Memory{Limit: 1 << 20}
	for i := range 300 {
		s := busy(i, 20)
		m.Add(s, Pack(s), modeltest.Noon)
	}
	if m.Size() > m.Limit || m.Len() < 30 {
		t.Fatalf("%d snapshots in %d KB", m.Len(), m.Size()>>10)
	}
	n := m.Len()
	if last, before := m.At(n-1), m.At(n-2); last.At.Sub(before.At) != time.Second || m.At(1).At.Sub(m.At(0).At) < 2*time.Second {
		t.Errorf("the newest are %v apart, the oldest %v", last.At.Sub(before.At), m.At(1).At.Sub(m.At(0).At))
	}
}

func TestLargeClustersKeepFewerSnapshots(t *testing.T) {
	var m Memory
	for i := range 40 {
		s := busy(i, 1000)
		m.Add(s, Pack(s), modeltest.Noon)
	}
	if m.Len() != 10 || m.At(9).Ago != 3 {
		t.Errorf("%d of 40, the last %d ticks ago", m.Len(), m.At(m.Len()-1).Ago)
	}
}

func TestAnIncidentTakesNoMoreRoomThanIsCounted(t *testing.T) {
	m := Memory{Limit: 1 << 20}
	for i := range 300 {
		s := busy(i, 0)
		s.Events, s.Findings = make([]model.Event, 600), make([]model.Finding, 20)
		s.Events[599].Number = uint64(600 + i)
		m.Add(s, Pack(s), modeltest.Noon)
	}
	last := m.At(m.Len() - 1)
	if len(last.Events) != 1 || last.Events[0].Number != 899 || len(last.Findings) != 20 || m.Len() > 30 {
		t.Errorf("%d snapshots, the last with %d events", m.Len(), len(last.Events))
	}
}

func BenchmarkAdd(b *testing.B) {
	var m Memory
	s := busy(1, 200)
	for b.Loop() {
		m.Add(s, Pack(s), modeltest.Noon)
	}
}

func TestAnOlderMemoryComesBeforeThisOne(t *testing.T) {
	var m, older Memory
	for i := range 30 {
		s, of := busy(i, 5), &older
		if i >= 20 {
			of = &m
		}
		of.Add(s, Pack(s), s.At)
	}
	older.Add(busy(19, 0), nil, time.Time{}) // a tick without a snapshot
	m.Prepend(&older)
	if m.Len() != 30 {
		t.Fatalf("%d snapshots", m.Len())
	}
	for i := range 30 {
		want := 29 - i
		if i < 20 {
			want++
		}
		if p := m.At(i); !p.At.Equal(busy(i, 0).At) || p.Ago != want {
			t.Errorf("%d: of %v, %d ticks ago", i, p.At, p.Ago)
		}
	}
}
