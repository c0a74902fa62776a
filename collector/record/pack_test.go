package record

import (
	"math/rand/v2"
	"reflect"
	"runtime"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// fill sets every field, so that one which is added to the model and not to walk fails the test.
func fill(t *testing.T, v reflect.Value, rng *rand.Rand) {
	t.Helper()
	switch v.Kind() {
	case reflect.Struct:
		if v.FieldByName("Known").IsValid() && rng.IntN(3) == 0 {
			return // unknown
		}
		for about, field := range v.Fields() {
			if about.Tag.Get("json") != "-" { // what no recording has either
				fill(t, field, rng)
			}
		}
	case reflect.String:
		v.SetString([]string{"", "app", "SELECT 'größe…'", "\x00\xff"}[rng.IntN(4)])
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int64:
		v.SetInt(int64(rng.Uint64()) >> rng.IntN(64))
	case reflect.Uint64:
		v.SetUint(rng.Uint64() >> rng.IntN(64))
	case reflect.Float64:
		v.SetFloat(rng.NormFloat64())
	default:
		t.Fatalf("cannot fill a %s", v.Type())
	}
}

func filled[Row any](t *testing.T, rng *rand.Rand, length int) (rows []Row) {
	t.Helper()
	for i := range length {
		rows = append(rows, *new(Row))
		fill(t, reflect.ValueOf(&rows[i]).Elem(), rng)
	}
	return rows
}

func TestEveryFieldOfThreadsAndTransactionsIsRemembered(t *testing.T) {
	snapshot := func(seed uint64) *model.Snapshot {
		s, rng := busy(0, 0), rand.New(rand.NewPCG(seed, 0))
		lengths := []int{0, 1, 2, 30, 1500} // the last takes several blocks of the compressor
		for _, n := range s.Nodes {
			n.Sample.Processes.Rows = filled[model.Process](t, rng, lengths[rng.IntN(len(lengths))])
			if rng.IntN(4) > 0 {
				rows := filled[model.Transaction](t, rng, lengths[rng.IntN(len(lengths))])
				n.Sample.Slow.Transactions = &model.Transactions{Reading: model.Reading{At: modeltest.Noon}, Rows: rows, Left: 3}
			}
		}
		return s
	}
	for seed := range uint64(20) {
		var m Memory
		s := snapshot(seed)
		m.Add(s, Pack(s), modeltest.Noon)
		want := snapshot(seed).Nodes
		if !reflect.DeepEqual(m.At(0).Nodes, want) {
			t.Errorf("seed %d: the snapshot came back changed", seed)
		}
		if !reflect.DeepEqual(s.Nodes, want) {
			t.Errorf("seed %d: the published snapshot was changed", seed)
		}
	}
}

func TestALargeClusterTakesNoMoreRoomThanIsCounted(t *testing.T) {
	live := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.GC() // for what pools hold
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	m, before := Memory{Limit: 4 << 20}, live()
	for i := range 400 {
		s := busy(i, 60)
		for _, n := range s.Nodes {
			n.Sample.Slow.Transactions = &model.Transactions{Rows: make([]model.Transaction, 200)}
			n.Sample.Slow.Members = &model.Members{Reading: model.Reading{At: s.At}, Rows: make([]model.Member, 100)}
		}
		m.Add(s, Pack(s), s.At)
	}
	if taken := live() - before; taken > m.Size()*5/4 || m.Len() < 200 {
		t.Errorf("%d snapshots take %d KB, counted as %d", m.Len(), taken>>10, m.Size()>>10)
	}
	if last := m.At(m.Len() - 1); !last.Nodes[0].Sample.Slow.Members.At.Equal(modeltest.Noon.Add(399 * time.Second)) {
		t.Errorf("equal members lost the time of their reading: %v", last.Nodes[0].Sample.Slow.Members.At)
	}
}
