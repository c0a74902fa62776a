package salvage

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// drawnApplication has tables of people and things, a chain of keys, and a table of links with misleading names.
type drawnApplication struct {
	*story
	r       *rand.Rand
	first   map[string]int
	targets map[string][]string // by column of link: the tables to which it refers in turn; none for a quantity
	truth   map[int64][]string  // by the seqno of a lost link: the table of each column
}

var (
	drawnTables = []string{"member", "orders", "ticket"}
	drawnNames  = []string{"member_id", "order_id", "ticket_id", "quantity", "sort_order", "status", "ref", "about"}
)

func drawApplication(seed uint64) (*drawnApplication, []string) {
	a := &drawnApplication{
		r: rand.New(rand.NewPCG(seed, 101)), first: map[string]int{}, targets: map[string][]string{},
		truth: map[int64][]string{},
	}
	names := slices.Clone(drawnNames)
	a.r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	names = names[:4]
	a.story = newStory("member member_id+", "orders id+", "ticket id+", "profile member_id",
		"link id+ "+strings.Join(names, " "))
	for _, table := range drawnTables {
		a.first[table] = []int{1, 1, 20, 300, 2000, 7000}[a.r.IntN(6)]
	}
	for _, name := range names {
		for _, i := range a.r.Perm(len(drawnTables))[:a.r.IntN(3)] {
			a.targets[name] = append(a.targets[name], drawnTables[i])
		}
	}
	return a, names
}

// trade has each request make some rows, and a link to the newest of each table.
func (a *drawnApplication) trade(write func(int, ...string), names []string, requests int, lost bool) {
	newest := map[string]int{}
	for request := range requests {
		var changes, values, truth []string
		for k, table := range drawnTables {
			for made := 0; newest[table] == 0 || made < a.r.IntN(k+2); made++ {
				newest[table] = max(newest[table]+1, a.first[table])
				changes = append(changes, fmt.Sprint("+", table, " ", newest[table]))
				if table == "member" {
					changes = append(changes, fmt.Sprint("+profile ", newest[table]))
				}
			}
		}
		for _, name := range names {
			value, table := 1+a.r.IntN(4), ""
			if targets := a.targets[name]; targets != nil {
				table = targets[request%len(targets)]
				value = max(newest[table]-a.r.IntN(2)*a.r.IntN(9), a.first[table])
			}
			values, truth = append(values, strconv.Itoa(value)), append(truth, table)
		}
		write(request, append(changes, fmt.Sprintf("+link %d,%s", 90000+request, strings.Join(values, ",")))...)
		if lost {
			a.truth[int64(len(a.Lost.Transactions))] = truth
		}
	}
}

// fits answers as kept data would whose tables have all ids from 1 on, and whose links have used each old one.
func (a *drawnApplication) fits() map[string]Fit {
	fits := map[string]Fit{}
	for _, g := range NewStudy(&a.Saved).guesses() {
		values, targets := 4, a.targets[g.column.Name]
		if g.column.table.Table == "profile" {
			targets = []string{"member"}
		}
		for _, table := range targets {
			values = max(values, a.first[table]+many)
		}
		keys := cmp.Or(a.first[g.target.table.Table], a.first["member"]) + many
		fits[g.name()] = Fit{Values: values, Found: min(values, keys)}
	}
	return fits
}

// pointsRight reports whether a value of a restored row would point at the row that it meant.
// table is "" for a quantity.
func (p *Plan) pointsRight(r *row, c *Column, table string) bool {
	value := c.text(r.at(r.After, c.index))
	var moving []*id
	for m := range r.mentions() {
		if m.column == c && !m.before {
			moving = p.moving(r, m)
		}
	}
	if table == "" {
		return moving == nil
	}
	made := slices.Collect(p.lost.made.chain(p.lost.made.first[value]))
	meant := made[slices.IndexFunc(made, func(d *id) bool { return d.column.table.Table == table })]
	follows := slices.Contains(moving, meant) || (moving == nil && !p.moves[meant.number])
	return follows && p.pieceOf[meant.row.entry.index].blamed == nil
}

func TestNoRestoredValuePointsAtAnotherRow(t *testing.T) {
	const seeds, requests = 400, 20
	restored := 0
	for seed := range uint64(seeds) {
		a, names := drawApplication(seed)
		a.trade(a.lost, names, requests, true)
		a.trade(a.kept, names, requests/2, false)
		a.Fits = a.fits()
		study := NewStudy(&a.Saved)
		text := written(study.Propose(false).Write)
		rules, err := study.ParseRules([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		p := study.NewPlan(rules, false)
		for _, r := range p.lost.rows {
			truth := a.truth[r.entry.Seqno]
			if r.table.Table == "profile" {
				truth = []string{"member"}
			}
			if p.pieceOf[r.entry.index].blamed != nil {
				continue
			}
			for i, table := range truth {
				if c := r.table.Columns[len(r.table.Columns)-len(truth)+i]; !p.pointsRight(r, c, table) {
					t.Fatalf("seed %d: %s of seqno %d meant %q; %v %v\n%s", seed, c, r.entry.Seqno, table, a.targets, a.first, text)
				}
			}
			restored += len(truth) / len(names)
		}
	}
	if t.Logf("%d of %d requests are restored", restored, seeds*requests); restored == 0 {
		t.Error("so the property holds for nothing")
	}
}
