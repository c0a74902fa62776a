package report

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/topsql"
)

// Period is what the recorder's summary has of the time since --since. Its lists have the newest first.
type Period struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Served is the share of Seen in which writes could succeed. Seen leaves out the time in which the recorder did not
	// run, or could not tell.
	Served    model.Real      `json:"writes_served_share"`
	Seen      float64         `json:"seen_s"`
	Stopped   float64         `json:"writes_stopped_s"`
	Silent    float64         `json:"no_answer_s"` // in which no node answered the recorder; no part of Seen
	Incidents []model.Event   `json:"incidents"`
	Edits     []longterm.Edit `json:"changes"`
	// Growth is nil unless the sizes were read on two days.
	Growth []Growth `json:"growth"`
	// Dearer means nothing unless Compared is set.
	Dearer   []Dearer `json:"dearer"`
	Compared bool     `json:"statements_compared"`
	Counted  bool     `json:"statements_counted"`

	graphs []graph
	rises  []string // of all calls and errors, where statements are not counted
}

// Dearer is a statement that has cost more, or failed, since a time.
type Dearer struct {
	Text     string        `json:"statement"`
	Change   topsql.Change `json:"change"`
	Since    time.Time     `json:"since"`
	Accounts []string      `json:"accounts,omitempty"`
	Before   Cost          `json:"before"`
	After    Cost          `json:"after"`
}

// Cost is a statement's mean over a day, or over the period if that is shorter. Samples give only Threads.
type Cost struct {
	Threads float64    `json:"threads"`
	Calls   model.Real `json:"calls_per_s,omitzero"`
	Mean    model.Real `json:"mean_s,omitzero"`
	Failed  model.Real `json:"errors_per_s,omitzero"`
}

func costOf(u topsql.Usage) Cost {
	if u.Sampled {
		return Cost{Threads: u.Load()}
	}
	return Cost{u.Load(), model.R(u.Rate()), model.R(u.Mean()), model.R(u.Failed / u.Length)}
}

// PeriodOf returns nil if the history has nothing of a time. With an error, it has what could be read.
func PeriodOf(ctx context.Context, source longterm.Source, span changes.Span) (*Period, error) {
	q := longterm.Query{From: span.From.Truncate(time.Minute), To: span.To, Step: time.Hour}
	if span.Length() <= 2*longterm.Day {
		q.Step = time.Minute
	}
	all, err1 := source.Read(ctx, q)
	if len(all) == 0 {
		return nil, err1
	}
	sum := longterm.Sum(all)
	p := &Period{From: sum.From, To: sum.To, Edits: longterm.Settled(sum.Edits), Incidents: sum.Incidents}
	for i := range all { // The sums of a quarter are too large for float32.
		p.Seen, p.Stopped = p.Seen+float64(all[i].Watched-all[i].Unseen), p.Stopped+float64(all[i].Stopped)
		p.Silent += float64(all[i].Unseen)
	}
	p.Served = model.Real{V: max(0, 1-p.Stopped/max(p.Seen, 1)), Known: p.Seen > 0}
	slices.Reverse(p.Incidents)
	p.graphs = graphsOf(all, span)
	q = longterm.Query{From: span.From.Add(-longterm.Day), To: span.To, Step: longterm.Day, Tables: true}
	days, err2 := source.Read(ctx, q)
	p.Growth = growthIn(days)
	dearer, compared, err3 := changes.Dearer(ctx, source, changes.Span{From: sum.From, To: sum.To})
	for _, r := range dearer {
		p.Dearer = append(p.Dearer, Dearer{r.Name, r.Change, r.From, r.Accounts, costOf(r.Before), costOf(r.After)})
	}
	work, err4 := source.Read(ctx, longterm.WorkOf(sum.From, sum.To))
	p.Compared, p.Counted = compared, new(longterm.SumWork(work)).Counted()
	if !p.Counted {
		p.rises = risesIn(ctx, source, span)
	}
	return p, cmp.Or(err1, err2, err3, err4)
}

// risesIn compares with the weeks before, or else with the time right before.
func risesIn(ctx context.Context, source longterm.Source, span changes.Span) []string {
	for _, before := range []changes.Span{span.WeeksEarlier(), span.Previous()} {
		if r, _ := changes.Between(ctx, source, before, span); r.Before > 0 { // Dearer has met any damage.
			return r.Rises()
		}
	}
	return nil
}

func growthIn(days []longterm.Interval) []Growth {
	days = slices.DeleteFunc(days, func(i longterm.Interval) bool { return len(i.Tables) == 0 })
	if len(days) < 2 {
		return nil
	}
	sizes := func(tables map[string]int64) (all []Size) {
		for _, name := range slices.Sorted(maps.Keys(tables)) {
			all = append(all, Size{Table: model.Printable(name, 200), Bytes: tables[name]})
		}
		return all
	}
	return append([]Growth{}, growth(sizes(days[0].Tables), sizes(days[len(days)-1].Tables))...)
}

// AddPeriod also gives its incidents to the comparison with an earlier report.
func (r *Report) AddPeriod(p *Period) {
	r.Period = p
	if r.Since != nil {
		shown := slices.Clone(p.Incidents[:min(len(p.Incidents), maxIncidents)])
		slices.Reverse(shown)
		r.Since.Incidents, r.Since.Earlier = shown, len(p.Incidents)-len(shown)
	}
}

// maxIncidents is how many incidents, and how many changes, a page lists.
const maxIncidents = 100

// Rename replaces the names of accounts.
func (p *Period) Rename(name func(string) string) {
	for _, d := range p.Dearer {
		for i := range d.Accounts {
			d.Accounts[i] = name(d.Accounts[i])
		}
	}
}

// Redact gives accounts and hosts pseudonyms.
func (p *Period) Redact(r *privacy.Redactor) {
	p.Rename(r.User)
	for i := range p.Incidents {
		p.Incidents[i] = r.Event(&p.Incidents[i])
	}
}

const minuteLayout = "2006-01-02 15:04"

func (p *Period) title() string {
	return "From " + p.From.Local().Format(minuteLayout) + " to " + p.To.Local().Format(minuteLayout)
}

// Summary says for how much of the time writes were served.
func (p *Period) Summary() string {
	const digits = 1e5 // It is rounded down, so that only no stop at all gives 100%.
	seconds := func(s float64) string { return humanize.Span(time.Duration(s * float64(time.Second))) }
	text := "It is unknown whether writes were served."
	if p.Served.Known {
		percent := math.Floor(p.Served.V*digits) * 100 / digits
		text = fmt.Sprintf("Writes were served for %.6g%% of the %s that were seen", percent, seconds(p.Seen))
		if p.Stopped > 0 {
			text += ", and stopped for " + seconds(p.Stopped)
		}
		text += "."
	}
	if p.Silent >= 1 {
		text += " For another " + seconds(p.Silent) + ", no node answered: writes may have stopped then too."
	}
	if gaps := p.To.Sub(p.From).Seconds() - p.Seen - p.Silent; gaps >= 10 {
		text += " The recorder did not run for " + seconds(gaps) + "."
	}
	return text + " There " + humanize.Agree(len(p.Incidents), "was ", "were ") +
		humanize.Count(len(p.Incidents), "incident") + "."
}

// periodPart is a table of the period, or what stands in its place. The last column of one that hasCode holds SQL.
type periodPart struct {
	title, note string
	rows        [][]string
	hasCode     bool
}

func (p *Period) parts() []periodPart {
	incidents := periodPart{title: "Incidents", rows: [][]string{{"began", "lasted", "level", "what"}}}
	for _, e := range p.Incidents {
		incidents.rows = append(incidents.rows,
			[]string{e.At.Local().Format(minuteLayout), humanize.Span(e.Lasted), e.Level.String(), e.Text})
	}
	edits := periodPart{title: "Changes of settings and schemas", hasCode: true}
	edits.rows = [][]string{{"when", "where", "what"}}
	for _, e := range p.Edits {
		what := cmp.Or(e.Statement, cmp.Or(e.Verb, "a schema change")+", too brief to see on which table")
		if e.Setting != "" {
			what = e.Setting + " = " + cmp.Or(e.Is, "''") + ", was " + cmp.Or(e.Was, "''")
		}
		when := e.To.Local().Format(minuteLayout)
		if e.To.Sub(e.From) > 2*time.Minute {
			when = e.From.Local().Format(minuteLayout) + " to " + when
		}
		edits.rows = append(edits.rows, []string{when, humanize.And(e.Nodes), what})
	}
	all := []periodPart{incidents, p.dearerPart(), edits, p.growthPart()}
	for i := range all {
		part := &all[i]
		if more := len(part.rows) - 1 - maxIncidents; more > 0 {
			part.rows, part.note = part.rows[:1+maxIncidents], humanize.Join(part.note, fmt.Sprintf("JSON has %d more.", more))
		}
		if len(part.rows) == 1 {
			part.rows, part.note = nil, cmp.Or(part.note, "None was seen.")
		}
	}
	return all
}

func (p *Period) growthPart() periodPart {
	part := periodPart{title: "Tables that grew", rows: [][]string{{"table", "by", "to"}}}
	if p.Growth == nil {
		part.note = "Unknown: their sizes are read once a day, and this needs two readings."
	}
	for _, g := range p.Growth {
		part.rows = append(part.rows, []string{g.Table, humanize.Bytes(g.Bytes), humanize.Bytes(g.Now)})
	}
	return part
}

func (p *Period) dearerPart() periodPart {
	part := periodPart{title: "Statements that became dearer", hasCode: true}
	part.rows = [][]string{{"since about", "change", "now", "before", "account", "statement"}}
	switch {
	case !p.Compared:
		part.note = "Unknown: the history has no earlier time to compare with."
	case !p.Counted:
		part.note = "Only slow statements are seen, by samples. Calls and errors need performance_schema."
		part.note = strings.Join(append([]string{part.note}, p.rises...), " ")
	}
	for _, d := range p.Dearer {
		part.rows = append(part.rows, []string{
			d.Since.Local().Format(minuteLayout), d.Change.Words(!d.After.Calls.Known || !d.Before.Calls.Known),
			d.After.text(), d.Before.text(), humanize.Or(d.Accounts), d.Text,
		})
	}
	return part
}

func (c Cost) text() string {
	switch {
	case c.Threads == 0 && c.Calls.V == 0:
		return "not seen"
	case !c.Calls.Known:
		return fmt.Sprintf("~%.2f threads busy", c.Threads)
	}
	text := fmt.Sprintf("%.*f/s of %s", decimalsOf(c.Calls.V), c.Calls.V, humanize.Millis(c.Mean.V))
	if share := c.Failed.V / c.Calls.V; share >= 0.005 {
		text += ", " + humanize.Percent(share) + " fail"
	}
	return text
}

// decimalsOf returns how many give a figure two or three digits.
func decimalsOf(v float64) int {
	switch {
	case v >= 10 || v == 0:
		return 0
	case v >= 1:
		return 1
	}
	return 2
}
