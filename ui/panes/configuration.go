package panes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/settings"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// Configuration is the seventh pane: the settings of all nodes side by side.
type Configuration struct {
	console.Listing[configRow]
	e       *console.Env
	matrix  configuration.Matrix
	view    int    // index into configViews
	columns string // the node names the columns were built for
	number  map[string]uint64
	// These choose the columns. allSame means that each listed setting has one value on all nodes.
	showsGroups, allSame bool
	// readsFiles is set while the option files are being read, and filesRead is when that has last ended.
	readsFiles bool
	filesRead  time.Time
}

var (
	_ console.Pane      = (*Configuration)(nil)
	_ console.Mover     = (*Configuration)(nil)
	_ console.Describer = (*Configuration)(nil)
)

// configRow is one setting on the screen.
type configRow struct {
	*configuration.Row
	number  uint64 // stable row key for the life of the console
	group   string // of those that are tuned, or ""
	rank    int
	search  string // what a filter matches: the real values, also in privacy mode
	drifts  []settings.Drift
	pending []pendingDanger
}

// pendingDanger is a dangerous value in a node's option files that takes effect at its next start.
type pendingDanger struct {
	node, value string
	finding     model.Finding
}

func (a *pendingDanger) String() string {
	return fmt.Sprintf("The option files of %s say %s, effective at its next start. Then: %s. %s", a.node, a.value, a.finding.Title, a.finding.Why)
}

// Level returns the row's severity, including what a restart would cause.
func (r *configRow) Level() model.Level {
	level := r.Row.Level()
	for i := range r.pending {
		level = max(level, r.pending[i].finding.Level)
	}
	return level
}

// configViews are the row selections. The pane opens with the first.
var configViews = []struct {
	name  string
	shows func(*configRow) bool
}{
	{"problems and tuning", (*configRow).isTuned},
	{"what differs or is dangerous", (*configRow).needsAttention},
	{"non-default settings", (*configRow).isChanged},
	{"everything", func(*configRow) bool { return true }},
}

// needsAttention reports whether the row is shown in every view.
func (r *configRow) needsAttention() bool {
	return r.Notable() || slices.ContainsFunc(r.drifts, func(d settings.Drift) bool { return d > settings.DriftNone })
}

// NewConfiguration returns the Configuration pane.
func NewConfiguration(e *console.Env) *Configuration {
	p := &Configuration{e: e, number: make(map[string]uint64)}
	p.Of, p.List = "settings", &table.Table[configRow]{
		Prefs: e.PrefsFor("configuration"),
		Key:   func(r *configRow) table.RowKey { return table.RowKey{Thread: r.number} },
		Tie:   func(a, b *configRow) int { return int(a.number) - int(b.number) },
		Text:  func(r *configRow) string { return r.search },
		Hide:  func(r *configRow) bool { return p.List.Filter == nil && !configViews[p.view].shows(r) },
		Tight: true,
		Note: func(r *configRow) (string, draw.Style) {
			if p.allSame || !r.isSame() {
				return "", ""
			}
			return configValue(e, r, 0)
		},
	}
	p.List.Default = p.namedOrFirst
	return p
}

// namedOrFirst prefers the setting that the filter names in full: max_connections to extra_max_connections.
func (p *Configuration) namedOrFirst() *configRow {
	for _, r := range p.List.Rows {
		if strings.EqualFold(r.Name, p.List.Filter.String()) {
			return r
		}
	}
	return p.List.CurrentOrFirst()
}

// Demand returns the data to poll while this is shown.
func (p *Configuration) Demand() model.Subject {
	return model.SubjectSettings | model.SubjectVariables
}

// Refresh rebuilds the rows from the current snapshot.
func (p *Configuration) Refresh() {
	p.matrix = configuration.SideBySide(p.e.Snap)
	rows := make([]configRow, len(p.matrix.Rows))
	for i := range p.matrix.Rows {
		r := &rows[i]
		r.Row, r.number = &p.matrix.Rows[i], p.numberOf(p.matrix.Rows[i].Name)
		r.group, r.rank = tunedPlace(r.Name)
		p.compare(r)
		r.search = r.searchText()
		p.e.RedactRow(r.Row)
	}
	slices.SortStableFunc(rows, func(a, b configRow) int {
		return cmp.Or(cmp.Compare(b.Level(), a.Level()), cmp.Compare(p.rankOf(&a), p.rankOf(&b)))
	})
	p.updateColumns()
	p.List.Set(rows)
}

func (p *Configuration) showsTuned() bool { return p.view == 0 && p.List.Filter == nil }

func (p *Configuration) rankOf(r *configRow) int {
	if p.view != 0 || r.rank == 0 || r.needsAttention() {
		return 0
	}
	return r.rank
}

// compare checks a row against the option files.
func (p *Configuration) compare(r *configRow) {
	r.drifts = make([]settings.Drift, len(r.Cells))
	for i, n := range p.matrix.Nodes {
		c := &r.Cells[i]
		if !c.Known {
			continue
		}
		file := p.e.Files[n.ID].Setting(r.Name)
		r.drifts[i] = settings.DriftOf(r.Name, &c.Assignment, file)
		if !file.Set || r.drifts[i] <= settings.DriftNone {
			continue
		}
		for _, f := range configuration.Dangers(n, r.Name, file.Value) {
			r.pending = append(r.pending, pendingDanger{n.Name, p.e.Setting(r.Name, file.Value), f})
		}
	}
}

func (p *Configuration) numberOf(name string) uint64 {
	n, ok := p.number[name]
	if !ok {
		n = uint64(len(p.number) + 1)
		p.number[name] = n
	}
	return n
}

// Keys returns the pane's key bindings.
func (p *Configuration) Keys() []console.Action {
	return slices.Concat([]console.Action{
		console.Do("setting details", p.open, "enter").
			Detail("the source of each value, what it means").InFooter("open").Unless(p.WhyNoRow),
		console.Do("differences", func(s *console.Console) {
			p.view = (p.view + 1) % len(configViews)
			p.Refresh()
			s.Notify("showing " + configViews[p.view].name)
		}, "d").Detail("between nodes, from the defaults, or all settings").InFooter("differences"),
		console.Act("compare with the option files", readFiles, "f").
			Detail("reads them on the nodes' hosts").InFooter("files").Unless(func() string { return p.e.WhyNoFiles }),
		console.Do("scroll the columns right", func(s *console.Console) { p.scroll(s, 1) }, "right", "l"),
		console.Do("scroll the columns left", func(s *console.Console) { p.scroll(s, -1) }, "left", "h"),
	}, console.Moves(p))
}

func (p *Configuration) scroll(s *console.Console, by int) {
	if !p.List.Scroll(by) {
		s.Notify("no more columns")
	}
}

func (p *Configuration) open(s *console.Console) { s.Mode = newConfigDetail(p, p.List.Current()) }

// View renders the heading, the list and a preview of the selected setting.
func (p *Configuration) View(width, height int) []string {
	if height <= 0 {
		return nil
	}
	lines := []string{p.rule(width)}
	if text := p.emptyText(); text != "" {
		for _, part := range draw.Wrap(text, width-2, 4) {
			lines = append(lines, p.e.Line(width).To(1).Put(p.e.St.Dim, part).String())
		}
		return p.e.Fit(lines, width, height)
	}
	const roomForAll = 140 // in a narrower pane, values that differ get the room of the groups
	calm := p.showsTuned() && !slices.ContainsFunc(p.List.Rows, (*configRow).needsAttention)
	p.showsGroups = calm || p.showsTuned() && width >= roomForAll
	p.allSame = calm && !slices.ContainsFunc(p.List.Rows, func(r *configRow) bool { return !r.isSame() })
	if p.List.Frozen = 2; p.showsGroups {
		p.List.Frozen++
	}
	p.List.Keep = p.List.Frozen
	if calm {
		lines = append(lines, p.e.Line(width).To(1).Put(p.e.St.Ok, p.allClearText()).String())
	}
	about := p.inFull(width, p.List.Spare(height-len(lines)))
	if about == nil {
		about = p.Preview(width, height)
	}
	lines = p.List.Append(lines, p.e.Kit, width, height-len(lines)-len(about))
	lines[0] = p.rule(width) // again, now that the layout is known
	return p.e.Fit(append(lines, about...), width, height)
}

// emptyText explains an empty list; it returns "" if there are rows.
func (p *Configuration) emptyText() string {
	switch {
	case len(p.List.All) == 0:
		return "No settings read yet. They are read every 10 seconds while this pane is open."
	case len(p.List.Rows) > 0:
		return ""
	case p.List.Filter != nil:
		return "No setting matches."
	}
	return p.allClearText() + " d shows more settings."
}

func (p *Configuration) allClearText() string {
	return fmt.Sprintf("No unwanted differences, nothing dangerous: %d settings compared on %s.", len(p.List.All), humanize.Count(p.reachableNodes(), "node"))
}

func (p *Configuration) reachableNodes() int {
	n := 0
	for _, node := range p.matrix.Nodes {
		if node.Up() {
			n++
		}
	}
	return n
}

func (p *Configuration) rule(width int) string {
	detail := fmt.Sprintf("%s: %d of %d", configViews[p.view].name, len(p.List.Rows), len(p.List.All))
	detail = p.Count(p.e, detail)
	if slices.ContainsFunc(p.List.Rows, func(r *configRow) bool { return r.drift() > settings.DriftNone }) {
		detail += ", * changes at a restart"
	}
	note := p.List.Window()
	if n := p.List.Unseen; n > 0 && len(p.List.Rows) > 0 {
		note = strings.TrimPrefix(fmt.Sprintf("%s, %s, < >", note, humanize.Count(n, "more node")), ", ")
	}
	return p.e.Rule(width, "Configuration", detail, note, p.e.St.Dim)
}
