package splitbrain

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestADeclarationEndsOnlyIfTheNodesHaveServedSince(t *testing.T) {
	losers := []string{"db2:3306", "db3:3306"}
	for name, c := range map[string]struct {
		declared, later string
		givenUp         bool
	}{
		"they stay silent":             {"db1 (db2) (db3)", "db1 (db2) (db3)", true},
		"they were only cut off":       {"db1 (db2) (db3)", "db1 db2+db3", false},
		"they were given up in person": {"db1 db2+db3", "db1 db2+db3", true},
	} {
		b, later := New(""), snapshotOf(time.Minute, c.later)
		if err := b.GiveUp(snapshotOf(0, c.declared), losers, noon); err != nil {
			t.Fatal(err)
		}
		galera.Complete(later)
		b.Fill(later)
		isApart := func(p model.Parting) bool { return p.Side(losers[0]) >= 0 }
		if slices.ContainsFunc(losers, later.GivenUp) != c.givenUp || !slices.ContainsFunc(later.Partings, isApart) {
			t.Errorf("%s: got %+v, want them apart, and given up: %t", name, later.Partings, c.givenUp)
		}
		if err := b.GiveUp(later, losers, later.At); err != nil {
			t.Fatal(err)
		}
		last := snapshotOf(time.Hour, c.later)
		galera.Complete(last)
		if b.Fill(last); !last.GivenUp(losers[0]) {
			t.Errorf("%s: got %+v, want a second choice to hold", name, last.Partings)
		}
	}
}

func TestAnSSTAmongNodesThatWereDeclaredDeadDoesNotHideThatTheyServe(t *testing.T) {
	losers, copied := []string{"db2:3306", "db3:3306"}, noon.Add(30*time.Second)
	for donor, reopened := range map[string]bool{"db3:3306": true, "db1:3306": false, "not yet known": false} {
		var r record
		r.giveUp(snapshotOf(0, "db1 (db2) (db3)"), losers, losers, "", noon)
		later := snapshotOf(time.Minute, "db1 db2 (db3)")
		galera.Complete(later)
		if later.Node(donor) != nil {
			r.applySST(later, losers[0], donor, copied)
		}
		if got := r.endPresumptions(later, map[string]*Log{losers[0]: {Copied: copied}}); got != reopened {
			t.Errorf("with the donor %s, the choice is opened again: %t", donor, got)
		}
	}
}

func TestAnSSTFromADonorThatWasDeclaredDeadGivesNobodyUp(t *testing.T) {
	losers, copied := []string{"db2:3306", "db3:3306"}, noon.Add(30*time.Second)
	for joiner, now := range map[string]string{"db2:3306": "db1 db2 (db3)", "db4:3306": "db1 (db2) (db3) db4"} {
		var r record
		r.giveUp(snapshotOf(0, "db1 (db2) (db3)"), losers, losers, "", noon)
		later := snapshotOf(time.Minute, now)
		galera.Complete(later)
		for range 3 { // snapshots and logs come in turn
			r.endPresumptions(later, nil)
			r.applySST(later, joiner, losers[1], copied)
		}
		for _, p := range r.Partings {
			if open := p.resolve(later); open != nil {
				later.Partings = append(later.Partings, *open)
			}
		}
		if later.GivenUp(joiner) || len(r.Partings) != 2 {
			t.Errorf("%s: %+v", joiner, later.Partings)
		}
	}
}
