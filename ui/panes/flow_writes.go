package panes

import (
	"context"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/ui/console"
)

const (
	writesSpan    = 5 * time.Minute
	writesTimeout = 30 * time.Second
)

// writesView shows who wrote what in the last minutes. The gcache is read once, when it opens.
type writesView struct {
	console.Scroller
	cancel context.CancelFunc
	sum    *writeset.Summary
	err    error
}

type writesMsg struct {
	view *writesView
	sum  *writeset.Summary
	err  error
}

// Apply shows the result.
func (m writesMsg) Apply(*console.Console) bool {
	m.view.sum, m.view.err = m.sum, m.err
	return true
}

func openWrites(s *console.Console) tea.Cmd {
	if s.Runner == nil || !s.Runner.Hosts().Known() {
		s.Notify("u: reading the gcache needs host access: start with --ssh")
		return nil
	}
	ctx, cancel := context.WithTimeout(s.Ctx, writesTimeout)
	view, hosts, now := &writesView{cancel: cancel}, s.Runner.Hosts(), s.Present()
	s.Mode = view
	return func() tea.Msg {
		defer cancel()
		sum, err := sides.OfCluster(ctx, hosts, now, "", sides.Filter{From: now.At.Add(-writesSpan)})
		if err == nil {
			sum.Finish(true) // privacy mode can begin at any time
		}
		return writesMsg{view, sum, err}
	}
}

func (v *writesView) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	v.Scroller.Press(s, k)
	if s.Mode != v {
		v.cancel()
	}
	return nil
}

func (v *writesView) Body(s *console.Console, width, height int) []string {
	var lines []string
	switch {
	case v.err != nil:
		lines = s.AppendWrapped(lines, s.St.Warn, "The gcache cannot be read: "+s.RedactError(v.err.Error()), width)
	case v.sum == nil:
		lines = s.AppendWrapped(lines, s.St.Dim, "Reading the gcache"+s.G.Ellipsis, width)
	default:
		for text := range strings.SplitSeq(strings.TrimSpace(v.sum.Text(time.Local, width-2)), "\n") {
			lines = append(lines, s.Line(width).To(1).Put(s.St.Text, text).String())
		}
	}
	title := s.Rule(width, "Who wrote what", "the last five minutes", "", "")
	return s.Fit(append([]string{title}, v.WindowWithMore(&s.Env, lines, width, height-1)...), width, height)
}
