package panes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// events is the eighth pane: what happened to the cluster, the newest at the
// bottom. It follows the newest unless a row is selected.
type events struct {
	console.Listing[eventRow]
	e        *console.Env
	unfolded map[int64]bool // incidents, by start time
	count    int            // number of events
}

var (
	_ console.Pane      = (*events)(nil)
	_ console.Mover     = (*events)(nil)
	_ console.Describer = (*events)(nil)
)

// NewEvents returns the Events pane.
func NewEvents(e *console.Env) console.Pane {
	p := &events{e: e, unfolded: map[int64]bool{}}
	p.Of, p.List = "events", &table.Table[eventRow]{
		Columns: p.columns(),
		Hide:    p.hidden,
		Prefs:   e.PrefsFor("events"),
		Ordered: true,
		Key:     eventKey,
		Text: func(v *eventRow) string {
			words := []string{eventTime(e, &v.Event), string(v.Kind), v.Level.String(), eventNodes(e, &v.Event), v.Text}
			return strings.Join(words, " ")
		},
	}
	return p
}

func (p *events) Demand() model.Subject { return 0 }

func (p *events) Refresh() {
	all := p.e.Timeline(console.EventsKept)
	rows, selected := groupIncidents(all, p.e.Snap), p.List.Current()
	p.count = len(all)
	if p.List.Selected { // do not fold rows that the user is reading
		shown := make(map[table.RowKey]bool, p.List.Height)
		for _, v := range p.List.Rows[min(p.List.Top, len(p.List.Rows)):min(p.List.Top+max(p.List.Height, 1), len(p.List.Rows))] {
			shown[eventKey(v)] = true
		}
		for i := range rows {
			if v := &rows[i]; p.hidden(v) && shown[eventKey(v)] {
				p.unfolded[v.incidentStart.UnixNano()] = true
			}
		}
	}
	p.List.Set(rows)
	if selected != nil && selected.Kind == model.EventIncident && p.List.Current() == nil { // merged, or still open at the time shown
		p.List.Arrange()
		p.List.Pick(slices.IndexFunc(p.List.Rows, func(v *eventRow) bool { return !v.At.Before(selected.At) }))
	}
	p.scrollToNewest()
}

// eventKey identifies a row by its number or, for rows the console adds, by its time.
func eventKey(v *eventRow) table.RowKey {
	name := string(v.Kind)
	if v.Kind == model.EventLogged {
		name += v.Text // a log has many events in one second
	}
	return table.RowKey{Node: name, Thread: cmp.Or(v.Number, uint64(v.At.UnixNano()))} //nolint:gosec // only a name
}

// hidden reports whether a row is folded away. A filter searches inside the folds too.
func (p *events) hidden(v *eventRow) bool {
	return v.Kind != model.EventIncident && p.List.Filter == nil && !v.incidentStart.IsZero() && !p.unfolded[v.incidentStart.UnixNano()]
}

// fold folds or unfolds the incident of the selected row.
func (p *events) fold(*console.Console) {
	began := p.List.Current().incidentStart
	p.unfolded[began.UnixNano()] = !p.unfolded[began.UnixNano()]
	p.List.Arrange()
	p.List.Find(eventKey(&eventRow{Event: model.Event{Kind: model.EventIncident, At: began}}))
	p.List.Top = p.List.At
	p.List.Clamp()
}

// scrollToNewest follows the newest row unless one is selected.
func (p *events) scrollToNewest() {
	if !p.List.Selected {
		p.List.At, p.List.Top = max(0, len(p.List.Rows)-1), len(p.List.Rows)
		p.List.Clamp()
	}
}

func (p *events) Keys() []console.Action {
	const desc = "fold or unfold the incident"
	v := p.List.Current()
	if v != nil && v.Kind == model.EventIncident && p.List.Filter == nil {
		return append([]console.Action{console.Do(desc, p.fold, "enter", "space").InFooter("fold/unfold")}, console.Moves(p)...)
	}
	return slices.Concat([]console.Action{
		console.Do(desc, p.fold, "space").Unless(func() string {
			if v == nil || v.incidentStart.IsZero() || p.List.Filter != nil {
				return "no incident selected"
			}
			return ""
		}),
		console.Do("open the event's node", p.open, "enter").InFooter("open").Unless(func() string {
			if v := p.List.Current(); v != nil && p.knownNode(v) == "" {
				return "the event has no known node"
			}
			return p.WhyNoRow()
		}),
	}, console.Moves(p))
}

// knownNode returns the first of an event's nodes that is in the snapshot, or "".
func (p *events) knownNode(v *eventRow) string {
	for _, id := range v.Nodes {
		if p.e.Snap.Node(id) != nil {
			return id
		}
	}
	return ""
}

// PickedEvent returns the selected event, or nil.
func (p *events) PickedEvent() *model.Event {
	if v := p.List.Current(); v != nil {
		return &v.Event
	}
	return nil
}

func (p *events) open(s *console.Console) { s.OpenNode(p.knownNode(p.List.Current())) }

// Move moves the cursor; below the newest row it goes back to following.
func (p *events) Move(by int) {
	if !p.List.Selected && by > 0 {
		return
	}
	if !p.List.Move(by) && by > 0 {
		p.follow()
	}
}

func (p *events) Page(by int) { p.Move(by * max(1, p.List.Height-1)) }

func (p *events) End(last bool) {
	if last {
		p.follow()
		return
	}
	p.List.Pick(0)
}

func (p *events) follow() {
	p.List.Unselect()
	p.scrollToNewest()
}

func (p *events) SetFilter(f *table.Filter) (shown, all int) {
	shown, all = p.Listing.SetFilter(f)
	p.scrollToNewest()
	return shown, all
}

func (p *events) Back() bool {
	if p.List.Selected {
		p.follow()
		return true
	}
	return false
}

func (p *events) View(width, height int) []string {
	if height <= 0 {
		return nil
	}
	p.List.Height = max(0, height-2-len(p.preview(width, height)))
	p.scrollToNewest()
	lines := []string{p.rule(width)}
	if len(p.List.Rows) == 0 {
		text := "No events since the console started."
		if p.List.Filter != nil && len(p.List.All) > 0 {
			text = "No event matches."
		}
		lines = append(lines, p.e.Line(width).To(1).Put(p.e.St.Dim, text).String())
		return p.e.Fit(append(lines, p.past(width, height-len(lines))...), width, height)
	}
	full := p.preview(width, height)
	room := height - 1 - len(full)
	past := p.past(width, p.List.Spare(room))
	lines = p.List.Append(lines, p.e.Kit, width, room-len(past))
	return p.e.Fit(slices.Concat(lines, full, past), width, height)
}

// past fills the room that the events leave with what the servers remember without their logs.
func (p *events) past(width, height int) []string {
	e := p.e
	lines := []string{e.Rule(width, "What the servers remember", "", "", "")}
	for _, n := range e.Snap.Nodes {
		if text := remembered(n); text != "" {
			lines = append(lines, e.Line(width).To(1).Put(e.St.Accent, n.Name+"  ").Put(e.St.Text, text).String())
		}
	}
	if len(lines) == 1 || len(lines) > height || p.List.Filter != nil {
		return nil
	}
	return lines
}

func remembered(n *model.Node) string {
	if !n.Up() || !n.Status().Uptime.Known {
		return ""
	}
	ago := func(d time.Duration) string { return humanize.Roughly(d) + " ago" }
	up, slow := time.Duration(n.Status().Uptime.V)*time.Second, &n.Sample.Slow
	text := "started " + ago(up)
	if v := slow.View; v != nil && v.Known {
		text += "; the members last changed " + ago(v.Age+n.Sample.At.Sub(v.At))
	}
	return text
}

// preview renders the selected event's full text if it may not fit its row.
func (p *events) preview(width, height int) []string {
	v := p.List.Current()
	if v == nil || height < 12 {
		return nil
	}
	text := console.Prose(p.e.RedactEvent(&v.Event), width-3)
	if len(text) < 2 && draw.Cells(v.Text) < width/2 {
		return nil
	}
	lines := []string{p.e.Rule(width, "Selected", strings.Join([]string{string(v.Kind), v.Level.String(), eventNodes(p.e, &v.Event)}, ", "), "", "")}
	for _, part := range text[:min(len(text), 4)] {
		lines = append(lines, p.e.Line(width).To(3).Put(p.e.St.Text, part).String())
	}
	return lines
}

func (p *events) rule(width int) string {
	detail := p.Count(p.e, fmt.Sprintf("%d, newest at the bottom", p.count))
	if n := p.e.Log.Missed; n > 0 {
		detail += fmt.Sprintf(", %d missed: too many at once", n)
	}
	note, st := "following the newest", p.e.St.Dim
	if below := len(p.List.Rows) - p.List.Top - p.List.Height; p.List.Selected && below > 0 {
		note, st = fmt.Sprintf("%s %d newer, End", p.e.G.More, below), p.e.St.Notice
	} else if p.List.Selected {
		note = "Esc shows the newest"
	}
	return p.e.Rule(width, "Events", detail, note, st)
}

// eventTime formats the time of an event, with the date if it differs from the snapshot's.
func eventTime(e *console.Env, v *model.Event) string {
	at, now := v.At.Local(), e.Snap.At.Local()
	if at.YearDay() == now.YearDay() && at.Year() == now.Year() {
		return at.Format("15:04:05")
	}
	return at.Format("Jan 02 15:04")
}

// eventNodes names the nodes of an event.
func eventNodes(e *console.Env, v *model.Event) string {
	return strings.Join(e.Snap.NamesOf(v.Nodes), ", ")
}

// mark returns the fold marker of a row that belongs to an incident.
func (p *events) mark(v *eventRow) string {
	switch {
	case v.incidentStart.IsZero() || p.List.Filter != nil:
		return ""
	case v.Kind != model.EventIncident:
		return p.e.G.Box[5] + " "
	case p.unfolded[v.incidentStart.UnixNano()]:
		return p.e.G.More + " "
	}
	return p.e.G.To + " "
}

func (p *events) columns() []table.Column[eventRow] {
	e := p.e
	return []table.Column[eventRow]{
		{
			Title: "time", About: "when it was seen", Min: 8, Max: 12,
			Cell: func(v *eventRow) (string, draw.Style) { return eventTime(e, &v.Event), e.St.Dim },
		},
		{
			Title: " ", About: "severity: " + levelLegend(e), Min: 1, Max: 1,
			Cell: func(v *eventRow) (string, draw.Style) { return e.G.Level[min(int(v.Level), 3)], e.St.Level(v.Level) },
		},
		{
			Title: "kind", Min: 8, Max: 8, Priority: 1,
			About: "finding, cleared, state, view, restart, flow, transfer, config, link, action, check, incident, or log: before the start",
			Cell:  func(v *eventRow) (string, draw.Style) { return string(v.Kind), e.St.Dim },
		},
		{
			Title: "node", About: "the nodes concerned; Enter opens the first", Min: 4, Max: 16, Priority: 3,
			Cell: func(v *eventRow) (string, draw.Style) { return eventNodes(e, &v.Event), e.St.Accent },
		},
		{
			Title: "what happened", About: "the selected row is shown in full below", Min: 52,
			Cell: p.happened, Draw: p.drawHappened,
		},
		{
			Title: "lasted", About: "for events that end something: how long it lasted", Min: 7, Max: 7, Right: true, Priority: 4,
			Cell: func(v *eventRow) (string, draw.Style) {
				if v.Lasted <= 0 {
					return "", ""
				}
				return draw.Duration(v.Lasted.Round(time.Second)), e.St.Text
			},
		},
	}
}

func levelLegend(e *console.Env) string {
	words := make([]string, len(e.G.Level))
	for i, symbol := range e.G.Level {
		words[i] = symbol + " " + model.Level(i).String()
	}
	return strings.Join(words, ", ")
}

func (p *events) happened(v *eventRow) (string, draw.Style) {
	st := p.e.St.Text
	if v.Level >= model.LevelCritical && v.Kind != model.EventIncident {
		st = p.e.St.Crit
	}
	return p.mark(v) + p.e.RedactEvent(&v.Event), st
}

func (p *events) drawHappened(l *draw.Line, v *eventRow, width int) {
	text, st := p.happened(v)
	end := l.At + width
	l.Spans(st, text, p.e.EventSpans(len(p.mark(v)), &v.Event), width).To(end)
}
