package ddlimpact

import (
	"errors"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model/ddl"
)

func TestUpdatesOfOneColumnDoNotLengthenQueriesOfAnother(t *testing.T) {
	query := func(updates int, column string) (string, error) {
		m := offline(t)
		_, err := m.judge(t.Context(), oneRowWrites("UPDATE big SET k = 1 WHERE id = %d", updates))
		must(t, err)
		return m.tables[ddl.Name{Schema: "app", Table: "big"}].readable(column)
	}
	want, err := query(1, "id")
	must(t, err)
	if got, err := query(200, "id"); got != want || err != nil {
		t.Errorf("got %.80q and %v, want %q", got, err, want)
	}
	if _, err := query(200, "k"); !errors.Is(err, errTooOften) {
		t.Errorf("got %v, want that no query is made which a server would refuse", err)
	}
}

func TestAServerNeedNotMergeALongChainOfComputedValues(t *testing.T) {
	for format, want := range map[string]int{"k + 1": 2, "1": 0} {
		m := offline(t)
		_, err := m.judge(t.Context(), oneRowWrites("UPDATE big SET k = "+format+" WHERE id = %d", 20))
		must(t, err)
		query, err := m.tables[ddl.Name{Schema: "app", Table: "big"}].readable("k")
		must(t, err)
		if got := strings.Count(query, " LIMIT "); got != want {
			t.Errorf("k = %s: %d subqueries are kept from merging, want %d", format, got, want)
		}
	}
}
