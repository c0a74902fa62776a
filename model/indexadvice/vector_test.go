package indexadvice_test

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/indexadvice"
)

func TestAVectorSearchIsJudgedByItsIndex(t *testing.T) {
	const (
		search = "id FROM orders ORDER BY VEC_DISTANCE_COSINE(v, 0x00) LIMIT 5"
		all    = `"table": {"table_name": "orders", "access_type": "ALL", "rows": 10000}`
		scan   = `{"query_block": {"select_id": 1, "read_sorted_file": {"filesort": {"sort_key": "d", ` + all + `}}}}`
	)
	const nearest = `{"query_block": {"table": {"table_name": "orders", "access_type": "index", "key": "v", "rows": 5}}}`
	for _, c := range []struct {
		statement, plan string
		want            indexadvice.Code
	}{
		{"SELECT " + search, nearest, indexadvice.FewRows},
		{"SELECT " + search, scan, indexadvice.VectorSearch},
		{"SELECT /*+ NO_INDEX(orders v) */ " + search, scan, indexadvice.Hint},
		{"SELECT id FROM orders", scan, indexadvice.NoAdvice},
	} {
		tables := shop(7, ddl.Index{Name: "v", Kind: ddl.Vector, Parts: []ddl.Part{{Column: "v"}}})
		analysis := indexadvice.Analyse(must(indexadvice.ReadPlan(c.plan)), c.statement, "shop", tables, time.Now())
		if got := analysis.Advise(nil, nil).Reasons; len(got) != 1 || got[0].Code != c.want {
			t.Errorf("%s: want %s, got %+v", c.statement, c.want, got)
		}
	}
}

func TestAPlaceholderInADistanceGetsAVector(t *testing.T) {
	const text = "SELECT VEC_DISTANCE(?, o.v), VEC_DISTANCE_COSINE(o.v, ?), " +
		"VEC_DISTANCE(v, VEC_FROMTEXT(?)), ? FROM orders o"
	got := must(indexadvice.WithTypicalValues(text, "shop", shop(7), nil))
	if strings.Count(got, "0x") != 2 || strings.Count(got, "'1'") != 2 {
		t.Error(got)
	}
}
