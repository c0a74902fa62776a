package salvage

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
)

// smallTables has both sides fill each table in one transaction. All tables give out the same ids, and most other
// numbers equal one, so each may stand for a row of any table. The kept side has two nodes, and skips every other id.
func smallTables(count int, connection func(table int) int) *story {
	tables := make([]string, count)
	for k := range tables {
		tables[k] = fmt.Sprintf("t%d id+ a b c d e", k)
	}
	s := newStory(tables...)
	for k := range tables {
		for n := 1; n <= 100; n++ {
			values := fmt.Sprintf("%d,%d,%d,%d,%d", n, n%7+1, n*31, 1990+n, k+1)
			s.lost(connection(k), fmt.Sprintf("+t%d %d,%s", k, n, values))
			s.kept(connection(k), fmt.Sprintf("+t%d %d,%s", k, 2*n-1, values))
		}
	}
	for _, side := range []*sides.Side{s.Lost, s.Kept} {
		var joined []*writeset.Transaction
		for same := range slices.Chunk(side.Transactions, 100) {
			for _, t := range same[1:] {
				same[0].Changes = append(same[0].Changes, t.Changes...)
			}
			same[0].Seqno, joined = int64(len(joined)+1), append(joined, same[0])
		}
		side.Transactions = joined
	}
	return s
}

func BenchmarkTables(b *testing.B) {
	for name, connection := range map[string]func(int) int{
		"one client": func(int) int { return 1 }, "a client each": func(table int) int { return table },
	} {
		for _, tables := range []int{20, 200} {
			b.Run(fmt.Sprint(name, "/", tables), func(b *testing.B) {
				s, out := smallTables(tables, connection), bufio.NewWriter(io.Discard)
				for b.Loop() {
					study := NewStudy(&s.Saved)
					for _, batch := range batchesOf(study.guesses()) {
						fitQuery(batch)
					}
					study.Propose(false).Write(out)
					plan := study.NewPlan(nil, false)
					plan.WriteSQL(out)
					plan.WriteRows(out)
				}
				b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*tables), "µs/table")
			})
		}
	}
}

func TestRefutedGuessesAreOnlyTestedIfAQuestionListsThem(t *testing.T) {
	const tables = 30
	s := smallTables(tables, func(int) int { return 1 })
	tested := map[string]int{}
	for _, g := range NewStudy(&s.Saved).guesses() {
		tested[g.column.String()]++
	}
	// The kept side has written even numbers in a, and given out only odd ids. e has 29 in all rows.
	if got := tested["t28.a"]; got != several {
		t.Errorf("t28.a is tested against %d tables, want %d", got, several)
	}
	if got := tested["t28.e"]; got != 29 {
		t.Errorf("t28.e is tested against %d tables, want itself and all 28 before it", got)
	}
}

func TestAnIDIsFoundAmongThoseOfAnyNumberOfTables(t *testing.T) {
	columns, r := make([]Column, 3*chainStart), &row{}
	var ids idSet
	for added := range columns {
		if ids.add(&columns[added], "7", r); added%3 == 0 {
			ids.pack()
		}
		for i := range columns {
			if d := ids.find(&columns[i], "7"); (d != nil) != (i <= added) || (d != nil && d.column != &columns[i]) {
				t.Fatalf("with the ids of columns 0 to %d, column %d has %+v", added, i, d)
			}
		}
		if chain := slices.Collect(ids.chain(ids.first["7"])); !slices.Equal(chain, ids.all) {
			t.Fatalf("the chain has %d ids, want all %d in their order", len(chain), len(ids.all))
		}
	}
}
