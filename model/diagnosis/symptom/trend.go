package symptom

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// A trend is a symptom once it has these. Fewer, slower or shorter is what healthy clusters have too.
const (
	leastEvents = 5
	leastRate   = 0.75 // a second: a client that retries once a second is above it
	leastSpans  = 3
	leastLength = 2 * time.Second
	overAfter   = 3 * time.Second // without an event
)

// measure is one way in which a server shows a symptom. It has either counts or tallies.
type measure struct {
	what  string  // for the evidence
	share float64 // of all, that must be bad
	rate  float64 // a second, if more than leastRate are needed
	// counts returns how much went wrong in a span, and of how much. If bad is a difference of counters, which are not
	// read at the same instant, it may be negative.
	counts  func(*model.Sample, *model.Counts) (bad, all int64)
	tallies func(*model.Tallies) (bad, all int64)
}

// trend sums a measure from the first span that shows it.
type trend struct {
	measure     *measure
	bad, all    int64
	span        time.Duration
	spans       int       // with something bad
	first, last time.Time // ends of those
	end         time.Time // of the newest span
}

func (t *trend) add(at time.Time, span time.Duration, bad, all int64) {
	if bad < 0 { // the counters have caught up with each other
		*t = trend{measure: t.measure}
	}
	if bad <= 0 && t.spans == 0 {
		return
	}
	t.bad, t.all, t.span, t.end = t.bad+bad, t.all+all, t.span+span, at
	if bad == 0 {
		return
	}
	if t.spans == 0 {
		t.first = at
	}
	t.spans++
	t.last = at
}

func (t *trend) rate() float64 { return float64(t.bad) / t.span.Seconds() }

func (t *trend) share() float64 { return float64(t.bad) / float64(max(t.all, t.bad)) }

// suspicious reports whether the trend will be a symptom if it goes on.
func (t *trend) suspicious() bool {
	goesOn := t.spans > 0 && t.end.Sub(t.last) < overAfter
	return goesOn && t.rate() >= max(t.measure.rate, leastRate) && t.share() >= t.measure.share
}

func (t *trend) proven() bool {
	return t.suspicious() && t.bad >= leastEvents && t.spans >= leastSpans && t.last.Sub(t.first) >= leastLength
}

func (t *trend) evidence(n *model.Node) model.Evidence {
	text := fmt.Sprintf("%d in the last %s", t.bad, humanize.Span(t.span))
	if t.measure.share > 0 {
		text += ", " + humanize.Percent(t.share())
	}
	return rule.Reported(n, t.measure.what, text)
}

// over returns the measure's trend over spans of a server.
func (m *measure) over(s *model.Sample, spans *rule.Counted) trend {
	t := trend{measure: m}
	if m.counts != nil {
		for _, c := range spans.Counts {
			bad, all := m.counts(s, c)
			t.add(c.At, c.Span, bad, all)
		}
		return t
	}
	for _, c := range spans.Tallies {
		bad, all := m.tallies(c)
		t.add(c.At, c.Span, bad, all)
	}
	return t
}

// showsIn reports whether the sample's newest span alone is suspicious.
func (m *measure) showsIn(s *model.Sample) bool {
	var newest rule.Counted
	if s.Counts != nil && s.Counts.Span > 0 {
		newest.Counts = []*model.Counts{s.Counts}
	}
	if t := s.Slow.Tallies; t != nil && t.Span > 0 {
		newest.Tallies = []*model.Tallies{t}
	}
	t := m.over(s, &newest)
	t.span = min(t.span, leastLength) // it may have begun just before the reading
	return t.suspicious()
}

type measures []*measure

func (all measures) showIn(s *model.Sample) bool {
	for _, m := range all {
		if m.showsIn(s) {
			return true
		}
	}
	return false
}

// proven returns the node's trends that are symptoms, in the order of the measures. It tells the view of those that may
// become one.
func (all measures) proven(v *rule.View, n *model.Node) trends {
	return all.provenOrHabit(v, n, func(trends) bool { return false })
}

// provenOrHabit is proven for what may be a habit. One that comes and goes leaves no doubt about the verdict.
func (all measures) provenOrHabit(v *rule.View, n *model.Node, isHabit func(trends) bool) (found trends) {
	if !n.Up() {
		return nil
	}
	if tooEarly(n) {
		v.Suspect(model.LevelNotice)
	}
	var suspected trends
	for _, m := range all {
		t := m.over(n.Sample, &v.Past.Node(n.ID).Counted)
		if t.proven() {
			found = append(found, t)
		} else if t.suspicious() {
			suspected = append(suspected, t)
		}
	}
	switch {
	case len(found) > 0, len(suspected) == 0:
	case isHabit(suspected):
		v.Suspect(model.LevelNotice)
	default:
		v.Suspect(model.LevelWarning)
	}
	return found
}

// trends are several measures of the same events.
type trends []trend

// rate returns the highest rate: each measure may miss some events.
func (all trends) rate() (most float64) {
	for i := range all {
		most = max(most, all[i].rate())
	}
	return most
}

func (all trends) evidence(n *model.Node) []model.Evidence {
	out := make([]model.Evidence, len(all))
	for i := range all {
		out[i] = all[i].evidence(n)
	}
	return out
}

func perSecond(rate float64) string { return fmt.Sprintf("%.0f a second", max(rate, 1)) }

// sum adds up the rows of one kind.
func sum(t *model.Tallies, kind model.TallyKind) (failed, count int64) {
	for _, row := range t.Rows {
		if row.Kind == kind {
			failed, count = failed+row.Failed, count+row.Count
		}
	}
	return failed, count
}

// mostFailed returns the row of one kind that failed most often lately; its Failed is 0 if there is none.
func mostFailed(past *rule.Counted, kind model.TallyKind) (most model.Tally) {
	failed := make(map[model.Tally]int64)
	for _, t := range past.Tallies {
		for _, row := range t.Rows {
			if row.Kind != kind {
				continue
			}
			key := model.Tally{Kind: kind, Name: row.Name, Refusal: row.Refusal}
			failed[key] += row.Failed
			if failed[key] > most.Failed {
				most, most.Failed = key, failed[key]
			}
		}
	}
	return most
}

// total returns the node's recent counts as one span.
func total(v *rule.View, n *model.Node) *model.Counts {
	var all model.Counts
	for _, c := range v.Past.Node(n.ID).Counted.Counts {
		all.Add(c)
	}
	return &all
}

func mariaDB(s *model.Sample) bool { return s.Server.Flavour == model.FlavourMariaDB }

// variable returns a global variable, or "" if it is not in the sample.
func variable(s *model.Sample, name string) string { return (&model.Node{Sample: s}).Setting(name) }
