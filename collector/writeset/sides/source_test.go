package sides

import (
	"cmp"
	"math"
	"math/rand/v2"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/model"
)

// mebibytes returns a source whose write-sets are large, and come in no order.
func mebibytes(shared, own int64, branch uint64) *Source {
	s, _ := Copies()
	for _, i := range rand.New(rand.NewPCG(1, branch)).Perm(int(shared + own)) {
		t := &writeset.Transaction{Seqno: int64(i) + 1, ID: 1, Bytes: 1<<20 - overhead, Statements: []string{"x"}}
		if t.Seqno > shared {
			t.ID = branch
		}
		s.Paged = append(s.Paged, t)
	}
	return s
}

func TestOnlyASidesOwnWritesUseUpItsMemory(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for _, c := range []struct {
		shared, own int64
		memory      int64
		kept        int
		gaps        writeset.Ranges
		oversize    int64
	}{
		{shared: 10, own: 3, kept: 3},
		{shared: 700, own: 3, kept: 3},
		{shared: 500, own: 100, kept: 100},
		{shared: 700, own: 512, kept: 512},
		{shared: 700, own: 600, kept: 512, gaps: writeset.Ranges{{First: 701, Last: 788}}, oversize: 600 << 20},
		{shared: 700, own: 600, kept: 600, memory: MemoryPerByte * 600 << 20},
	} {
		debug.SetMemoryLimit(cmp.Or(c.memory, math.MaxInt64))
		side := Compare(t.Context(), 0, mebibytes(c.shared, c.own, 2), mebibytes(c.shared, 1, 3))[0]
		if len(side.Transactions) != c.kept || !slices.Equal(side.Gaps, c.gaps) || side.WholeSize != c.oversize {
			t.Errorf("want %+v, got an oversize of %d and %s", c, side.WholeSize, side.Line())
		}
		if !slices.IsSortedFunc(side.Transactions, writeset.Compare) || (side.Notes != nil) != (c.oversize > 0) {
			t.Errorf("%+v: want the transactions in order, and a note only past the limit: %q", c, side.Notes)
		}
	}
}

func TestGroupsWithoutASeqnoBelongToASideUnlessTheOtherHasThem(t *testing.T) {
	count := func(other ...string) (local, schema int) {
		lost, _ := Copies("../testdata/mariadb")
		kept, _ := Copies(other...)
		for _, transaction := range Compare(t.Context(), 10, lost, kept)[0].Transactions {
			if transaction.Local {
				local++
			} else if transaction.Ordinal > 0 {
				schema++
			}
		}
		return local, schema
	}
	if local, schema := count(); local != 4 || schema != 4 {
		t.Errorf("alone: %d local writes, %d schema changes", local, schema)
	}
	if local, schema := count("../testdata/mariadb"); local != 4 || schema != 0 {
		t.Errorf("shared: %d local writes, %d schema changes", local, schema)
	}
}

func TestAFilterHandsOverWhatItChooses(t *testing.T) {
	source, _ := Copies("../testdata/lost.cache")
	var chosen []*writeset.Transaction
	sum, err := source.Summarise(t.Context(), Filter{
		Seqnos: writeset.Range{First: 16, Last: 16},
		Each:   func(t *writeset.Transaction) { chosen = append(chosen, t.Keep()) },
	})
	if err != nil || len(chosen) != 1 {
		t.Fatalf("%v, %v", chosen, err)
	}
	if rows, _ := chosen[0].Changes[0].Rows(); len(rows) == 0 || sum.Largest[0].Seqno != chosen[0].Seqno {
		t.Errorf("%v, %v", rows, sum.Largest)
	}
}

func TestBinaryLogsAreOrderedByTheirNumbers(t *testing.T) {
	got := binlogsAmong([]string{"b.999999", "b.1000000", "b.index", "relay.000003", "old.000005", "old.000006"})
	if want := []string{"b.1000000", "b.999999", "old.000006", "old.000005"}; !slices.Equal(got, want) {
		t.Error(got)
	}
}

func TestTheDefaultLogsOfMySQLAreFoundOnAHost(t *testing.T) {
	reading := &inventory.Reading{State: &host.State{}}
	reading.State.DataDir.Value.Path, _ = filepath.Abs("../testdata/mysql")
	hosts := &inventory.Hosts{Transport: transport.Transport{Prefix: []string{"env"}}}
	source := OnHost(hosts, &model.Node{Name: "db1", Address: "127.0.0.1:3306"}, reading)
	sum, err := source.Summarise(t.Context(), Filter{Seqnos: writeset.Range{First: 1}})
	if err != nil || sum.Inserted != 5 {
		t.Errorf("%+v, %v", sum, err)
	}
}

func TestAPartEndsBetweenTwoSeqnos(t *testing.T) {
	l := Latest{Limit: 2 * overhead}
	for _, next := range []writeset.Transaction{{Seqno: 6}, {Seqno: 5, Ordinal: 1, Local: true}, {Seqno: 5}} {
		l.Add(&next)
	}
	if kept, dropped := l.Result(); len(kept) != 1 || kept[0].Seqno != 6 || dropped.Seqno != 5 {
		t.Errorf("want 6 to be kept and 5 to be dropped, got %v and %v", kept, dropped)
	}
}
