package salvage

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
)

// savedPart is what one node has of a side that began at seqno 11.
type savedPart struct {
	node        string
	first, last int64
	side        uint64
	stayed      []string
}

func (p savedPart) save(t *testing.T) string {
	t.Helper()
	s := Saved{Lost: &sides.Side{Node: p.node, History: "h"}, Kept: &sides.Side{}, Stayed: p.stayed}
	if p.first > 11 {
		s.Lost.Gaps = writeset.Ranges{{First: 11, Last: p.first - 1}}
	}
	for seqno := p.first; seqno <= p.last; seqno++ {
		s.Lost.Transactions = append(s.Lost.Transactions, &writeset.Transaction{Seqno: seqno, ID: p.side + uint64(seqno)})
	}
	path, err := s.Save(t.TempDir(), time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func TestAllFilesOfASideAreReadInAnyOrder(t *testing.T) {
	early := savedPart{node: "db1", first: 11, last: 20, stayed: []string{"db2"}}
	for name, c := range map[string]struct {
		other                          savedPart
		transactions, notes, unrelated int
		gaps                           writeset.Ranges
	}{
		"one wrote longer":       {other: savedPart{node: "db2", first: 11, last: 30}, transactions: 20},
		"its gcache has wrapped": {other: savedPart{node: "db2", first: 15, last: 30}, transactions: 20},
		"neither has some seqnos": {
			other: savedPart{node: "db2", first: 26, last: 30}, transactions: 15, gaps: writeset.Ranges{{First: 21, Last: 25}},
		},
		"the last node is not saved": {other: early, transactions: 10, notes: 1},
		"another side": {
			other:        savedPart{node: "db2", first: 11, last: 20, side: 1000, stayed: []string{"db5"}},
			transactions: 10, notes: 1, unrelated: 1,
		},
	} {
		a, b := early.save(t), c.other.save(t)
		for _, paths := range [][]string{{a, b}, {b, a}} {
			all, unrelated, err := Gather(paths[0], paths[1:])
			if err != nil {
				t.Fatal(err)
			}
			got := [...]int{len(all.Lost.Transactions), len(all.Lost.Notes), len(unrelated)}
			if got != [...]int{c.transactions, c.notes, c.unrelated} || !slices.Equal(all.Lost.Gaps, c.gaps) {
				t.Errorf("%s: got %v and the gaps %v, want %+v", name, got, all.Lost.Gaps, c)
			}
		}
	}
}

func TestTheSaveBeforeARestoredNodeRanDoesNotHideItsHistory(t *testing.T) {
	saved := func(history string) *Saved { return &Saved{Lost: &sides.Side{}, Kept: &sides.Side{History: history}} }
	for _, order := range [][2]string{{"", "new"}, {"new", ""}} {
		all := saved(order[0])
		if all.add(saved(order[1])); all.Kept.History != "new" {
			t.Errorf("%q: got the history %q", order, all.Kept.History)
		}
	}
}
