package top

import (
	"math"
	"slices"
)

// Compare marks what has changed since an earlier period. What got worse comes first, then what got better.
func (r *Ranking) Compare(before *Ranking) {
	r.Before = &Period{before.From, before.To}
	earlier := make(map[string]*Statement, len(before.Statements))
	for _, s := range before.Statements {
		earlier[s.key] = s
	}
	var worse, better, same []*Statement
	for _, s := range r.Statements {
		was := earlier[s.key]
		delete(earlier, s.key)
		if was != nil {
			s.Before = &was.Figures
		}
		if s.Change = r.rise(&s.Figures, before, s.Before); s.Change != "" {
			worse = append(worse, s)
			continue
		}
		if was != nil {
			s.Change = opposite[before.rise(s.Before, r, &s.Figures)]
		}
		if s.Change != "" {
			better = append(better, s)
		} else {
			same = append(same, s)
		}
	}
	overflows := slices.ContainsFunc(r.Statements, isOthers) // so what seems gone may be there
	for _, was := range before.Statements {
		missing := earlier[was.key] != nil && !overflows && !isOthers(was)
		if missing && before.isGone(&was.Figures, r) {
			better = append(better, &Statement{
				Text: was.Text, Cut: was.Cut, Numbered: was.Numbered, Nodes: map[string]float64{},
				Change: Gone, Before: &was.Figures,
			})
		}
	}
	r.Statements = append(append(append(r.Statements[:0], worse...), better...), same...)
}

var opposite = map[Change]Change{Slower: Faster, Busier: Quieter}

// rise returns how a statement's figures f exceed those that it has in another ranking, if it is there.
func (r *Ranking) rise(f *Figures, other *Ranking, there *Figures) Change {
	const ratio = 1.5
	longer, atLeast := r.seconds()/other.seconds(), f.Seconds-f.Margin*r.Seconds
	switch {
	case atLeast < r.Seconds/100: // it does not matter, or may be chance
		return ""
	case there == nil:
		return New
	case there.Mean.Known && f.Mean.V > ratio*there.Mean.V:
		return Slower
	case atLeast <= ratio*longer*(there.Seconds+there.Margin*other.Seconds):
		return ""
	case f.Calls.Known && fewest(float64(f.Calls.V)) <= longer*float64(there.Calls.V):
		return ""
	}
	return Busier
}

// isGone reports whether a statement mattered, and was frequent enough to be expected in a later ranking.
func (r *Ranking) isGone(f *Figures, later *Ranking) bool {
	expected := float64(f.Calls.V) * later.seconds() / r.seconds()
	return r.rise(f, later, nil) == New && (!f.Calls.Known || fewest(expected) > 0)
}

// fewest is a count less two standard errors: whether a rare call falls into a period is chance.
func fewest(calls float64) float64 { return calls - 2*math.Sqrt(calls) }

func (r *Ranking) seconds() float64 { return Period{r.From, r.To}.seconds() }
