package panes

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// searchText returns the text that the filter matches against.
func (r *configRow) searchText() string {
	parts := make([]string, 0, 3+2*len(r.Cells))
	parts = append(parts, r.Name, r.Class.String(), r.Wrong)
	for i := range r.Cells {
		parts = append(parts, r.Cells[i].Value, settings.FormatSize(r.Name, r.Cells[i].Value), string(r.Cells[i].Origin))
	}
	return strings.Join(parts, " ")
}

// updateColumns rebuilds the columns when the nodes have changed.
func (p *Configuration) updateColumns() {
	names := model.Names(p.matrix.Nodes)
	key := strings.Join(names, "\x00")
	if p.columns == key && p.List.Columns != nil {
		return
	}
	p.columns = key
	p.List.Columns = p.configColumns(names)
	p.List.Widths = nil
}

// Width limits for a value; the detail view shows it in full.
const (
	minValueWidth = 11
	maxValueWidth = 34
)

func (p *Configuration) configColumns(names []string) []table.Column[configRow] {
	e := p.e
	same, differing := func() bool { return p.allSame }, func() bool { return !p.allSame }
	out := make([]table.Column[configRow], 0, 5+len(names))
	out = append(
		out,
		table.Column[configRow]{
			Title: "group", About: "what the setting is tuned for", Min: 11, Max: 11,
			When: func() bool { return p.showsGroups },
			Cell: func(r *configRow) (string, draw.Style) { return p.groupTitle(r), e.St.Title },
		},
		table.Column[configRow]{
			Title: "setting", About: "a variable; names with a dot are options of wsrep_provider_options", Min: 24, Max: 32,
			Cell: func(r *configRow) (string, draw.Style) { return r.Name, e.St.Text },
			Word: func(r *configRow) string { return r.Name },
		},
		table.Column[configRow]{
			Title: "verdict", About: "how the values should relate, or what is wrong with them", Min: 13, Max: 17,
			When: differing,
			Cell: func(r *configRow) (string, draw.Style) {
				sign, _ := configSign(e, r)
				text, st := configVerdict(e, r)
				return strings.TrimSpace(sign + " " + text), st
			},
		},
		table.Column[configRow]{
			Title: "on all nodes", Min: 12, Max: maxValueWidth, When: same,
			Cell: func(r *configRow) (string, draw.Style) { return configValue(e, r, 0) },
		},
		table.Column[configRow]{
			Title: "default", About: "where the server reports it, and it is not the value", Min: minValueWidth,
			When: same, Priority: 1, Sparse: true,
			Cell: func(r *configRow) (string, draw.Style) { return r.otherDefault(), e.St.Dim },
		},
	)
	for i, name := range names {
		out = append(out, table.Column[configRow]{
			Title: name, About: configCellAbout(i), Min: minValueWidth, Max: maxValueWidth, Priority: i + 1,
			When: differing,
			Cell: func(r *configRow) (string, draw.Style) { return configValue(e, r, i) },
		})
	}
	return out
}

// groupTitle names a group on its first row that is on the screen.
func (p *Configuration) groupTitle(r *configRow) string {
	title := func(r *configRow) string {
		if r.needsAttention() {
			return "look at"
		}
		return r.group
	}
	if i := slices.Index(p.List.Rows, r); i > p.List.Top && title(p.List.Rows[i-1]) == title(r) {
		return ""
	}
	return title(r)
}

// configCellAbout returns the help for the node columns, on the first one only.
func configCellAbout(i int) string {
	if i > 0 {
		return ""
	}
	return "the running value; coloured: differs from most nodes; * a restart may change it; ? not read"
}

// configSign returns the row's severity marker.
func configSign(e *console.Env, r *configRow) (string, draw.Style) {
	switch level := r.Level(); {
	case level >= model.LevelCritical:
		return "!", e.St.Crit
	case level == model.LevelWarning:
		return "!", e.St.Warn
	case level == model.LevelNotice:
		return "!", e.St.Notice
	}
	return " ", e.St.Dim
}

// configVerdict says in a word or two what is wrong.
func configVerdict(e *console.Env, r *configRow) (string, draw.Style) {
	_, st := configSign(e, r)
	switch {
	case r.Wrong != "" && r.Class == settings.ConfigUnique:
		return "must differ", st
	case r.Wrong != "":
		return "must be equal", st
	case len(r.Findings) > 0 && r.Findings[0].Level >= model.LevelWarning:
		return "dangerous", st
	case len(r.pending) > 0:
		return "danger in file", st
	case len(r.Findings) > 0:
		return "has a risk", st
	case r.drift() > settings.DriftNone:
		return configDrifts[r.drift()], e.St.Notice
	case r.Differs && r.Class == settings.ConfigFree:
		return "differs", e.St.Text
	case r.isSame():
		return "same on all", e.St.Dim
	}
	return r.Class.String(), e.St.Dim
}

var configDrifts = [...]string{"", "", "file differs", "lost at restart", "set at runtime"}

// drift returns the most definite drift in the row.
func (r *configRow) drift() settings.Drift {
	worst := settings.DriftUnknown
	for _, d := range r.drifts {
		if d > settings.DriftNone && (worst <= settings.DriftNone || d < worst) {
			worst = d
		}
	}
	return worst
}

// displayValue formats node i's value. Lists that differ are reduced to the differing entries.
func (r *configRow) displayValue(i int) string {
	if !r.Differs {
		return settings.FormatSize(r.Name, strings.TrimSuffix(r.Cells[i].Value, ".000000"))
	}
	var values []string
	at := 0
	for n := range r.Cells {
		if n == i {
			at = len(values)
		}
		if r.Cells[n].Known {
			values = append(values, r.Cells[n].Value)
		}
	}
	return settings.FormatSize(r.Name, settings.TrimCommon(r.Name, values)[at])
}

// configValue returns the cell for node i.
func configValue(e *console.Env, r *configRow, i int) (string, draw.Style) {
	if i >= len(r.Cells) || !r.Cells[i].Known {
		return "?", e.St.Dim
	}
	c := &r.Cells[i]
	text := strings.ReplaceAll(r.displayValue(i), "…", e.G.Ellipsis)
	if text == "" {
		text = "(empty)"
	}
	if r.drifts[i] > settings.DriftNone {
		text += " *"
	}
	switch {
	case c.Odd && r.Class == settings.ConfigEqual:
		return text, e.St.Warn
	case c.Odd:
		return text, e.St.Notice
	case c.Value == "":
		return text, e.St.Dim
	}
	return text, e.St.Text
}
