package headroom

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
)

// Summary names the resource that is nearest to its limit, and says whether the cluster could lose a node.
func (l *Load) Summary() string {
	text := "What is nearest to its limit is unknown"
	if p := l.Nearest; p.Share.Known {
		text = "Nearest to its limit"
		if len(l.gaps()) > 0 {
			text += ", of what was measured"
		}
		text += fmt.Sprintf(": %s on %s, %s", nameOf(p.Of), p.Node, p.figure(inSentence, l.now))
	}
	t := l.Takeover
	switch t.Answer {
	case NoSurvivor:
		return text + ". If a node fails, there may be no other to serve its clients."
	case Unknown:
		return text + ". Whether the others could take a failed node's clients is unknown: that needs the CPU and " +
			"connections of all nodes in the same minute."
	case Fits:
		return text + ". The others could take a failed node's clients: at worst, " + t.CPU.text(l.now) + "."
	}
	worst := t.CPU
	if t.Connections.Share.V >= 1 {
		worst = t.Connections
	}
	return text + ". The others could not take a failed node's clients: " + worst.text(l.now) + "."
}

func (m Moved) text(now time.Time) string {
	return fmt.Sprintf("without %s, %s on %s would have been %s", m.Failed, nameOf(m.Of), m.Node,
		m.figure(inSentence, now))
}

// Table returns a header, and a row for each node.
func (l *Load) Table() [][]string {
	rows := append(make([][]string, 0, 1+len(l.Peaks)), []string{"busiest"})
	for _, g := range slices.Concat(gauges, waits) {
		rows[0] = append(rows[0], g.name)
	}
	for i, peaks := range l.Peaks {
		row := []string{peaks[0].Node}
		for _, p := range slices.Concat(peaks, l.Waits[i]) {
			row = append(row, p.figure(inCell, l.now))
		}
		rows = append(rows, row)
	}
	return rows
}

var gapTexts = map[Gap]string{
	NoAnswer: "no answer", NoHostAccess: "no host access", TooShort: "watched for too short a time",
	NotReported: "the server or its host does not show it",
}

// Notes says why figures are missing, and how far back they reach.
func (l *Load) Notes() []string {
	if l.Since.IsZero() {
		return append(l.gaps(), "For the busiest minute of 30 days and the growth by week, "+longterm.HowToGet+".")
	}
	return append(l.gaps(), "These are the busiest minutes since "+l.Since.Local().Format(time.DateOnly)+".")
}

// gaps has a sentence for each reason.
func (l *Load) gaps() (notes []string) {
	for _, gap := range []Gap{NoAnswer, NoHostAccess, NotReported, TooShort} {
		var names []string
		for _, p := range slices.Concat(l.Peaks...) {
			if p.Gap == gap && !slices.Contains(names, nameOf(p.Of)) {
				names = append(names, nameOf(p.Of))
			}
		}
		if names != nil {
			notes = append(notes, "Not measured: "+humanize.And(names)+" ("+gapTexts[gap]+").")
		}
	}
	return notes
}

// figureStyle has the words before the time of a figure, and the format of its watched seconds.
type figureStyle struct{ at, partial string }

var inSentence, inCell = figureStyle{" at ", " (measured for %.0fs)"}, figureStyle{" ", " (%.0fs)"}

func (p Peak) figure(style figureStyle, now time.Time) string {
	const wholeMinute = 55 // seconds, since ticks do not end with the minute
	text, layout := humanize.Percent(p.Share.V), "15:04"
	switch {
	case p.Amount.Known && p.Of == CommitTime:
		text = humanize.Millis(p.Amount.V / 1000)
	case p.Amount.Known:
		text = strconv.FormatFloat(p.Amount.V, 'f', 1, 64)
	case !p.Share.Known:
		return "not measured"
	case p.Minute.IsZero():
		return text + " now"
	}
	if now.Sub(p.Minute) >= longterm.Day {
		layout = "Jan 2 15:04"
	}
	if p.Share.V > 0 || p.Amount.V > 0 {
		text += style.at + p.Minute.Local().Format(layout)
	}
	if p.Seconds < wholeMinute {
		text += fmt.Sprintf(style.partial, p.Seconds)
	}
	return text
}

func nameOf(r model.Resource) string {
	if i := slices.IndexFunc(gauges, func(g gauge) bool { return g.of == r }); i >= 0 {
		return gauges[i].name
	}
	return Kinds[r].Name
}
