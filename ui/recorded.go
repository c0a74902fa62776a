package ui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// recordedMsg carries the history recorded before the console started.
type recordedMsg struct {
	past   record.Memory
	hist   *metrics.History
	day    *metrics.Day
	events []model.Event
	last   *model.Snapshot
	spans  []console.Period // without the pauses of the recorder
}

// loadRecorded runs in the background so that it does not delay the first screen.
func (s *shell) loadRecorded() tea.Msg {
	if s.Opt.Past == nil {
		return s.loadPastMetrics()
	}
	m := recordedMsg{hist: metrics.NewHistory(historyTicks), day: metrics.NewDay()}
	for snap := range s.Opt.Past(s.Ctx) {
		if m.last != nil {
			m.gap(snap.At)
		}
		m.cover(snap)
		m.last, m.events = snap, append(m.events, snap.Events...)
		lean := *snap
		lean.Events = nil // looked up by time instead
		m.hist.Add(snap)
		m.day.Add(snap)
		m.past.Add(&lean, record.Pack(snap), snap.At)
	}
	if m.last == nil {
		return nil
	}
	return m
}

// loadPastMetrics is loadRecorded for a past of which only the graphs are known.
func (s *shell) loadPastMetrics() tea.Msg {
	if s.Opt.PastMetrics == nil {
		return nil
	}
	m := pastMetricsMsg{of: s, hist: metrics.NewHistory(historyTicks), day: metrics.NewDay()}
	for snap := range s.Opt.PastMetrics(s.Ctx) {
		m.hist.Add(snap)
		m.day.Add(snap)
	}
	return m
}

// pastMetricsMsg carries the graphs of the time right before the console started.
type pastMetricsMsg struct {
	of   *shell
	hist *metrics.History
	day  *metrics.Day
}

// Apply prepends them to the console's own.
func (m pastMetricsMsg) Apply(*console.Console) bool {
	m.hist.Append(m.of.Hist)
	m.of.Hist = m.hist
	m.of.Day.Merge(m.day)
	return true
}

// cover notes that the time up to a snapshot was recorded, unless several are missing before it.
func (m *recordedMsg) cover(snap *model.Snapshot) {
	if m.last == nil || snap.At.Sub(m.last.At) > 5*max(snap.Interval, time.Second) {
		m.spans = append(m.spans, console.Period{From: snap.At})
	}
	m.spans[len(m.spans)-1].To = snap.At
}

// gap adds empty ticks for unrecorded time, to keep graphs to scale.
func (m *recordedMsg) gap(until time.Time) {
	interval := max(m.last.Interval, 100*time.Millisecond)
	for range min(int(until.Sub(m.last.At)/interval)-1, historyTicks) {
		m.hist.Add(&model.Snapshot{})
		m.past.Add(&model.Snapshot{}, nil, time.Time{})
	}
}

// applyRecorded prepends the recorded history to the console's own.
func (s *shell) applyRecorded(m *recordedMsg) {
	until := m.last.At
	if s.past.Len() > 0 {
		until = s.past.Time(0)
	}
	if until.Before(m.last.At) {
		return // playback has jumped in the meantime
	}
	m.gap(until)
	m.hist.Append(s.Hist)
	s.Hist = m.hist
	s.Day.Merge(m.day)
	s.past.Prepend(&m.past)
	s.Log.Prepend(m.events)
	s.Recorded = m.spans
	s.Notify("loaded " + draw.Duration(until.Sub(s.past.Time(0))) + " of recorded history: [ and @ rewind")
	s.Refresh()
}
