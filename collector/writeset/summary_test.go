package writeset

import (
	"slices"
	"strconv"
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

func TestAHeavyTableIsListedAfterThousandsOfLightOnes(t *testing.T) {
	sum := NewSummary()
	write := func(table string) {
		change := Change{Table: &Table{Name: Name{"s", table}}, Operation: Insert, Count: 1, Data: make([]byte, 10)}
		sum.Add(&Transaction{Changes: []Change{change}})
	}
	for i := range 30_000 {
		write("tenant" + strconv.Itoa(i))
		if i > 6000 && i%10 == 0 {
			write("heavy")
		}
	}
	sum.Finish(false)
	bytes := 0
	for _, c := range sum.Tables {
		bytes += c.Bytes
	}
	if first := sum.Tables[:2]; first[0].Name != "(others)" || first[1].Name != "s.heavy" || bytes != sum.Bytes {
		t.Errorf("got %+v and %+v first, of %d bytes; want (others) and s.heavy, of %d",
			first[0], first[1], bytes, sum.Bytes)
	}
}
