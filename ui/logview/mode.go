package logview

import (
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// Key returns the key that opens the log. selected returns the ID of a node, and the time of interest or zero.
func Key(s *console.Console, selected func() (node string, at time.Time)) console.Action {
	open := func(s *console.Console) {
		m := &mode{tail: newTail(s.Ctx), cursor: following}
		m.node, m.since = selected()
		s.Mode = m
	}
	a := console.Do("error log", open, "L").Detail("of the selected node, following, with the important lines marked")
	if s.Opt.FollowLog != nil {
		a = a.InFooterIfRoom("log")
	}
	return a.Unless(func() string {
		switch {
		case s.Opt.FollowLog == nil && s.WhyNoFiles == console.IsRecording:
			return "a recording has no logs"
		case len(s.Snap.Nodes) == 0:
			return "no nodes known yet"
		}
		return ""
	})
}

// following is the cursor while no line is selected, and the newest are shown.
const following = -1

// mode shows the log of one node.
type mode struct {
	*tail
	node  string    // ID
	since time.Time // where to open the log; zero: at its end

	cursor     int // index of the selected line
	top        int // index of the first line on the screen
	shown      int // how many lines are on the screen
	inner      int // rows of the selected line that are above the screen, if it is taller than that
	below      int // and those that are below
	markedOnly bool
	privacy    bool // as last drawn

	// Input is the text to search for. It is typed while typing is set, and the search then starts from origin.
	console.Input
	typing bool
	origin int
	missed bool // no line has the text
}

var _ console.Fetcher = (*mode)(nil)

// Press handles a key.
func (m *mode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	if m.typing {
		m.pressInSearch(k)
		return nil
	}
	cmd, found := s.PressAction(k, m.keys())
	if !found && s.Unbound != nil {
		s.Unbound(k)
	}
	return cmd
}

func (m *mode) keys() []console.Action {
	move := func(desc string, by int, keys ...string) console.Action {
		return console.Do(desc, func(*console.Console) { m.move(by) }, keys...)
	}
	page := max(1, m.shown-1)
	return []console.Action{
		console.Do("back", m.back, "esc").AlwaysInFooter("back"),
		console.Do("close", m.close, "q", "L"),
		console.Do("previous marked line", func(s *console.Console) { m.goToMark(s, -1) }, "[").InFooter("previous mark"),
		console.Do("next marked line", func(s *console.Console) { m.goToMark(s, 1) }, "]").InFooter("next"),
		console.Do("only the marked lines, or all", m.toggleMarked, "m").InFooter("only marked"),
		console.Do("search", m.beginSearch, "/").InFooter("search"),
		console.Do("older match", func(s *console.Console) { m.goToMatch(s, -1) }, "n"),
		console.Do("newer match", func(s *console.Console) { m.goToMatch(s, 1) }, "N"),
		console.Do("next node", func(s *console.Console) { m.switchNode(s, 1) }, "tab").InFooter("node"),
		console.Do("previous node", func(s *console.Console) { m.switchNode(s, -1) }, "shift+tab"),
		console.Act("copy the line", m.copyLine, "y").InFooter("copy"),
		console.Act("copy the screen", m.copyScreen, "Y").InFooterIfRoom("copy screen"),
		console.Do("read again", func(s *console.Console) { m.switchNode(s, 0) }, "r").InFooterIfRoom("read again"),
		console.Do("privacy", (*console.Console).TogglePrivacy, "P"),
		move("down", 1, "down", "j"), move("up", -1, "up", "k"),
		move("page down", page, "pgdown", "space", "ctrl+f"), move("page up", -page, "pgup", "ctrl+b"),
		move("half a page down", (page+1)/2, "ctrl+d"), move("half a page up", -(page+1)/2, "ctrl+u"),
		move("first line", -maxLines, "home", "g"),
		console.Do("follow", func(*console.Console) { m.cursor = following }, "end", "G").InFooterIfRoom("follow"),
	}
}

func (m *mode) back(s *console.Console) {
	if len(m.Text) > 0 {
		m.Input, m.missed = console.Input{}, false
		return
	}
	m.close(s)
}

func (m *mode) close(s *console.Console) {
	m.cancel()
	s.Mode = nil
}

// switchNode shows another node's log, at the time of the selected line.
func (m *mode) switchNode(s *console.Console, by int) {
	nodes := s.Present().Nodes
	if len(nodes) == 0 {
		return
	}
	at := slices.IndexFunc(nodes, func(n *model.Node) bool { return n.ID == m.node })
	next := &mode{tail: newTail(s.Ctx), cursor: following, markedOnly: m.markedOnly, Input: m.Input}
	next.node = nodes[(max(at, 0)+by+len(nodes))%len(nodes)].ID
	switch {
	case m.cursor != following:
		next.since = m.lines[m.cursor].At
	case !m.read:
		next.since = m.since
	}
	m.cancel()
	s.Mode = next
}

func (m *mode) visible(i int) bool {
	return m.lines[i].label != "" || m.lines[i].remark || (!m.markedOnly && !m.folded(i))
}

// find returns the nearest line before or after from that is wanted, or -1.
func (m *mode) find(from, step int, wanted func(int) bool) int {
	if from == following {
		from = len(m.lines)
	}
	for i := from + step; i >= 0 && i < len(m.lines); i += step {
		if wanted(i) {
			return i
		}
	}
	return -1
}

// move moves the cursor; below the newest line it goes back to following.
func (m *mode) move(by int) {
	switch {
	case by == 1 && m.below > 0:
		m.inner++
		return
	case by == -1 && m.inner > 0:
		m.inner--
		return
	}
	step := max(-1, min(by, 1))
	for range by * step {
		next := m.find(m.cursor, step, m.visible)
		if next < 0 && step < 0 {
			break
		}
		m.cursor, m.inner, m.below = next, 0, 0
		if next == following {
			break
		}
	}
}

// goTo selects a line, and shows a few before it unless it is on the screen already.
func (m *mode) goTo(i int) {
	const before = 3
	if m.markedOnly || i < m.top || i >= m.top+m.shown {
		m.top = max(0, i-before)
	}
	m.cursor, m.inner, m.below = i, 0, 0
}

// goToTime selects the first line of that second or later; a mark of that second, if there is one.
func (m *mode) goToTime(at time.Time) {
	at = at.Truncate(time.Second)
	i := slices.IndexFunc(m.lines, func(l line) bool { return l.label != "" && l.At.Truncate(time.Second).Equal(at) })
	for next := 0; i < 0 && next < len(m.lines); next++ {
		if m.visible(next) && !m.lines[next].At.Before(at) {
			i = next
		}
	}
	if i >= 0 {
		m.goTo(i)
	}
}

func (m *mode) goToMark(s *console.Console, step int) {
	i := m.find(m.cursor, step, func(i int) bool { return m.lines[i].label != "" })
	if i < 0 {
		s.Notify("no " + direction(step) + " line is marked")
		return
	}
	m.goTo(i)
}

func direction(step int) string {
	if step < 0 {
		return "older"
	}
	return "newer"
}

func (m *mode) toggleMarked(*console.Console) {
	m.markedOnly = !m.markedOnly
	if m.cursor == following {
		return
	}
	if !m.visible(m.cursor) {
		m.cursor = m.find(m.cursor, -1, m.visible)
	}
	m.top, m.shown = 0, 0
}

// shift keeps the places when the oldest lines are dropped.
func (m *mode) shift(dropped int) {
	for _, place := range []*int{&m.cursor, &m.top, &m.origin} {
		if *place != following {
			*place = max(0, *place-dropped)
		}
	}
}

// copyLine copies the selected line and those that continue it.
func (m *mode) copyLine(s *console.Console) tea.Cmd {
	if m.cursor == following {
		s.Notify("y: no line selected; Y copies the screen")
		return nil
	}
	chosen := []int{m.cursor}
	for i := m.cursor + 1; i < len(m.lines) && m.lines[m.cursor].Stamped && !m.lines[i].Stamped && !m.lines[i].remark; i++ {
		chosen = append(chosen, i)
	}
	return m.copyLines(s, chosen)
}

func (m *mode) copyScreen(s *console.Console) tea.Cmd {
	var chosen []int
	for i := m.top; i < len(m.lines) && len(chosen) < m.shown; i++ {
		if m.visible(i) {
			chosen = append(chosen, i)
		}
	}
	return m.copyLines(s, chosen)
}

// maxClipboard is the clipboard size, in bytes, that most terminals accept.
const maxClipboard = 64 << 10

func (m *mode) copyLines(s *console.Console, chosen []int) tea.Cmd {
	var text strings.Builder
	copied := 0
	for _, i := range chosen {
		if text.Len() > maxClipboard-2*maxText {
			break
		}
		if m.folded(i) {
			continue
		}
		l := &m.lines[i]
		if l.Stamped {
			text.WriteString(l.At.Local().Format("2006-01-02 15:04:05 -0700 "))
		}
		text.WriteString(levelTags[l.Level] + m.foldedText(&s.Env, i) + "\n")
		copied++
	}
	if copied == 0 {
		s.Notify("no line to copy")
		return nil
	}
	return s.CopyText(humanize.Count(copied, "line"), strings.TrimSuffix(text.String(), "\n"))
}
