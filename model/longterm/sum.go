package longterm

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
)

// Sum merges intervals, the oldest first, into one. Peaks stay. Its texts are printable, whatever a file had.
func Sum(all []Interval) Interval {
	sum := Interval{Nodes: map[string]Values{}}
	if len(all) == 0 {
		return sum
	}
	sum.From = all[0].From
	for i := range all {
		in := &all[i]
		if in.To.After(sum.To) {
			sum.To = in.To
		}
		sum.Watched, sum.Stopped, sum.Unseen = sum.Watched+in.Watched, sum.Stopped+in.Stopped, sum.Unseen+in.Unseen
		sum.addValues(in)
		for _, e := range in.Edits {
			sum.Edits = addEdit(sum.Edits, e.printable())
		}
		for _, e := range in.Incidents {
			sum.Incidents = addIncident(sum.Incidents, e)
		}
		if in.DataBytes > 0 {
			sum.DataBytes, sum.Tables = in.DataBytes, in.Tables
		}
	}
	sum.Work = SumWork(all)
	return sum
}

// leastOfMinute is the seconds that a minute needs to be a peak. The mean of fewer may be a burst.
const leastOfMinute = 30

func (i *Interval) addValues(next *Interval) {
	isMinute := next.Busiest == nil && next.To.Sub(next.From) < 2*time.Minute
	for node, values := range next.Nodes {
		if i.Nodes[node] == nil {
			i.Nodes[node] = make(Values, len(values))
		}
		for name, v := range values {
			if isMinute && v.Seconds >= leastOfMinute {
				v.Peak, v.PeakAt = v.Mean, next.From.Truncate(time.Minute).Unix()
			}
			i.Nodes[node][name] = i.Nodes[node][name].with(v)
		}
	}
	busiest := next.Busiest
	if isMinute && next.Watched >= leastOfMinute {
		busiest = next
	}
	if busiest != nil && (i.Busiest == nil || busiest.isBusierThan(i.Busiest)) {
		i.Busiest = busiest.onlyLoad()
	}
}

func (v Value) with(next Value) Value {
	if seconds := v.Seconds + next.Seconds; seconds > 0 {
		v.Mean, v.Seconds = v.Mean+(next.Mean-v.Mean)*(next.Seconds/seconds), seconds
	} else {
		v.Mean = next.Mean
	}
	if next.PeakAt != 0 && (v.PeakAt == 0 || next.Peak > v.Peak) {
		v.Peak, v.PeakAt = next.Peak, next.PeakAt
	}
	return v
}

func (i *Interval) isBusierThan(other *Interval) bool {
	by := func(m metrics.Metric) int { return cmp.Compare(i.Total(m).V, other.Total(m).V) }
	return cmp.Or(by(metrics.ServerCores), by(metrics.Connections)) > 0
}

// onlyLoad copies what tells whether the other nodes could have taken the clients of one.
func (i *Interval) onlyLoad() *Interval {
	load := &Interval{From: i.From, To: i.To, Watched: i.Watched, Nodes: map[string]Values{}}
	for node := range i.Nodes {
		load.Nodes[node] = Values{}
		for _, m := range []metrics.Metric{metrics.CPU, metrics.ServerCores, metrics.Connections} {
			if v, known := i.Value(node, m); known {
				load.Nodes[node][m.String()] = v
			}
		}
	}
	return load
}

// addIncident joins the sightings of a rule on the same nodes that follow each other.
// The worst of them gives the text.
func addIncident(all []model.Event, next model.Event) []model.Event {
	const pause, recent = 20 * time.Second, 50
	next.Text = model.Printable(next.Text, 1000)
	for i := len(all) - 1; i >= max(len(all)-recent, 0); i-- {
		known := &all[i]
		isSame := known.Rule == next.Rule && slices.Equal(known.Nodes, next.Nodes)
		if !isSame || next.At.Sub(known.At.Add(known.Lasted)) > pause {
			continue
		}
		known.Lasted = max(known.Lasted, next.At.Add(next.Lasted).Sub(known.At))
		if next.Level > known.Level {
			known.Level, known.Text, known.Marks = next.Level, next.Text, next.Marks
		}
		return all
	}
	return append(all, next)
}

// SumWork is Sum for the statements and accounts alone. Both are sorted by their time.
func SumWork(all []Interval) (sum Work) {
	statements, accounts := map[string]int{}, map[string]int{}
	for i := range all {
		w := &all[i].Work
		sum.Covered, sum.Blind, sum.Uncounted = sum.Covered+w.Covered, sum.Blind+w.Blind, sum.Uncounted+w.Uncounted
		for k := range w.Statements {
			s := &w.Statements[k]
			if _, known := statements[s.Text]; !known {
				statements[s.Text] = len(sum.Statements)
				first := Statement{Text: model.Printable(s.Text, 8192), Schema: model.Printable(s.Schema, 256)}
				sum.Statements = append(sum.Statements, first)
			}
			sum.Statements[statements[s.Text]].add(s)
		}
		for _, a := range w.Accounts {
			if _, known := accounts[a.Name]; !known {
				accounts[a.Name] = len(sum.Accounts)
				sum.Accounts = append(sum.Accounts, Account{Name: model.Printable(a.Name, 256)})
			}
			to := &sum.Accounts[accounts[a.Name]]
			to.Seconds, to.Sightings = to.Seconds+a.Seconds, to.Sightings+a.Sightings
			to.Calls, to.Failed = to.Calls+a.Calls, to.Failed+a.Failed
		}
	}
	slices.SortStableFunc(sum.Statements, func(a, b Statement) int { return cmp.Compare(b.Seconds, a.Seconds) })
	slices.SortStableFunc(sum.Accounts, func(a, b Account) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return sum
}

func (s *Statement) add(o *Statement) {
	const mostAccounts = 4
	s.Seconds, s.Guessed, s.Sightings = s.Seconds+o.Seconds, s.Guessed+o.Guessed, s.Sightings+o.Sightings
	s.Calls, s.Failed, s.Partial = s.Calls+o.Calls, s.Failed+o.Failed, s.Partial || o.Partial
	s.Examined, s.Sent, s.Changed = s.Examined+o.Examined, s.Sent+o.Sent, s.Changed+o.Changed
	for _, name := range o.Accounts {
		if s.Text != "" && len(s.Accounts) < mostAccounts && !slices.Contains(s.Accounts, name) {
			s.Accounts = lists.AppendNew(s.Accounts, model.Printable(name, 256))
		}
	}
	for _, part := range o.Nodes {
		if at := slices.IndexFunc(s.Nodes, func(n NodeTime) bool { return n.Name == part.Name }); at >= 0 {
			s.Nodes[at].Seconds += part.Seconds
			continue
		}
		s.Nodes = append(s.Nodes, NodeTime{model.Printable(part.Name, 256), part.Seconds})
	}
}

// Trim cuts the lists to what is stored. Each statement with a hundredth of the time or a twentieth of the calls or
// errors stays, which is what a comparison can name.
func (i *Interval) Trim() {
	const mostEdits, mostIncidents = 200, 100
	var rest []Statement
	i.Statements, rest = heaviest(i.Statements, []ranking[Statement]{
		{100, func(s *Statement) float32 { return s.Seconds }},
		{20, func(s *Statement) float32 { return s.Calls }},
		{20, func(s *Statement) float32 { return s.Failed }},
	})
	if len(rest) > 0 {
		var others Statement
		for k := range rest {
			others.add(&rest[k])
		}
		i.Statements = append(i.Statements, others)
	}
	i.Accounts, _ = heaviest(i.Accounts, []ranking[Account]{
		{20, func(a *Account) float32 { return a.Seconds }},
		{20, func(a *Account) float32 { return a.Calls }},
		{20, func(a *Account) float32 { return a.Failed }},
	})
	i.Edits, _ = heaviest(i.Edits, []ranking[Edit]{{mostEdits, (*Edit).weight}})
	i.Incidents, _ = heaviest(i.Incidents, []ranking[model.Event]{{mostIncidents, func(e *model.Event) float32 {
		return float32(e.Level)*1e5 + float32(e.Lasted.Seconds())
	}}})
}

// ranking keeps so many things by a weight.
type ranking[T any] struct {
	keep   int
	weight func(*T) float32
}

// heaviest splits things into those that any ranking keeps and the rest. Both stay in their order.
func heaviest[T any](all []T, rankings []ranking[T]) (kept, rest []T) {
	order, stays := make([]int, len(all)), make([]bool, len(all))
	for i := range order {
		order[i] = i
	}
	for _, r := range rankings {
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(r.weight(&all[b]), r.weight(&all[a])) })
		for _, i := range order[:min(r.keep, len(order))] {
			stays[i] = stays[i] || r.weight(&all[i]) > 0
		}
	}
	for i := range all {
		if stays[i] {
			kept = append(kept, all[i])
		} else {
			rest = append(rest, all[i])
		}
	}
	return kept, rest
}
