package ui

import (
	"cmp"
	"strings"

	"github.com/galeratop/galeratop/actions/storm"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/procedures"
)

var levelWords = [...]string{"OK", "NOTICE", "WARNING", "CRITICAL"}

// On a narrow screen a bad verdict always has two lines, so that the pane does not jump when its text changes.
const (
	twoLinesBelow = 120 // columns
	twoLinesFrom  = 22  // rows
)

// verdictStyles are those of a level. A critical verdict colours its whole lines, to be visible from a distance.
type verdictStyles struct{ back, word, text, faint draw.Style }

func stylesOf(s *console.Console, level model.Level) verdictStyles {
	switch level {
	case model.LevelCritical:
		return verdictStyles{back: s.St.Alarm, word: s.St.Alarm, text: s.St.Alarm, faint: s.St.Alarm}
	case model.LevelWarning:
		return verdictStyles{word: s.St.Alert, text: s.St.Warn, faint: s.St.Dim}
	default:
		return verdictStyles{word: s.St.Level(level), faint: s.St.Dim}
	}
}

// put adds a space and as much of text as fits into width.
func (st verdictStyles) put(s *console.Console, l *draw.Line, text string, width int) {
	var spans []draw.Span
	if st.back == "" { // they have no background
		spans = s.Spans(text)
	}
	l.Clip(st.text, " ", width).Spans(st.text, text, spans, width-1)
}

// verdictLines renders the verdict. The keys, or the age of a screen that is not live, get their room before the text.
func verdictLines(s *console.Console, keys string) (lines []string) {
	level := min(s.Snap.Headline.Level, model.LevelCritical)
	st, v := stylesOf(s, level), headline(s)
	l := s.Line(s.Width).Put(st.word, " "+s.G.Level[level]+" "+levelWords[level]+" ")
	end, endStyle := keys, cmp.Or(st.back, s.St.Key)
	if age := ageText(s); age != "" {
		end, endStyle = age, s.St.Alert
	}
	room := s.Width
	if end != "" {
		room -= draw.Cells(end) + 1
	}
	if level >= model.LevelWarning && s.Width < twoLinesBelow && s.Height >= twoLinesFrom {
		v = st.putFirst(s, l, v, room)
		lines, l = append(lines, l.Done(st.back)), s.Line(s.Width).Fill(st.back, " ", verdictIndent)
	}
	st.putLast(s, l, v, room)
	if end == "" {
		putCaveat(s, l)
	} else {
		l.Fill(st.back, " ", l.Left()-draw.Cells(end)).Put(endStyle, end)
	}
	return append(lines, l.Done(st.back))
}

const verdictIndent = 2

// putFirst fills the first of two lines, and returns what is left for the second, which has room columns.
func (st verdictStyles) putFirst(s *console.Console, l *draw.Line, v verdictParts, room int) verdictParts {
	width := l.Left() - 1
	if !draw.Wider(v.text+v.more+v.since, width) {
		st.putLast(s, l, v, s.Width)
		return verdictParts{}
	}
	text := abbreviate(&s.Env, v.text, width+room/2)
	parts := draw.Wrap(text, width, 2)
	st.put(s, l, parts[0], l.Left())
	v.text = strings.Join(parts[1:], "")
	return v
}

// putLast fills a line up to the column room. If that is short, the duration goes first, then the count of notices.
func (st verdictStyles) putLast(s *console.Console, l *draw.Line, v verdictParts, room int) {
	tooLong := func() bool { return l.At+1+draw.Cells(v.text+v.more+v.since) > room }
	if tooLong() && l.At+1+draw.Cells(v.more+v.since) >= room/2 {
		v.since = ""
	}
	if tooLong() && v.minor {
		v.more = ""
	}
	left := room - l.At - draw.Cells(v.more+v.since)
	if v.text != "" {
		st.put(s, l, abbreviate(&s.Env, v.text, left-1), left)
	}
	l.Clip(st.text, v.more, room-l.At).Clip(st.faint, v.since, room-l.At)
}

// putCaveat ends the line of a good verdict with how many checks are limited, if that fits.
func putCaveat(s *console.Console, l *draw.Line) {
	if diagnosis.Caveats(s.Snap) == nil {
		return
	}
	count := humanize.Count(len(s.Snap.Gaps()), "check") + " limited"
	for _, caveat := range []string{count + ": v says why", count + " (v)"} {
		if spare := l.Left() - draw.Cells(caveat) - 1; spare >= 2 {
			l.Fill("", " ", spare).Put(s.St.Dim, caveat)
			return
		}
	}
}

// keysFrom is the width below which the keys would leave no room for the verdict. The footer has them too.
const keysFrom = 60

// verdictKeys returns the key hints shown next to a bad verdict.
func (s *shell) verdictKeys() string {
	if s.Mode != nil || s.Width < keysFrom || len(s.Snap.Findings) == 0 || s.Snap.Headline.Level < model.LevelWarning {
		return ""
	}
	switch f := &s.Snap.Findings[0]; {
	case f.Silenced():
		return "" // it is not why
	case s.offersRecovery():
		return "v details  R recover "
	case s.offersRemedy():
		return "v details  a actions "
	}
	return "v details "
}

// offersRecovery reports whether recovery is the way out of a bad verdict.
func (s *shell) offersRecovery() bool {
	if len(s.Snap.Findings) == 0 || s.Snap.Headline.Level < model.LevelWarning {
		return false
	}
	f := &s.Snap.Findings[0]
	return !f.Silenced() && procedures.Recoverable(*f) && s.recovery.WhyUnavailable(&s.Console) == ""
}

// picksNode reports whether the person has selected a node. Then a lists the actions of that node.
func (s *shell) picksNode() bool {
	p, ok := s.Pane().(dialogs.NodePicker)
	return ok && p.PickedNode() != "" && !followsVerdict(p)
}

// offersRemedy reports whether a leads to the action of a bad verdict.
func (s *shell) offersRemedy() bool {
	if s.picksNode() || len(s.Snap.Findings) == 0 || s.Snap.Headline.Level < model.LevelWarning {
		return false
	}
	f := &s.Snap.Findings[0]
	canLook := s.Opt.Runner != nil && !s.Rewound && storm.HelpsReadOnly(s.Snap, f)
	if s.WhyReadOnly() != "" && !canLook {
		return false
	}
	return !f.Silenced() && !procedures.Recoverable(*f) && dialogs.RemedyNode(&s.Console, f) != nil
}

// followsVerdict reports whether a pane has selected the culprit by itself, and the person has picked no node.
func followsVerdict(p dialogs.NodePicker) bool {
	follower, ok := p.(interface{ FollowsCulprit() bool })
	return ok && follower.FollowsCulprit()
}

// remedyKeys opens the plan of that action above the verdict's details, where Esc then leads.
func (s *shell) remedyKeys() []console.Action {
	if s.offersRecovery() && !s.picksNode() {
		return []console.Action{console.Do("recovery for the verdict", s.recovery.Show, "a").Detail("the same as R")}
	}
	if !s.offersRemedy() {
		return nil
	}
	open := func(c *console.Console) { dialogs.Remedy(c, &c.Snap.Findings[0]) }
	return []console.Action{console.Do("actions for the verdict", open, "a").Detail("shows the plan and asks first")}
}

// verdictParts is the verdict, split so that truncating its text keeps the rest visible.
type verdictParts struct {
	text  string
	more  string // counts the other findings
	minor bool   // more may be dropped for lack of room
	since string
}

func headline(s *console.Console) verdictParts {
	if len(s.Snap.Findings) == 0 {
		return verdictParts{text: s.Snap.Headline.Text}
	}
	lead := diagnosis.LeadOf(s.Snap.Findings)
	if lead.Finding == nil || lead.AfterState || lead.Milder(s.Snap.Headline) {
		return verdictParts{text: s.Redact(s.Snap.Headline.Text)}
	}
	v := verdictParts{text: s.Redact(lead.Finding.Title), more: lead.Suffix, minor: lead.Minor}
	if ago := s.Ago(lead.Finding.Since); ago != "" && !lead.Finding.Timed {
		v.since = "  for " + ago
	}
	return v
}

// ageText returns a warning if the screen is not live, otherwise "".
func ageText(s *console.Console) string {
	switch {
	case s.Rewound:
		return " PAST, " + draw.Duration(s.Now().Sub(s.Arrived)) + " ago" + worseNow(s)
	case s.Paused:
		return " PAUSED, " + draw.Duration(s.Now().Sub(s.Arrived)) + " old" + worseNow(s)
	case s.Ended:
		return " END, nothing newer "
	case s.LiveDataAge() != "":
		return " no data for " + s.LiveDataAge() + " "
	}
	return ""
}

// worseNow mentions the current level if it is worse than that of the displayed snapshot.
func worseNow(s *console.Console) string {
	if now := s.Present().Headline.Level; now >= model.LevelWarning && now > s.Snap.Headline.Level {
		return ", now " + levelWords[min(int(now), len(levelWords)-1)] + " "
	}
	return " "
}
