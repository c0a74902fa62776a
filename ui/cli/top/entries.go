package top

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/slowlog"
	"github.com/galeratop/galeratop/internal/heavy"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

const (
	memoryLimit  = 12 << 20 // for statements and their examples
	overhead     = 1 << 10  // of each
	exampleLimit = 16 << 10
	// bucketsPerDoubling puts a percentile within 5 % of the true one.
	bucketsPerDoubling = 16
)

// Entries ranks the entries of slow logs in bounded memory. The zero value is ready.
type Entries struct {
	forms       sqltext.Forms
	byForm      map[string]*tally // with folded tables
	folded      map[string]string // caches foldTables
	foldedBytes int
	others      tally
	credit      heavy.Credit
	bytes       int
	period      Period
	rateLimit   int64
}

// tally is the calls of one statement.
type tally struct {
	total, longest                 time.Duration
	calls, examined, sent, changed int64
	buckets                        map[int]int64
	nodes                          map[string]float64
	example, schema                string
	exampleAt                      time.Time
	credit                         heavy.Credit
	form                           string // of the first call
	numbered                       bool   // other calls name other tables
	partial                        bool   // earlier calls may be among the others, or not all were logged
}

// Add counts an entry of a node's log.
func (l *Entries) Add(node string, e *slowlog.Entry) {
	text := e.Text
	if e.Cut {
		text += "…"
	}
	form := cmp.Or(l.forms.Of(text), "(only a comment)")
	t := l.tallyOf(form)
	t.numbered = t.numbered || form != t.form
	t.partial = t.partial || e.RateLimit > 1
	if t.calls == 0 || e.Took > t.longest {
		l.bytes -= len(t.example)
		t.example = strings.Clone(text[:min(len(text), exampleLimit+1)])
		l.bytes += len(t.example)
		t.longest, t.schema, t.exampleAt = e.Took, e.Schema, e.Start
	}
	t.add(&tally{total: e.Took, calls: 1, examined: e.Examined, sent: e.Sent, changed: e.Changed})
	t.buckets[int(math.Round(math.Log2(float64(e.Took+1))*bucketsPerDoubling))]++
	t.nodes[node] += e.Took.Seconds()
	l.rateLimit = max(l.rateLimit, e.RateLimit)
	l.period.Include(e.Start, e.Start.Add(e.Took))
}

func (t *tally) add(o *tally) {
	t.total += o.total
	t.calls += o.calls
	t.examined += o.examined
	t.sent += o.sent
	t.changed += o.changed
	t.longest = max(t.longest, o.longest)
}

// Cover widens the period beyond the calls, to the time in which they would have been logged.
func (l *Entries) Cover(from, to time.Time) { l.period.Include(from, to) }

func (l *Entries) keyOf(form string) string {
	key, known := l.folded[form]
	if known {
		return key
	}
	if l.folded == nil || l.foldedBytes > memoryLimit/4 {
		l.folded, l.foldedBytes = map[string]string{}, 0
	}
	key = foldTables(form)
	l.folded[form] = key
	l.foldedBytes += len(form) + len(key)
	return key
}

func (l *Entries) tallyOf(form string) *tally {
	if t := l.byForm[form]; t != nil {
		return t
	}
	key := l.keyOf(form)
	if t := l.byForm[key]; t != nil {
		return t
	}
	if l.byForm == nil {
		l.byForm = map[string]*tally{}
	}
	if l.bytes > memoryLimit {
		l.evict()
	}
	t := &tally{buckets: map[int]int64{}, nodes: map[string]float64{}, form: form, partial: l.others.calls > 0}
	l.byForm[key], t.credit = t, l.credit
	l.bytes += overhead + len(key)
	return t
}

// evict adds the cheaper half of the statements to the others.
func (l *Entries) evict() {
	weight := func(form string) float64 { return float64(l.byForm[form].credit) + l.byForm[form].total.Seconds() }
	for _, form := range heavy.Forget(slices.Sorted(maps.Keys(l.byForm)), len(l.byForm)/2, &l.credit, weight) {
		t := l.byForm[form]
		l.others.add(t)
		l.bytes -= overhead + len(form) + len(t.example)
		delete(l.byForm, form)
	}
}

// Ranking returns the result so far.
func (l *Entries) Ranking() *Ranking {
	statements := make([]*Statement, 0, len(l.byForm)+1)
	for form, t := range l.byForm {
		statements = append(statements, t.statement(form, l.period))
	}
	if l.others.calls > 0 {
		statements = append(statements, l.others.statement(otherStatements, l.period))
	}
	notes := []string{"A slow log has only the calls that took longer than long_query_time."}
	if l.rateLimit > 1 {
		notes = append(notes, fmt.Sprintf("Only 1 in %d was logged (log_slow_rate_limit).", l.rateLimit))
	}
	return rank(statements, l.period, notes)
}

func (t *tally) statement(key string, p Period) *Statement {
	form := cmp.Or(t.form, key)
	if t.numbered {
		form = key
	}
	return &Statement{
		key: key, Numbered: t.numbered,
		Text: model.Printable(form, 0), Nodes: t.nodes, Schema: model.Printable(t.schema, 200), ExampleAt: t.exampleAt,
		Example: sqltext.HideSecrets(model.PrintableLines(t.example, exampleLimit)),
		Figures: Figures{
			Seconds: t.total.Seconds(), Calls: model.N(t.calls), AtLeast: t.partial,
			Rate: model.Real{V: float64(t.calls) / p.seconds(), Known: !p.From.IsZero()},
			Mean: model.R(t.total.Seconds() / float64(t.calls)), P95: t.p95(), Max: model.R(t.longest.Seconds()),
			Examined: model.N(t.examined), Sent: model.N(t.sent), Changed: model.N(t.changed),
		},
	}
}

func (t *tally) p95() model.Real {
	var below int64
	for _, bucket := range slices.Sorted(maps.Keys(t.buckets)) {
		below += t.buckets[bucket]
		if below == t.calls {
			return model.R(t.longest.Seconds())
		}
		if below*100 >= t.calls*95 {
			took := time.Duration(math.Exp2(float64(bucket) / bucketsPerDoubling))
			return model.R(min(took, t.longest).Seconds())
		}
	}
	return model.Real{}
}
