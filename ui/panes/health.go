package panes

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/headroom"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// health is the ninth pane: the live findings and those of checks run on demand.
type health struct {
	console.Listing[healthRow]
	e        *console.Env
	unfolded map[healthKind]bool
	load     *headroom.Load
}

var (
	_ console.Pane       = (*health)(nil)
	_ console.Mover      = (*health)(nil)
	_ console.Describer  = (*health)(nil)
	_ console.LooksBack  = (*health)(nil)
	_ dialogs.NodePicker = (*health)(nil)
)

// healthRow is a finding and its source: the name of a check, or sourceLive.
type healthRow struct {
	model.Finding
	source  string
	values  bool // the evidence contains row data
	todo    bool // it may be among the things to do first
	place   int  // among those, from 1; 0: none
	more    int  // on the first row of a kind: how many others there are
	follows bool // it is one of those others
}

// NewHealth returns the Health pane.
func NewHealth(e *console.Env) console.Pane {
	p := &health{e: e, unfolded: map[healthKind]bool{}}
	p.Of, p.List = "findings", &table.Table[healthRow]{
		Prefs: e.PrefsFor("health"),
		Key: func(r *healthRow) table.RowKey {
			return table.RowKey{Node: r.source + " " + r.Cluster + " " + report.Key(&r.Finding)}
		},
		Text: func(r *healthRow) string {
			return r.LevelName() + " " + r.source + " " + report.NameOf(r.Rule) + " " + r.Title
		},
		Hide: p.folded,
		Columns: []table.Column[healthRow]{
			{
				Title: "#", About: "the five things to do first: by severity, then by size and traffic", Min: 1, Max: 1, When: p.checked,
				Cell: func(r *healthRow) (string, draw.Style) {
					if r.place == 0 {
						return "", ""
					}
					return strconv.Itoa(r.place), e.St.Accent
				},
			},
			{
				Title: " ", About: "severity: " + levelLegend(e), Min: 1, Max: 1,
				Cell: func(r *healthRow) (string, draw.Style) { return e.Severity(&r.Finding) },
			},
			{
				Title: "finding", About: "the selected one is explained below", Min: 40,
				Cell: func(r *healthRow) (string, draw.Style) { return p.title(r), e.St.Text },
			},
			{
				Title: "about", About: "the cluster as it is now, or the check that found it", Min: 7, Max: 10, Priority: 1,
				Cell: func(r *healthRow) (string, draw.Style) {
					if r.source == sourceLive {
						return r.source, e.St.Notice
					}
					return r.source, e.St.Dim
				},
			},
		},
	}
	p.List.Default = p.List.CurrentOrFirst
	return p
}

const sourceLive = "now"

func (p *health) Demand() model.Subject { return 0 }

func (p *health) Refresh() {
	all := make([]healthRow, 0, len(p.e.Snap.Findings))
	for _, f := range p.e.Snap.Findings {
		all = append(all, healthRow{Finding: f, source: sourceLive, todo: report.Pressing(&f)})
	}
	for _, c := range p.e.Health {
		if c.Last.Found != nil {
			for _, f := range c.Last.Found.Findings {
				all = append(all, healthRow{Finding: f, source: c.Word, values: c.Last.Found.Values, todo: !c.Last.Found.CanWait[f.Rule]})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b healthRow) int { return cmp.Compare(b.Level, a.Level) })
	all = gatherKinds(all)
	for i := range all {
		p.registerAccounts(&all[i])
	}
	p.List.Set(all)
	p.load = headroom.Measure(p.e.Snap, p.e.Day, p.e.Days)
}

// registerAccounts tells the redactor about accounts that a check found, which may never appear in a process list.
func (p *health) registerAccounts(r *healthRow) {
	if !p.e.Privacy || r.source == sourceLive {
		return
	}
	names := []string{r.About}
	for _, v := range r.Evidence {
		if v.Variable == "DEFINER" {
			names = append(names, v.Value)
		}
	}
	for _, name := range names {
		if at := strings.LastIndexByte(name, '@'); at > 0 {
			p.e.User(name[:at])
			if host := name[at+1:]; host != "%" {
				p.e.Host(host)
			}
		}
	}
}

func (p *health) Keys() []console.Action {
	keys := make([]console.Action, 0, 10)
	for _, c := range p.e.Health {
		word := "check " + c.Word
		if c.Last.Stop != nil {
			word = "stop the check"
		}
		keys = append(keys, console.Do(c.Desc, func(s *console.Console) { toggleCheck(s, c) }, c.Key).InFooter(word))
	}
	if f := p.List.Current(); f != nil && f.SQL != "" { // otherwise y copies the row, as in other panes
		keys = append(keys, console.Act("copy the statement that fixes the selected finding", p.copy, "y").InFooter("copy SQL"))
	}
	fold := console.Do("show or fold the other findings of this kind", p.toggleFold, "enter").InFooter("more/less")
	keys = append(keys, fold.Unless(func() string {
		if f := p.List.Current(); f != nil && f.more == 0 && !f.follows {
			return "nothing more to open: the details are below"
		}
		return p.WhyNoRow()
	}))
	unfold := console.Do("headroom", func(s *console.Console) { s.Mode = &headroomView{p: p} }, "space")
	keys = append(keys, unfold.Detail("each node's busiest minutes and limits, in full").InFooterIfRoom("headroom"))
	return append(keys, console.Moves(p)...)
}

func (p *health) copy(s *console.Console) tea.Cmd {
	return s.CopyText("the statement (read its cost before you run it)", p.List.Current().SQL)
}

// View draws the list, below it the selected finding in full, and then what else fits.
func (p *health) View(width, height int) []string {
	if height <= 0 {
		return nil
	}
	lines := append([]string{p.rule(width)}, p.checks(width)...)
	room := height - 1 - len(lines) // the heading of Headroom always has its line
	full := p.preview(p.List.Current(), "Selected", width, max(height/2, room-1-len(p.List.Rows)))
	p.List.Height = max(0, room-1-len(full))
	p.List.Clamp()
	if len(p.List.Rows) == 0 {
		text := "Nothing is wrong with the cluster now."
		if p.List.Filter != nil && len(p.List.All) > 0 {
			text = "No finding matches."
		}
		return p.fill(append(lines, p.e.Line(width).To(1).Put(p.e.St.Dim, text).String()), width, height)
	}
	lines = p.List.Append(lines, p.e.Kit, width, min(len(p.List.Rows)+1, room-len(full)))
	return p.fill(append(lines, full...), width, height)
}

// fill adds what fits whole: the findings after the selected one and the limited checks.
func (p *health) fill(lines []string, width, height int) []string {
	limits := p.e.LimitedChecks(width)
	lines = append(lines, p.headroom(width, height-len(lines))...)
	for _, f := range p.List.Rows[slices.Index(p.List.Rows, p.List.Current())+1:] {
		next := p.preview(f, "Next", width, math.MaxInt)
		if len(lines)+len(next)+len(limits) > height {
			break
		}
		lines = append(lines, next...)
	}
	if len(lines)+len(limits) <= height {
		lines = append(lines, limits...)
	}
	return p.e.Fit(lines, width, height)
}

func (p *health) rule(width int) string {
	return p.e.Rule(width, "Health", p.Count(p.e, humanize.Count(len(p.List.All), "finding")), "", p.e.St.Dim)
}

// checks renders one line per check with its progress or result.
func (p *health) checks(width int) []string {
	lines := make([]string, len(p.e.Health))
	for i, c := range p.e.Health {
		run, l := &c.Last, p.e.Line(width).To(1)
		l.Put(p.e.St.Key, c.Key).Put(p.e.St.Dim, " "+c.Word+": ")
		switch {
		case run.Stop != nil:
			reads, _ := run.Reads.Load().(string)
			l.Put(p.e.St.Notice, p.e.Redact(reads)).Put(p.e.St.Dim, "  ("+c.Key+" stops it)")
		case run.Failed != "":
			l.Put(p.e.St.Warn, p.e.RedactError(run.Failed))
		case run.Found == nil:
			l.Put(p.e.St.Dim, "not checked yet")
		default:
			l.Put(p.e.St.Text, run.At.Local().Format("15:04")+", "+run.Found.Summary)
		}
		lines[i] = l.String()
	}
	return lines
}

// titleWidth returns the room that the other columns of the list leave to a title, at least.
func (p *health) titleWidth(width int) int {
	const narrow, others, withChecks = 100, 10, 18
	if width <= narrow && !p.checked() {
		return width - others
	}
	return width - withChecks
}

// preview renders a finding with its advice and evidence.
func (p *health) preview(f *healthRow, title string, width, height int) []string {
	if f == nil || height < 4 {
		return nil
	}
	e := p.e
	page := e.FindingPage(width, false).Add(e.Rule(width, title, report.NameOf(f.Rule), "", ""))
	if cut := draw.Cells(p.title(f)) > p.titleWidth(width); cut || f != p.List.Current() {
		page.Say(e.St.Title, f.Title)
	}
	page.Say(e.St.Dim, f.Why).Words(e.St.Notice, f.WhyLowered())
	for i, do := range f.Do {
		page.Item(e.Mark(e.St.Key, strconv.Itoa(i+1)+"."), e.St.Text, do)
	}
	if f.SQL != "" {
		page.Command(e.Line(4), e.St.Key, f.SQL).Words(e.St.Dim, f.Cost)
	}
	if f.values && e.Privacy && len(f.Evidence) > 0 {
		page.Note(e.St.Dim, "Privacy hides the rows.")
		f = &healthRow{}
	}
	for _, v := range f.Evidence {
		page.Words(e.St.Dim, strings.TrimSpace(v.Node+" "+v.Variable)+": "+e.Redact(v.Value))
	}
	lines := page.Lines()
	if more := len(lines) - height + 1; more > 1 {
		lines = append(lines[:height-1], e.Line(width).To(3).Put(e.St.Notice, fmt.Sprintf("%d more lines need a larger screen", more)).String())
	}
	return lines
}

// PickedNode returns the node of the selected finding, if it has exactly one.
func (p *health) PickedNode() string {
	if f := p.List.Current(); f != nil && len(f.Nodes) == 1 {
		return f.Nodes[0]
	}
	return ""
}
