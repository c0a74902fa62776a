package ui

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
)

// spans are the graph time ranges that H cycles through.
var spans = []time.Duration{0, time.Hour, 6 * time.Hour, metrics.DaySpan}

func (s *shell) nextSpan() {
	s.Span = spans[(slices.Index(spans, s.Span)+1)%len(spans)]
	s.Refresh()
	if s.Span == 0 {
		s.Notify("graphs show the last minutes")
		return
	}
	if s.Latest != nil && len(s.Latest.Nodes) != s.dayNodes { // the fetch failed, or the node count changed
		s.dayNodes = 0
	}
	s.Notify("graphs show the last " + s.SpanLabel() + ", where available")
}

// dayMsg carries the metrics of the previous 24 hours.
type dayMsg struct {
	of  *shell
	day *metrics.Day
	err error
}

// Apply merges the metrics or shows the error.
func (m dayMsg) Apply(s *console.Console) bool {
	if m.err != nil {
		m.of.dayNodes = -1
		s.Notify(model.Printable(m.err.Error(), 300))
		return true
	}
	m.of.Day.Merge(m.day)
	s.Notify("H: graphs of the last 1h, 6h or 24h")
	return true
}

// loadDay fetches the previous 24 hours of metrics in the background once the nodes are known. It fetches again only
// when nextSpan asks for it.
func (s *shell) loadDay() tea.Cmd {
	if s.dayNodes != 0 || s.Opt.History == nil || s.Latest == nil || s.Latest.Looking {
		return nil
	}
	s.dayNodes = len(s.Latest.Nodes)
	read, ctx, nodes, until := s.Opt.History, s.Ctx, s.Latest.Nodes, s.Latest.At
	return func() tea.Msg {
		day, err := read(ctx, nodes, until)
		return dayMsg{s, day, err}
	}
}
