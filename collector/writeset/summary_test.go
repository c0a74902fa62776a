package writeset

import (
	"slices"
	"testing"
)

func TestTheSummaryCountsEachTransactionAndRanksTheLargest(t *testing.T) {
	sum, table := NewSummary(), &Table{Name: Name{"s", "t"}}
	for i, rows := range []int{3, 1, 900, 2, 3, 7, 1} {
		sum.Add(&Transaction{Seqno: int64(i), Changes: []Change{{Table: table, Operation: Delete, Count: rows}}})
	}
	sum.Add(&Transaction{Seqno: 6, Ordinal: 1, Statements: []string{"x"}})
	var seqnos []int64
	for _, large := range sum.Largest {
		seqnos = append(seqnos, large.Seqno)
	}
	first := Large{Seqno: 2, Rows: 900, Table: "s.t", Operation: Delete}
	if !slices.Equal(seqnos, []int64{2, 5, 0, 4, 3}) || sum.Largest[0] != first {
		t.Errorf("%v", sum.Largest)
	}
	if sum.Transactions != 8 {
		t.Errorf("%d transactions", sum.Transactions)
	}
}
