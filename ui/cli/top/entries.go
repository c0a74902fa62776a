package top

import (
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
	forms     formIDs
	tallies   []*tally // the oldest first
	byKey     map[uint64]*tally
	others    tally
	credit    heavy.Credit
	bytes     int
	period    Period
	rateLimit int64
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
	id                             formID   // of the first call
	text                           formText // empty as long as the example tells it
	numbered                       bool     // other calls name other tables
	partial                        bool     // earlier calls may be among the others, or not all were logged
}

// Add counts an entry of a node's log.
func (l *Entries) Add(node string, e *slowlog.Entry) {
	text := e.Text
	if e.Cut {
		text += "…"
	}
	t := l.tallyOf(text)
	t.partial = t.partial || e.RateLimit > 1
	if t.calls == 0 || e.Took > t.longest {
		if len(text) > exampleLimit && t.text.key == "" { // what is kept of it would have another form
			t.text = l.forms.textOf(text)
			l.bytes += len(t.text.key)
		}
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

func (l *Entries) tallyOf(sql string) *tally {
	id, text := l.forms.of(sql)
	if t := l.byKey[id.key]; t != nil {
		t.numbered = t.numbered || id.form != t.id.form
		return t
	}
	if l.byKey == nil {
		l.byKey = map[uint64]*tally{}
	}
	if l.bytes > memoryLimit {
		l.evict()
	}
	t := &tally{buckets: map[int]int64{}, nodes: map[string]float64{}, id: id, text: text, partial: l.others.calls > 0}
	l.tallies, l.byKey[id.key], t.credit = append(l.tallies, t), t, l.credit
	l.bytes += overhead + len(text.key)
	return t
}

// evict adds the cheaper half of the statements to the others.
func (l *Entries) evict() {
	weight := func(t *tally) (float64, heavy.Credit) { return t.total.Seconds(), t.credit }
	for _, t := range heavy.Forget(l.tallies, len(l.tallies)/2, &l.credit, weight) {
		l.others.add(t)
		l.bytes -= overhead + len(t.text.key) + len(t.example)
		delete(l.byKey, t.id.key)
	}
	l.tallies = slices.DeleteFunc(l.tallies, func(t *tally) bool { return l.byKey[t.id.key] == nil })
}

// Ranking returns the result so far.
func (l *Entries) Ranking() *Ranking {
	statements := make([]*Statement, 0, len(l.tallies)+1)
	for _, t := range l.tallies {
		text := t.text
		if text.key == "" {
			text = l.forms.textOf(t.example)
		}
		statements = append(statements, t.statement(text, l.period))
	}
	notes := []string{"A slow log has only the calls that took longer than long_query_time."}
	if l.others.calls > 0 {
		statements = append(statements, l.others.statement(formText{otherStatements, otherStatements}, l.period))
		notes = append(notes, "There are too many statements to keep. Up to "+duration(model.R(float64(l.credit)))+
			" of any one may be among the others.")
	}
	if l.rateLimit > 1 {
		notes = append(notes, fmt.Sprintf("Only 1 in %d was logged (log_slow_rate_limit).", l.rateLimit))
	}
	return rank(statements, l.period, notes)
}

func (t *tally) statement(text formText, p Period) *Statement {
	form := text.form
	if t.numbered {
		form = text.key
	}
	return &Statement{
		key: text.key, Numbered: t.numbered,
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
