package salvage

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
)

// Fit says how many different values of a place are keys of a table, on the kept side.
type Fit struct {
	Values int `json:"values"`
	Found  int `json:"found"`
}

// refutes allows for a few rows that were deleted without their children.
func (f Fit) refutes() bool { return 10*f.Found < 9*f.Values }

func (f Fit) String() string {
	if f.Values == 0 {
		return "not tested on the kept data"
	}
	return fmt.Sprintf("%d of %d values are there", f.Found, f.Values)
}

// guessed says that a place may refer to a column.
type guessed struct {
	place
	target *Column
}

func (g guessed) name() string {
	return g.selector().text(".") + " > " + g.target.table.String() + "." + g.target.Name
}

func (s *Study) fit(at place, target *Column) Fit { return s.Fits[guessed{at, target}.name()] }

// The tests are bounded: they may run on a cluster that has just been through an incident.
const (
	sampledRows, sampledLost = 2000, 200
	testTime                 = 20 * time.Second // for all
)

// TestGuesses asks the kept data about each guess that the proposal will need. What is not answered stays untested.
func (s *Study) TestGuesses(ctx context.Context, session *db.Session) {
	batches, fits := batchesOf(s.guesses()), map[string]Fit{}
	ctx, cancel := context.WithTimeout(ctx, testTime)
	defer cancel()
	for i := 0; i < len(batches); i++ {
		batch := batches[i]
		err := session.Rows(ctx, fitQuery(batch), 1, func(r db.Row) {
			for k, g := range batch {
				fits[g.name()] = Fit{int(r.Num(0).V), int(r.Num(1 + k).V)}
			}
		})
		if db.Broken(err) {
			break
		}
		if err != nil && len(batch) > 1 { // the account may be denied only one of the tables
			batches = slices.AppendSeq(batches, slices.Chunk(batch, 1))
		}
	}
	if s.Fits == nil {
		s.Fits = fits
	}
	maps.Copy(s.Fits, fits)
}

// fitTest is a guess with lost values that would have to be old keys.
type fitTest struct {
	guessed
	lost []string
}

// guesses returns those between numbers.
func (s *Study) guesses() (all []*fitTest) {
	tests := map[place][]*fitTest{}
	testsOf := func(at place) []*fitTest {
		if _, known := tests[at]; !known {
			tests[at] = fitTests(at, s.candidates(at))
			all = append(all, tests[at]...)
		}
		return tests[at]
	}
	note := func(m mention) {
		made, removed := s.lost.made.at(s.lost.made.first[m.value]), s.kept.removed.at(s.kept.removed.first[m.value])
		for _, t := range testsOf(m.place) {
			if len(t.lost) == sampledLost {
				continue
			}
			value := "0"
			if s.lost.made.findFrom(made, t.target) == nil && s.kept.removed.findFrom(removed, t.target) == nil {
				value = m.value
			}
			if len(t.lost) == 0 || t.lost[len(t.lost)-1] != value {
				t.lost = append(t.lost, value)
			}
		}
	}
	for _, r := range s.lost.rows {
		for _, c := range r.table.Columns {
			if c.integer && !c.automatic() && !c.declared && r.sets(c.index) {
				r.eachMentionIn(r.After, c, note)
			}
		}
	}
	for _, c := range s.referrersOfRemoved() {
		if at := (place{column: c}); tests[at] == nil {
			all = append(all, fitTests(at, c.named)...)
		}
	}
	return all
}

func fitTests(at place, targets []*Column) (tests []*fitTest) {
	for _, target := range targets {
		if at.column.integer && target.integer && !at.column.table.guessed && !target.table.guessed {
			tests = append(tests, &fitTest{guessed: guessed{at, target}})
		}
	}
	return tests
}

// batchesOf puts together the tests that look up the same values.
func batchesOf(tests []*fitTest) (batches [][]*fitTest) {
	const most = 16
	type sample struct {
		place
		lost string
	}
	var alike lists.Groups[sample, *fitTest]
	for _, t := range tests {
		alike.Add(sample{t.place, strings.Join(t.lost, ",")}, t)
	}
	for _, key := range alike.Keys {
		batches = slices.AppendSeq(batches, slices.Chunk(alike.Of[key], most))
	}
	return batches
}

// fitQuery counts the values of the newest kept rows and of the lost ones, and for each test those that are keys.
func fitQuery(batch []*fitTest) string {
	g := batch[0]
	c, kind, order := g.column, "''", ""
	if c.kind != nil {
		kind = quote.Name(c.kind.Name)
	}
	if key := c.table.identity(); key != nil {
		order = " ORDER BY " + quote.Name(c.table.Columns[key[0]].Name) + " DESC"
	}
	var values strings.Builder
	fmt.Fprintf(&values, "SELECT DISTINCT v FROM (SELECT %s v, %s k FROM %s%s LIMIT %d) s WHERE v > 0 AND k = %s",
		quote.Name(c.Name), kind, c.table.name(), order, sampledRows, quote.Literal(g.kind))
	for _, value := range slices.Compact(slices.Sorted(slices.Values(g.lost))) {
		if n, _ := strconv.ParseInt(value, 10, 64); n > 0 {
			fmt.Fprint(&values, " UNION SELECT ", n)
		}
	}
	sums := make([]string, len(batch))
	for i, t := range batch {
		sums[i] = fmt.Sprintf("SUM(EXISTS (SELECT 1 FROM %s p WHERE p.%s = d.v))",
			t.target.table.name(), quote.Name(t.target.Name))
	}
	return fmt.Sprintf("SELECT COUNT(*), %s FROM (%s) d", strings.Join(sums, ", "), &values)
}
