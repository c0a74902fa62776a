package collector

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Bounds of what is told of the time before the collector started.
const (
	earlierSpan   = 7 * 24 * time.Hour
	earlierEvents = 300
	earlierPerLog = 3000
	// sameMoment is how far apart the logs of two nodes may have one event of the group. Clocks differ.
	sameMoment = time.Minute
	// A series is at least seriesLength events that are alike, each within seriesGap of the one before.
	seriesLength = 5
	seriesGap    = 10 * time.Minute
)

// earlier is what the logs tell of the time before the collector started. From then on the diagnosis has the events.
type earlier struct {
	names  map[string]string           // by ID
	logs   map[string][]errorlog.Event // by name
	events []model.Event               // oldest first; replaced, never changed
}

// addEarlier passes on the events of a node's log.
func (a *assembler) addEarlier(id string, log *splitbrain.Log) {
	name := cmp.Or(log.Name, id)
	if n := a.logs.latest.Node(id); n != nil && (n.Sample != nil || log.Name == "") {
		name = n.Name
	}
	a.logs.earlier.add(id, name, log.TakeEvents(), a.began)
}

// add takes the first log that is read of a node.
func (p *earlier) add(id, name string, log []errorlog.Event, began time.Time) {
	if _, known := p.names[id]; known {
		return
	}
	if p.logs == nil {
		p.names, p.logs = map[string]string{}, map[string][]errorlog.Event{}
	}
	if _, taken := p.logs[name]; taken {
		name = id
	}
	p.names[id], p.logs[name] = name, logBefore(log, began.Truncate(time.Second)) // MariaDB logs whole seconds
	var all []loggedEvent
	for _, id := range slices.Sorted(maps.Keys(p.names)) {
		all = append(all, tellLog(id, p.names[id], p.logs)...)
	}
	slices.SortStableFunc(all, func(a, b loggedEvent) int { return a.At.Compare(b.At) })
	events := foldSeries(mergeShared(all))
	p.events = slices.Clone(events[max(0, len(events)-earlierEvents):])
}

// logBefore returns the recent part of a log that ends at a time.
func logBefore(log []errorlog.Event, until time.Time) []errorlog.Event {
	end := len(log)
	for end > 0 && !log[end-1].At.Before(until) {
		end--
	}
	if end > 0 && end < len(log) && log[end-1].Kind == errorlog.Summary && log[end-1].Run.End == errorlog.EndVanished {
		end-- // its time is that of its last line: it may have lived until the next start
	}
	recent := slices.DeleteFunc(slices.Clone(log[:end]), func(e errorlog.Event) bool { return until.Sub(e.At) > earlierSpan })
	return slices.Clone(recent[max(0, len(recent)-earlierPerLog):])
}

// loggedEvent is an event as one node logged it.
type loggedEvent struct {
	model.Event
	shared bool // other nodes log it in the same words
	exact  bool // and the words have its place in the history
}

// tellLog words what is worth an event in the log of one node.
func tellLog(id, name string, logs map[string][]errorlog.Event) (told []loggedEvent) {
	var teller timeline.Teller
	started := -1     // the start of the present run, in told
	stopping := false // a node that is told to stop sees itself alone
	for i := range logs[name] {
		e := &logs[name][i]
		words, worth := teller.Tell(e)
		v := loggedEvent{Event: model.Event{At: e.At, Kind: model.EventLogged, Nodes: []string{id}}}
		switch e.Kind {
		case errorlog.Viewed:
			leaving := e.View.Own < 0 || (stopping && !e.View.Primary)
			worth, v.shared, v.exact = worth && !leaving, true, e.View.Primary && e.View.Known()
		case errorlog.Requested, errorlog.Transferred, errorlog.TransferFailed, errorlog.Voted:
			v.shared = true
		case errorlog.Stopping:
			worth, stopping = false, true
		case errorlog.Started:
			if started >= 0 { // that one only recovered the position
				told = slices.Delete(told, started, started+1)
			}
			started, stopping = len(told), false
		case errorlog.Summary:
			words, started = ending(name, e.Run, words, logs), -1
			worth = words.Text != ""
		case errorlog.Founding, errorlog.ReceivedSST, errorlog.ReceivedIST, errorlog.Outvoted, errorlog.Reversed, errorlog.Conflict:
		default:
			worth = false
		}
		if !worth {
			continue
		}
		v.Level, v.Text = words.Level, words.Text
		if !v.shared {
			v.Text = name + ": " + v.Text
		}
		told = append(told, v)
	}
	return told
}

// ending words the end of a run, with its reason if it was not meant to end.
func ending(name string, run *errorlog.Run, words timeline.Words, logs map[string][]errorlog.Event) timeline.Words {
	switch {
	case run.Failed():
	case run.End == errorlog.EndCrashed:
		words = timeline.Words{Level: model.LevelCritical, Text: "crashed"}
	case run.End == errorlog.EndAborted:
		words = timeline.Words{Level: model.LevelCritical, Text: "gave up"}
	case run.End != errorlog.EndVanished:
		return words
	}
	reason := errorlog.Explain(name, run, logs)
	text := reason.Line.Text
	if reason.Cause != nil && (reason.Cause.ID != model.CauseCrashed || text == "") { // the line names the signal
		text = reason.Cause.Meaning
	}
	saidAlready := run.Joined && reason.Line.Text == ""
	if text == "" || saidAlready {
		return words
	}
	if reason.Node != name {
		text = "on " + reason.Node + ", " + text
	}
	words.Text += ": " + text
	return words
}

// mergeShared makes one event of what several nodes logged.
func mergeShared(all []loggedEvent) (merged []model.Event) {
	places := map[string][]int{} // in merged, by text
	for _, v := range all {
		at := slices.IndexFunc(places[v.Text], func(i int) bool {
			return (v.exact || v.At.Sub(merged[i].At) <= sameMoment) && !slices.Contains(merged[i].Nodes, v.Nodes[0])
		})
		if at >= 0 {
			first := &merged[places[v.Text][at]]
			first.Nodes = append(first.Nodes, v.Nodes[0])
			continue
		}
		if v.shared {
			const recent = 8
			places[v.Text] = append(places[v.Text][max(0, len(places[v.Text])-recent):], len(merged))
		}
		merged = append(merged, v.Event)
	}
	return merged
}

var seqnoWords = regexp.MustCompile(` at seqno \d+`)

// foldSeries keeps the first and the last event of each series, such as those of a server that restarts in a loop.
func foldSeries(events []model.Event) []model.Event {
	open := map[string][]int{} // the series so far, by its words
	fold := func(series []int) {
		if len(series) < seriesLength {
			return
		}
		first, last := &events[series[0]], &events[series[len(series)-1]]
		last.Text += fmt.Sprintf(" (%d times in %s)", len(series), humanize.Span(last.At.Sub(first.At)))
		for _, i := range series[1 : len(series)-1] {
			events[i].Text = ""
		}
	}
	for i := range events {
		words := seqnoWords.ReplaceAllString(events[i].Text, "")
		if series := open[words]; len(series) > 0 && events[i].At.Sub(events[series[len(series)-1]].At) > seriesGap {
			fold(series)
			delete(open, words)
		}
		open[words] = append(open[words], i)
	}
	for _, series := range open {
		fold(series)
	}
	return slices.DeleteFunc(events, func(v model.Event) bool { return v.Text == "" })
}
