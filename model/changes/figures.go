package changes

import (
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/model/topsql"
)

func statements(before, after *period) (rows []Row) {
	keyOf := keysOf(slices.Concat(before.statements, after.statements))
	groups := map[string][2][]*use{}
	for side, p := range [2]*period{before, after} {
		for i := range p.statements {
			u := &p.statements[i]
			if u.Kind != topsql.Statement || threads.DefinesTables(u.Text) {
				continue
			}
			key := keyOf(u.Text)
			group := groups[key]
			group[side] = append(group[side], u)
			groups[key] = group
		}
	}
	all := [2]topsql.Usage{before.whole(), after.whole()}
	for key, group := range groups {
		row := Row{Kind: Statement, Name: key, Statement: slices.Concat(group[1], group[0])[0].Row}
		var was, is []model.Real
		row.Before, was = before.usageOf(group[0], all[0])
		row.After, is = after.usageOf(group[1], all[1])
		row.Change, row.Graph = topsql.Compare(row.Before, row.After), slices.Concat(was, is)
		if before.counted != after.counted && row.Change != topsql.Failing && !row.showsInSamples() {
			row.Change = topsql.TooFew
		}
		if row.Change == topsql.Failing { // Its time may fall, since a call that fails does less.
			row.Graph = nil
		}
		if row.Change.Worse() {
			row.Accounts = accountsOf(&row, slices.Concat(group[1], group[0]), before, after)
		}
		rows = append(rows, row)
	}
	return rows
}

// showsInSamples reports whether one sample a second would have caught a statement, so that it has not just come or
// gone with the counters.
func (r *Row) showsInSamples() bool {
	const leastSightings = 10
	return max(r.Before.Load(), r.After.Load())*min(r.Before.Length, r.After.Length) >= leastSightings
}

// keysOf gives one key to a statement of which samples have read only the start, and to all that begin like it. How
// much is read depends on the pane that was open, and that must not look like a change.
func keysOf(uses []use) func(text string) string {
	var starts []string
	for i := range uses {
		start, cut := strings.CutSuffix(uses[i].Text, sqltext.CutMark)
		if start != "" && (uses[i].partial || (cut && uses[i].usage.Sampled)) { // a text cut between clauses looks whole
			starts = append(starts, start)
		}
	}
	slices.Sort(starts)
	return func(text string) string {
		for _, start := range starts {
			if strings.HasPrefix(text, start) {
				return start + sqltext.CutMark
			}
		}
		return text
	}
}

// whole returns the usage of a statement that has not run.
func (p *period) whole() topsql.Usage {
	all := topsql.Usage{Length: p.seconds, Sampled: p.mayMiss}
	for i := range p.statements {
		u := &p.statements[i].usage
		all.Whole += u.Time
		if !u.Sampled {
			all.AllCalls += u.Calls
		}
	}
	return all
}

func (p *period) usageOf(uses []*use, sum topsql.Usage) (topsql.Usage, []model.Real) {
	sum.Sampled = sum.Sampled && len(uses) == 0
	var loads [Steps]float64
	for _, u := range uses {
		sum.Time, sum.Calls, sum.Failed = sum.Time+u.usage.Time, sum.Calls+u.usage.Calls, sum.Failed+u.usage.Failed
		sum.Sampled = sum.Sampled || u.usage.Sampled
		for step, load := range u.loads {
			loads[step] += load
		}
	}
	return sum, p.graph(func(step int) float64 { return loads[step] })
}

// accountsOf says whose statement has changed. Digests have no account, and samples seldom catch a short statement. But
// its calls and errors are also in the counters of its account.
func accountsOf(r *Row, uses []*use, before, after *period) (seen []string) {
	for _, u := range uses {
		for _, name := range u.Accounts {
			seen = lists.AppendNew(seen, name)
		}
	}
	fails := r.Change == topsql.Failing
	if r.After.Sampled || r.Change == topsql.Slower || (len(seen) == 1 && !fails) {
		return seen
	}
	rise := r.After.Rate() - r.Before.Rate()
	count := func(a *accountUse) float32 { return a.Calls }
	if fails {
		rise = r.After.Failed/r.After.Length - r.Before.Failed/r.Before.Length
		count = func(a *accountUse) float32 { return a.Failed }
	}
	var enough, alike []string
	for name, a := range after.accounts {
		own := float64(count(a)) / after.seconds
		if was := before.accounts[name]; was != nil {
			own -= float64(count(was)) / before.seconds
		}
		if own >= rise/2 {
			enough = append(enough, name)
		}
		if own >= rise/2 && own <= 2*rise {
			alike = append(alike, name)
		}
	}
	switch {
	case len(enough) == 1:
		return enough
	case len(alike) == 1 && fails: // More calls of the others may be just more visitors.
		return alike
	}
	return seen
}

func accounts(before, after *period) (rows []Row) {
	names := maps.Clone(before.accounts)
	maps.Copy(names, after.accounts)
	for name := range names {
		row := Row{Kind: Account, Name: name}
		var was, is []model.Real
		row.Before, was = before.usageOfAccount(name)
		row.After, is = after.usageOfAccount(name)
		row.Change, row.Graph = topsql.Compare(row.Before, row.After), slices.Concat(was, is)
		rows = append(rows, row)
	}
	return rows
}

func (p *period) usageOfAccount(name string) (topsql.Usage, []model.Real) {
	a, watched := p.accounts[name], 0.0
	if a == nil {
		a = &accountUse{}
	}
	for _, seconds := range p.watched {
		watched += seconds
	}
	load := float64(a.Seconds) / max(watched, 1e-9)
	return topsql.Usage{Length: p.seconds, Time: load * p.seconds, Calls: float64(a.Sightings), Sampled: true},
		p.graph(func(step int) float64 { return a.busy[step] / p.watched[step] })
}
