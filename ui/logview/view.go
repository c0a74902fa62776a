package logview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

const (
	briefRows  = 3   // of a long line that is not selected
	labelWidth = 8   // that of the longest label
	roomyWidth = 120 // from which each line has its date
)

var levelTags = map[errorlog.Level]string{errorlog.Warning: "[Warning] ", errorlog.Error: "[ERROR] "}

// ofAView matches the lines of a view that say who its members are, and lines without words.
var ofAView = lazy.Regexp(`^[ ={}]*$|^View:$|^ +(?:id: ` + uuid + `:-?\d+|status: (?:non-)?primary|own_index: -?\d+|` +
	`members\(\d+\):|final: (?:yes|no)|protocol_version: -?\d+|\d+: ` + uuid + `, [\w.-]+)$`)

const uuid = `[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}`

// mayBeData reports whether a line continues another, and so may be any part of a row or a statement.
func (l *line) mayBeData() bool {
	return !l.Stamped && l.Level == errorlog.Plain && !l.remark && !ofAView().MatchString(l.Text)
}

// shownText masks a line in privacy mode.
func shownText(e *console.Env, l *line) string {
	switch {
	case !e.Privacy || l.remark || ofAView().MatchString(l.Text):
		return l.Text
	case l.mayBeData():
		return "(hidden: it may contain data)"
	}
	return e.RedactLogLine(l.Text)
}

// folded reports whether a line is hidden like the one before it, which then stands for both.
func (m *mode) folded(i int) bool {
	return m.privacy && i > 0 && i < len(m.lines) && m.lines[i].label == "" && m.lines[i].mayBeData() && m.lines[i-1].mayBeData()
}

// foldedText is like shownText, but counts the lines that are folded into this one.
func (m *mode) foldedText(e *console.Env, i int) string {
	n := 1
	for m.folded(i + n) {
		n++
	}
	if n > 1 {
		return fmt.Sprintf("(%d lines hidden: they may contain data)", n)
	}
	return shownText(e, &m.lines[i])
}

// Body renders the log.
func (m *mode) Body(s *console.Console, width, height int) []string {
	e := &s.Env
	m.privacy = e.Privacy
	for m.folded(m.cursor) {
		m.cursor--
	}
	n := s.Present().Node(m.node)
	var notes []string
	for _, text := range m.notes(s, n) {
		notes = e.AppendWrapped(notes, e.St.Warn, model.Printable(text, 1000), width)
	}
	notes = notes[:min(len(notes), max(height-2, 0))]
	rows := m.window(e, width, height-1-len(notes))
	return slices.Concat([]string{m.rule(s, n, width)}, rows, notes)
}

func (m *mode) rule(s *console.Console, n *model.Node, width int) string {
	title, detail := "Error log", model.Printable(m.source, 200)
	if n != nil {
		title += " of " + n.Name
	}
	if m.markedOnly {
		detail = "only marked lines of " + detail
	}
	note, st := "following", s.St.Dim
	switch {
	case s.Opt.FollowLog == nil || n == nil:
		note = ""
	case m.err != nil:
		note, st = "not following", s.St.Warn
	case !m.read:
		note = "reading"
	case m.cursor != following:
		note, st = "End follows", s.St.Notice
	}
	if at := max(m.cursor, m.top); width < roomyWidth && at < len(m.lines) && !m.lines[at].At.IsZero() {
		note = m.lines[at].At.Local().Format("Jan 02") + ", " + note
	}
	return s.Rule(width, title, detail, note, st)
}

// notes say why there are no lines, or no new ones.
func (m *mode) notes(s *console.Console, n *model.Node) []string {
	switch {
	case n == nil:
		return []string{"The node is no longer part of the cluster."}
	case s.Opt.FollowLog == nil:
		return []string{
			whereabouts(n), "To read it here, " + access.UseSSH + ".",
			"galeratop doctor --details says what else is needed.",
		}
	case m.refused:
		return []string{
			s.RedactError(m.err.Error()), "galeratop doctor --details prints the missing sudoers rules; r reads again.",
		}
	case m.err != nil:
		return []string{s.RedactError(m.err.Error()) + "; trying again every " + draw.Duration(longestPause) + "."}
	case m.read && len(m.lines) == 0:
		return []string{
			"The log is empty: it has just been rotated, or the server logs elsewhere.",
			"If the server has an option file of its own, name that as defaults_file in the cluster's service section of config.toml.",
		}
	}
	return nil
}

// whereabouts says where a node's log is, as far as its server has told.
func whereabouts(n *model.Node) string {
	file, known := n.Running("log_error")
	dir, _ := n.Running("datadir")
	switch {
	case !known:
		return "The log of " + n.Name + " is on its host: the file that log_error names, or else the journal or the container's output."
	case file == "" || file == "stderr":
		return n.Name + " has no log_error: its log is in the journal of its host (journalctl -u), or is its container's output."
	case !strings.HasPrefix(file, "/"):
		file = strings.TrimSuffix(dir, "/") + "/" + strings.TrimPrefix(file, "./")
	}
	return "The log of " + n.Name + " is " + file + " on its host."
}

// window renders the lines around the cursor, or the newest. Only those on the screen are wrapped and masked.
func (m *mode) window(e *console.Env, width, height int) (rows []string) {
	anchor, top := m.cursor, min(m.top, m.cursor)
	if anchor == following {
		anchor, top = m.find(following, -1, m.visible), 0
	}
	m.shown, m.below = 0, 0
	if anchor < 0 || height <= 0 {
		return nil
	}
	rows = m.rows(e, anchor, width)
	m.inner = max(0, min(m.inner, len(rows)-height))
	if m.cursor != following {
		m.below = max(0, len(rows)-height-m.inner)
	}
	rows, m.top, m.shown = rows[m.inner:], anchor, 1
	above := func(limit int) {
		for i := m.find(m.top, -1, m.visible); i >= limit; i = m.find(i, -1, m.visible) {
			more := m.rows(e, i, width)
			if len(rows)+len(more) > height {
				return
			}
			rows, m.top, m.shown = append(more, rows...), i, m.shown+1
		}
	}
	above(top)
	for i := m.find(anchor, 1, m.visible); i >= 0 && len(rows) < height; i = m.find(i, 1, m.visible) {
		rows, m.shown = append(rows, m.rows(e, i, width)...), m.shown+1
	}
	above(0) // near the end of the log there is room left
	return rows[:min(len(rows), height)]
}

// rows renders one line: its time, its mark, its text and what that means.
func (m *mode) rows(e *console.Env, i, width int) (rows []string) {
	l, selected := &m.lines[i], i == m.cursor
	first := m.gutter(e, l, width, selected)
	indent, limit := first.At, briefRows
	if selected {
		limit = 0
	}
	put := func(st draw.Style, text string) {
		for _, part := range draw.Wrap(text, width-indent, limit) {
			row := cmp.Or(first, e.Line(width))
			first = nil
			rows = append(rows, m.highlight(e, row.To(indent), st, part).String())
		}
	}
	st := e.St.Text
	switch {
	case l.remark:
		st = e.St.Notice
	case l.severity >= model.LevelWarning:
		st = e.St.Level(l.severity)
	case l.label == "" && l.Level != errorlog.Warning:
		st = e.St.Dim
	}
	put(st, cmp.Or(m.foldedText(e, i), " "))
	if l.meaning != "" {
		put(e.St.Accent, e.G.To+" "+l.meaning)
	}
	if l.cure != "" && selected {
		put(e.St.Text, l.cure)
	}
	return rows
}

// gutter begins a line's first row with its time and its mark.
func (m *mode) gutter(e *console.Env, l *line, width int, selected bool) *draw.Line {
	layout, at, symbol, label := "15:04:05", "", "", l.label
	if width >= roomyWidth {
		layout = "Jan 02 15:04:05"
	}
	if !l.At.IsZero() && (l.Stamped || l.Level != errorlog.Plain || label != "") {
		at = l.At.Local().Format(layout)
	}
	st := e.St.Level(l.severity)
	switch {
	case label != "":
		symbol = e.G.Level[l.severity]
	case l.remark:
		symbol, st = e.G.Ellipsis, e.St.Notice
	case l.Level == errorlog.Warning:
		label, st = "warning", e.St.Dim
	}
	row := e.Line(width)
	if selected {
		row.Over = e.St.Selection
	}
	row.To(1).Field(e.St.Dim, at, len(layout)+1, false).Field(st, symbol, 2, false)
	return row.Field(st, label, labelWidth+1, false)
}

// highlight appends text, with what was searched for in the style of a selection.
func (m *mode) highlight(e *console.Env, row *draw.Line, st draw.Style, text string) *draw.Line {
	wanted := lower(string(m.Text))
	for wanted != "" && !draw.Wider(text, row.Left()) {
		at := strings.Index(lower(text), wanted)
		if at < 0 {
			break
		}
		row.Put(st, text[:at]).Put(e.St.Selection, text[at:at+len(wanted)])
		text = text[at+len(wanted):]
	}
	return row.Put(st, text)
}

// Footer renders the search, a message or the keys.
func (m *mode) Footer(s *console.Console, l *draw.Line) {
	switch {
	case s.Message != "":
		l.To(1).Put(s.St.Notice, s.Message)
	case m.typing:
		m.Draw(s.Kit, l.To(1).Put(s.St.Key, "/")).To(l.At + 2)
		if m.missed {
			l.Put(s.St.Warn, "no line matches")
			return
		}
		l.Put(s.St.Dim, "plain text, from here upwards; Enter keeps, Esc cancels")
	default:
		console.Hints(l, s.Kit, m.hints())
	}
}

func (m *mode) hints() (hints []console.Hint) {
	if len(m.lines) == 0 {
		return []console.Hint{{Keys: "Esc", Word: "back"}, {Keys: "Tab", Word: "next node"}}
	}
	if len(m.Text) > 0 {
		hints = []console.Hint{{Keys: "n N", Word: "older, newer match"}}
	}
	for _, a := range m.keys() {
		if a.FooterLabel != "" {
			hints = append(hints, console.Hint{Keys: a.Binding.Help().Key, Word: a.FooterLabel, Rank: a.Rank})
		}
	}
	return hints
}
