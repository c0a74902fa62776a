package ui

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/procedures"
)

// explainMode explains the findings: what each means, its evidence, what to do. It
// follows the selected finding, and then the one that takes over its incident. It keeps
// the last one on the screen when it is over, so that it does not vanish while being read.
type explainMode struct {
	console.Scroller
	of     *shell
	chosen model.Finding // as last seen
	index  int           // position in the list
	over   time.Time     // when it cleared; zero while active
	opened time.Time     // when it was chosen

	beside   []model.Finding // the list when it was chosen
	replaced string          // title of the finding that it took over from
}

// handover is how long after a finding has gone another may take over. It covers the time that one needs to be confirmed.
const handover = 15 * time.Second

func newExplain(s *shell, f *model.Finding, now time.Time) *explainMode {
	return &explainMode{of: s, chosen: *f, opened: now, beside: s.Snap.Findings}
}

// choose selects the finding at a position of the list.
func (m *explainMode) choose(s *model.Snapshot, list []model.Finding, i int) {
	m.chosen, m.index, m.Top, m.over = list[i], i, 0, time.Time{}
	m.opened, m.beside, m.replaced = s.At, s.Findings, ""
}

// explainWorst opens the explanation of the worst finding.
func (s *shell) explainWorst() {
	if len(s.Snap.Findings) > 0 {
		s.Mode = newExplain(s, &s.Snap.Findings[0], s.Snap.At)
	} else if len(s.Snap.NotSeen) > 0 {
		s.Mode = &limitsMode{}
	}
}

// next moves to the next or previous filter match or, without a filter, finding.
func (s *shell) next(by int) {
	list, moves := s.Pane().(console.Mover)
	switch all := s.Snap.Findings; {
	case moves && s.Pane().Filtered() != nil:
		list.Move(by)
	case len(all) > 0:
		s.Mode = newExplain(s, &all[(len(all)+by)%len(all)], s.Snap.At)
	default:
		s.Notify("no filter, and no finding")
	}
}

func (s *shell) whyNoExplanation() string {
	if len(s.Snap.Findings)+len(s.Snap.NotSeen) == 0 {
		return "no finding to explain"
	}
	return ""
}

// follow looks up the selected finding in the snapshot and returns the list: all
// findings, and the selected one in its old place when it is over.
func (m *explainMode) follow(e *console.Env) []model.Finding {
	list := e.Snap.Findings
	if i := slices.IndexFunc(list, func(f model.Finding) bool { return f.ID() == m.chosen.ID() }); i >= 0 {
		m.chosen, m.index, m.over = list[i], i, time.Time{}
		return list
	}
	if m.over.IsZero() {
		m.over = e.Snap.At
	}
	if next := m.successor(e.Snap); next != nil {
		title := m.chosen.Title
		m.choose(e.Snap, list, slices.IndexFunc(list, func(f model.Finding) bool { return f.ID() == next.ID() }))
		m.replaced = title
		return list
	}
	m.index = min(m.index, len(list))
	return slices.Insert(slices.Clone(list), m.index, m.chosen)
}

// successor returns the finding that has taken over from the selected one, which is no longer listed, or nil.
func (m *explainMode) successor(s *model.Snapshot) *model.Finding {
	if s.At.Sub(m.over) > handover && !m.uncertain(s) {
		return nil
	}
	return diagnosis.Successor(&m.chosen, m.beside, s.Findings)
}

// uncertain reports whether the incident of a finding that has gone may still last: one of its nodes has fallen silent,
// or another finding is about to be confirmed.
func (m *explainMode) uncertain(s *model.Snapshot) bool {
	unread := slices.ContainsFunc(m.chosen.Nodes, func(id string) bool {
		n := s.Node(id)
		return n != nil && !n.Up() && n.Since.After(m.chosen.Since)
	})
	return !m.over.IsZero() && (unread || (s.Suspected >= model.LevelWarning && s.At.Sub(m.over) <= handover))
}

// worse returns a more severe finding that appeared after the current one was opened, or nil.
func (m *explainMode) worse(e *console.Env) *model.Finding {
	if all := e.Snap.Findings; len(all) > 0 && all[0].Level > m.chosen.Level && all[0].Since.After(m.opened) {
		return &all[0]
	}
	return nil
}

func (m *explainMode) Press(_ *console.Console, k tea.KeyPressMsg) tea.Cmd {
	s := m.of
	list := m.follow(&s.Env)
	by := 0
	if len(list) > 1 {
		switch k.String() {
		case "down", "j", "tab", "n":
			by = 1
		case "up", "k", "shift+tab", "N":
			by = -1
		}
	}
	switch next := m.index + by; {
	case k.String() == "v" && m.worse(&s.Env) != nil:
		s.explainWorst()
	case k.String() == "v":
		s.Mode = nil
	case k.String() == "y":
		return s.CopyText("the finding with its evidence", s.ticket(&m.chosen, m.over, m.uncertain(s.Snap)))
	case k.String() == "A" && m.over.IsZero():
		if why := s.whyNoAck(); why != "" {
			s.Notify("A: " + why)
			return nil
		}
		return s.toggleAck(&m.chosen)
	case m.runAction(s, k):
	case by == 0:
		m.Scroller.Press(&s.Console, k)
	case next >= 0 && next < len(list):
		m.choose(s.Snap, list, next)
	}
	return nil
}

// runAction opens the finding's remedy or the recovery, and reports whether it handled the key.
func (m *explainMode) runAction(s *shell, k tea.KeyPressMsg) bool {
	switch {
	case !m.over.IsZero():
		return false
	case k.String() == "a" && dialogs.RemedyNode(&s.Console, &m.chosen) != nil:
		dialogs.Remedy(&s.Console, &m.chosen)
	case k.String() == "R" && procedures.Recoverable(m.chosen) && s.recovery.WhyUnavailable(&s.Console) == "":
		s.recovery.Show(&s.Console)
	default:
		return false
	}
	return true
}

func (m *explainMode) Body(s *console.Console, width, height int) []string {
	e := &s.Env
	list := m.follow(e)
	var lines []string
	if len(list) > 1 {
		lines = m.list(e, list, width, max(3, height/3))
	}
	text := m.text(width, height >= console.RoomyHeight)
	if diagnosis.Caveats(e.Snap) != nil {
		text = slices.Concat(e.LimitedChecks(width), []string{" "}, text)
	}
	return append(lines, m.WindowWithMore(e, text, width, height-len(lines))...)
}

func (m *explainMode) Footer(_ *console.Console, l *draw.Line) {
	s := m.of
	if s.Message != "" {
		l.To(1).Put(s.St.Notice, s.Message)
		return
	}
	if f := m.worse(&s.Env); f != nil {
		l.To(1).Put(s.St.Key, "v").Put(s.St.Crit, " new and worse: "+s.Redact(f.Title))
		return
	}
	remedy, active, ack := dialogs.RemedyName(&s.Console, &m.chosen), m.over.IsZero(), "acknowledge for "+ackSpan(&m.chosen)
	if !m.chosen.Acknowledged.IsZero() {
		ack = "unacknowledge"
	}
	s.KeyHelp(l, console.Key("Esc", "back"), console.KeyIf(len(m.follow(&s.Env)) > 1, "Up Down", "select a finding"),
		console.KeyIf(active && remedy != "", "a", remedy), console.KeyIf(active && s.whyNoAck() == "" && !m.chosen.Silenced(), "A", ack),
		console.Key("y", "copy"), m.ScrollKey())
}

// ticket formats a finding as Markdown, with full dates and time zones for readers elsewhere.
func (s *shell) ticket(f *model.Finding, over time.Time, uncertain bool) string {
	const form = time.DateTime + " MST"
	state, at := "seen at", s.Snap.At
	if !over.IsZero() {
		state, at = "over since", over
	}
	if uncertain {
		state = "no longer seen since"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "**%s: %s** (%s, since %s, %s %s)\n\n", f.LevelName(), s.Redact(f.Title), cmp.Or(s.Snap.Cluster, s.Opt.Cluster),
		f.Since.Local().Format(form), state, at.Local().Format(form))
	if f.Lowered != nil {
		fmt.Fprintf(&b, "- %s\n", f.WhyLowered())
	}
	for _, e := range f.Evidence {
		fmt.Fprintf(&b, "- %s: %s\n", strings.TrimSpace(e.Node+" "+e.Variable), s.Redact(e.Value))
	}
	fmt.Fprintf(&b, "\n%s\n\n", s.Redact(f.Why))
	for i, do := range f.Do {
		fmt.Fprintf(&b, "%d. %s\n", i+1, s.Redact(do))
	}
	return b.String()
}

// list draws the findings in at most height lines, the chosen one among them.
func (m *explainMode) list(e *console.Env, list []model.Finding, width, height int) []string {
	var count [len(levelWords)]int
	for i := range e.Snap.Findings {
		count[min(int(e.Snap.Findings[i].Level), len(count)-1)]++
	}
	var detail []string
	for level, n := range slices.Backward(count[:]) {
		switch {
		case n > 0 && level == int(model.LevelOK):
			detail = append(detail, fmt.Sprintf("%d silenced", n))
		case n > 0 && level < int(model.LevelCritical):
			detail = append(detail, humanize.Count(n, model.Level(level).String()))
		case n > 0:
			detail = append(detail, fmt.Sprintf("%d %s", n, model.Level(level)))
		}
	}
	rows := min(len(list), height-1)
	first := max(0, min(m.index-rows/2, len(list)-rows))
	note := ""
	if rows < len(list) {
		note = fmt.Sprintf("%d to %d of %d", first+1, first+rows, len(list))
	}
	lines := []string{e.Rule(width, "Findings", strings.Join(detail, ", "), note, e.St.Dim)}
	for i := first; i < first+rows; i++ {
		lines = append(lines, m.row(e, &list[i], i == m.index, width))
	}
	return lines
}

func (m *explainMode) row(e *console.Env, f *model.Finding, chosen bool, width int) string {
	l := e.Line(width)
	symbol, st := e.Severity(f)
	age := cmp.Or(ackedUntil(f), console.LoweredWord(f), "for "+e.Ago(f.Since))
	if chosen {
		l.Over = e.St.Selection
		if !m.over.IsZero() {
			age = "over"
		}
		if m.uncertain(e.Snap) {
			age = "uncertain"
		}
	}
	room := width - draw.Cells(age) - 2
	l.Fill("", " ", 1).Put(st, symbol).Fill("", " ", 1)
	title := e.Redact(f.Title)
	l.Spans(e.St.Text, title, e.Spans(title), room-l.At-1)
	return l.Fill("", " ", room+1-l.At).Put(e.St.Dim, age).Done("")
}

// text renders the explanation of the selected finding.
func (m *explainMode) text(width int, spaced bool) []string {
	e, f := &m.of.Env, &m.chosen
	symbol, st := e.Severity(f)
	word := levelWords[min(int(f.Level), 3)]
	if f.Silenced() {
		word = "SILENCED"
	}
	since := "since " + f.Since.Local().Format("15:04:05")
	if ago := e.Ago(f.Since); ago != "" {
		since += ", for " + ago
	}
	if until := ackedUntil(f); until != "" {
		since += ", " + until
	}
	note, noteStyle := since, e.St.Dim
	switch {
	case m.uncertain(e.Snap):
		word, note = "UNCERTAIN", "not seen since "+m.over.Local().Format("15:04:05")+", but it may last"
	case !m.over.IsZero():
		note, noteStyle = "over since "+m.over.Local().Format("15:04:05")+", lasted "+draw.Duration(m.over.Sub(f.Since)), e.St.Ok
		symbol, word, st = e.G.Level[model.LevelOK], "OVER", e.St.Ok
	}
	p := e.FindingPage(width, spaced).Add(e.Rule(width, word, "", note, noteStyle)).Item(e.Mark(st, symbol), st, f.Title)
	if f.Lowered != nil {
		p.Verbatim(e.Line(3).To(3), e.St.Notice, f.WhyLowered())
	}
	if m.replaced != "" {
		p.Note(e.St.Dim, "  took over from: "+e.Redact(m.replaced))
	}
	if spaced && !p.Wide() {
		return m.accept(m.remedy(p.Meaning(f.Why).Evidence(f.Evidence))).Lines()
	}
	// On a small screen the evidence must not push what to do off the screen.
	return p.Columns(
		func(p *console.Page) { m.remedy(p.Meaning(f.Why)) }, func(p *console.Page) { m.accept(p.Evidence(f.Evidence)) },
	).Lines()
}

// accept adds the lines that silence the finding for its subject, which privacy may have to hide.
func (m *explainMode) accept(p *console.Page) *console.Page {
	e := &m.of.Env
	lines := model.AcceptLines(m.of.Opt.Section, &m.chosen)
	if lines == nil || e.Privacy {
		return p
	}
	p.Heading("If this is intended, add to config.toml")
	for _, line := range lines {
		p.Verbatim(e.Line(3).To(3), e.St.Dim, line)
	}
	return p
}

// remedy adds the "What to do" steps and the keys that perform them.
func (m *explainMode) remedy(p *console.Page) *console.Page {
	s, f := m.of, &m.chosen
	if len(f.Do) == 0 {
		return p
	}
	label := func(text string) *draw.Line { return s.Line(4+max(2, len(text))).To(3).Put(s.St.Key, text) }
	p.Heading("What to do")
	for i, step := range f.Do {
		p.Item(label(strconv.Itoa(i+1)+"."), s.St.Text, step)
	}
	if !m.over.IsZero() {
		return p
	}
	if procedures.Recoverable(*f) && s.recovery.WhyUnavailable(&s.Console) == "" {
		p.Verbatim(label("R"), s.St.Notice, "recovery: guided, one confirmed step at a time")
	}
	switch name, why := dialogs.RemedyName(&s.Console, f), s.WhyReadOnly(); {
	case name != "" && why != "":
		p.Verbatim(label("a"), s.St.Dim, name+" ("+why+")")
	case name != "":
		p.Verbatim(label("a"), s.St.Notice, name+": shows the plan and asks first")
	}
	return p
}
