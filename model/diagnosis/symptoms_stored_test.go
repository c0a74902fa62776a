package diagnosis

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

// insertsIntoMemory has db2's clients try 40 INSERTs a second on a MEMORY table, while nothing else is written.
func insertsIntoMemory(stored *model.StoredRows) change {
	return func(_ int, a, b, c *model.Node) {
		allOf(func(n *model.Node) {
			count(n, nil)
			clear(n.Sample.Counts.Of[:])
		}, a, b, c)
		counts := b.Sample.Counts
		for _, counter := range []model.Counter{
			model.CountStatements, model.CountCommands, model.CountWrites, model.CountRows, model.CountTableLocks,
		} {
			counts.Of[counter] = 40
		}
		counts.Inserts, counts.RowsInserted, b.Found.Stored = 40, 40, stored
	}
}

func TestWritesStayOnlyIfRowsWereStored(t *testing.T) {
	const table = "shop.log"
	steady, full := &model.StoredRows{Whole: true}, &model.StoredRows{Whole: true, Full: []string{table}}
	grown := &model.StoredRows{Whole: true, Changed: []string{table}}
	updates := func(_ int, _, b, _ *model.Node) { b.Sample.Counts.Of[model.CountRows] += 40 }
	failedLocks := tallying(
		model.Tally{Kind: model.TallyTable, Name: table, Count: 41},
		model.Tally{Kind: model.TallyVerb, Name: "insert", Count: 40, Failed: 40})
	for name, c := range map[string]struct {
		stage          change
		want, not, has string
	}{
		"full":           {insertsIntoMemory(full), "statements-fail", "writes-stay", table},
		"duplicate keys": {insertsIntoMemory(steady), "statements-fail", "writes-stay", "db2"},
		"counted errors": {together(insertsIntoMemory(full), failedLocks), "statements-fail", "writes-stay", table},
		"stored":         {insertsIntoMemory(grown), "writes-stay", "statements-fail", table},
		"upserts":        {together(insertsIntoMemory(steady), updates), "writes-stay", "statements-fail", "db2"},
		"tables unread":  {insertsIntoMemory(&model.StoredRows{}), "writes-stay", "statements-fail", "fail"},
	} {
		s := diagnosed(Rules(), 12, c.stage)
		if f := findingOf(s, c.want); f == nil || !strings.Contains(f.Title, c.has) || findingOf(s, c.not) != nil {
			t.Errorf("%s: want %s with %q and no %s, got %+v", name, c.want, c.has, c.not, s.Findings)
		}
	}
}

func TestNoClaimIsMadeWhileTheRowsAreCounted(t *testing.T) {
	listed := func(_ int, _, b, _ *model.Node) {
		b.Sample.Slow.Tallies = &model.Tallies{Unreplicated: []model.UnreplicatedTable{{Name: "shop.log"}}}
	}
	for seconds, want := range map[int]bool{5: false, 12: true} {
		s := diagnosed(Rules(), seconds, together(insertsIntoMemory(nil), listed))
		if got := findingOf(s, "writes-stay") != nil; got != want {
			t.Errorf("after %d s without a count, want writes-stay %v, got %+v", seconds, want, s.Findings)
		}
	}
}
