package top

import (
	"slices"

	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/topsql"
)

// Compare marks what has changed since an earlier period. What got worse comes first, then what got better.
func (r *Ranking) Compare(before *Ranking) {
	r.Before = &Period{before.From, before.To}
	earlier := make(map[string]*Statement, len(before.Statements))
	for _, s := range before.Statements {
		earlier[s.key] = s
	}
	var worse, better, same []*Statement
	r.allCalls = r.calls()
	for _, s := range r.Statements {
		was := earlier[s.key]
		delete(earlier, s.key)
		if was != nil {
			s.Before = &was.Figures
		}
		s.Change = topsql.Compare(before.usage(was), r.usage(s))
		if s.Change == topsql.TooFew && s.sightings == 0 { // A rare call that was counted needs no remark.
			s.Change = topsql.Same
		}
		switch {
		case s.Change.Worse():
			worse = append(worse, s)
		case s.Change.Certain():
			better = append(better, s)
		default:
			same = append(same, s)
		}
	}
	overflows := slices.ContainsFunc(r.Statements, isOthers) // so what seems gone may be there
	for _, was := range before.Statements {
		if earlier[was.key] == nil || overflows || isOthers(was) {
			continue
		}
		if change := topsql.Compare(before.usage(was), r.usage(nil)); change.Certain() {
			better = append(better, &Statement{
				Text: was.Text, Cut: was.Cut, Numbered: was.Numbered, Nodes: map[string]float64{},
				Change: change, Before: &was.Figures,
			})
		}
	}
	r.Statements = append(append(append(r.Statements[:0], worse...), better...), same...)
}

// usage returns the figures of a statement, which is nil if the ranking lacks it.
func (r *Ranking) usage(s *Statement) topsql.Usage {
	u := topsql.Usage{Length: r.watched, Whole: r.Seconds, AllCalls: r.allCalls, Sampled: r.mayMiss}
	if s == nil {
		return u
	}
	u.Time, u.Calls, u.Sampled = s.Seconds, float64(s.Calls.V), s.sightings > 0
	u.Failed = float64(s.Failed.V)
	if u.Sampled {
		u.Calls = s.sightings
	}
	return u
}

func (r *Ranking) calls() (sum float64) {
	for _, s := range r.Statements {
		if s.sightings == 0 {
			sum += float64(s.Calls.V)
		}
	}
	return sum
}

// NameAccounts says whose statements got worse.
func (r *Ranking) NameAccounts(rows []changes.Row) {
	accounts := map[string][]string{}
	for i := range rows {
		if rows[i].Kind == changes.Statement {
			accounts[foldTables(rows[i].Name)] = rows[i].Accounts
		}
	}
	for _, s := range r.Statements {
		if s.Change.Worse() {
			s.Accounts = accounts[s.key]
		}
	}
}
