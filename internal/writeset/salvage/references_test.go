package salvage

import (
	"testing"

	"github.com/galeratop/galeratop/internal/writeset"
)

func TestWordsNameATableOnlyWithoutARival(t *testing.T) {
	following := func(table string) *tally {
		return &tally{column: &Column{table: &Definition{Name: writeset.Name{Table: table}}}, newest: []string{"7", "8", "9"}}
	}
	orders, purchases, items := following("orders"), following("purchase_orders"), following("items")
	type tallies = []*tally
	for name, c := range map[string]struct {
		hit, fitting tallies
		want         *Column
	}{
		"it stands alone":                     {tallies{orders}, tallies{orders}, orders.column},
		"another table is refuted":            {tallies{orders, items}, tallies{orders}, orders.column},
		"another table fits":                  {tallies{orders, items}, tallies{orders, items}, nil},
		"it is refuted itself":                {tallies{orders}, nil, nil},
		"the words name a refuted table, too": {tallies{orders, purchases}, tallies{orders}, nil},
	} {
		if got := wordedTarget(place{pattern: "order " + idMark}, c.hit, c.fitting); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
