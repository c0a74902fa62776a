package ui

import (
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
)

// spans are the graph time ranges that H cycles through.
var spans = []time.Duration{0, time.Hour, 6 * time.Hour, longterm.Day, longterm.Week, 30 * longterm.Day, longterm.Kept}

func (s *shell) nextSpan() {
	s.Span = spans[(slices.Index(spans, s.Span)+1)%len(spans)]
	notice := "graphs show the last " + s.SpanLabel() + ", where available"
	if s.Opt.History == nil {
		notice = "graphs show the last " + s.SpanLabel() + "; " + longterm.HowToGet
	}
	if s.Span > longterm.Day && s.Opt.History == nil {
		s.Span, notice = 0, "for 90 days of graphs, "+longterm.HowToGet
	} else if s.Span == 0 {
		notice = "graphs show the last minutes"
	}
	for step, read := range s.graphsRead {
		if read.failed {
			delete(s.graphsRead, step)
		}
	}
	s.Refresh()
	s.Notify(notice)
}

// graphsRead is the last reading of the history at one step.
type graphsRead struct {
	until        time.Time
	nodes        int
	busy, failed bool
}

// wantedGraphs returns what the screen needs of the history. Health has the days too.
func (s *shell) wantedGraphs() (steps []time.Duration) {
	_, looksBack := s.Pane().(console.LooksBack)
	if looksBack || (s.Span > 0 && s.Span <= longterm.Day) {
		steps = append(steps, time.Minute)
	}
	if s.Span > longterm.Day && s.Span < longterm.Kept {
		steps = append(steps, time.Hour)
	}
	if looksBack || s.Span == longterm.Kept {
		steps = append(steps, longterm.Day)
	}
	return steps
}

// loadGraphs reads in the background what the screen needs and lacks.
func (s *shell) loadGraphs() (cmd tea.Cmd) {
	if s.Opt.History == nil || s.Latest == nil || s.Latest.Looking {
		return nil
	}
	for _, step := range s.wantedGraphs() {
		last, known := s.graphsRead[step]
		age, lasts := s.Latest.At.Sub(last.until), 10*time.Minute
		if step == time.Minute { // The console adds the new minutes itself.
			lasts = longterm.Day
		}
		isCurrent := age >= 0 && age < lasts && last.nodes == len(s.Latest.Nodes)
		if !known || (!isCurrent && !last.busy && !last.failed) {
			cmd = tea.Batch(cmd, s.readGraphs(step))
		}
	}
	return cmd
}

func (s *shell) readGraphs(step time.Duration) tea.Cmd {
	reach := map[time.Duration]time.Duration{time.Minute: longterm.Day, time.Hour: 30 * longterm.Day}[step]
	if reach == 0 {
		reach = longterm.Kept + longterm.Day
	}
	source, ctx, nodes, until := s.Opt.History, s.Ctx, s.Latest.Nodes, s.Latest.At
	s.graphsRead[step] = graphsRead{until: until, nodes: len(nodes), busy: true}
	return func() tea.Msg {
		from := until.Add(-reach).Truncate(step)
		all, err := source.Read(ctx, longterm.Query{From: from, To: until, Step: step, Nodes: nodes})
		m := graphsMsg{of: s, step: step, all: all, err: err}
		if step == time.Minute {
			m.all, m.day = nil, longterm.Minutes(all, nodes)
		}
		return m
	}
}

// graphsMsg carries the history at one step.
type graphsMsg struct {
	of   *shell
	step time.Duration
	all  []longterm.Interval
	day  *metrics.Day // instead, for minutes
	err  error
}

// Apply takes what was read, and shows the error if there is one.
func (m graphsMsg) Apply(s *console.Console) bool {
	read := m.of.graphsRead[m.step]
	read.busy, read.failed = false, m.err != nil
	m.of.graphsRead[m.step] = read
	switch m.step {
	case time.Minute:
		s.Day.Merge(m.day)
	case time.Hour:
		s.Hours = m.all
	default:
		s.Days = m.all
	}
	s.Refresh()
	if m.err != nil {
		s.Notify(model.Printable(strings.ReplaceAll(m.err.Error(), "\n", "; "), 300))
	}
	return true
}
