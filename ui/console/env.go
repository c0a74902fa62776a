package console

import (
	"strconv"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/metrics"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/privacy"
	"github.com/galeratop/galeratop/topsql"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// Env is what every pane draws from: the newest snapshot, the past, the looks.
// The shell owns it; panes only read.
type Env struct {
	draw.Kit
	Memory
	Snap    *model.Snapshot   // never nil
	Span    time.Duration     // of the graphs; 0: as many seconds as have room
	Audited []actions.PastRun // what was done from this machine
	Checked []model.Event     // the results of health checks
	// behind is how many ticks of the history are newer than the snapshot, while the
	// display is paused.
	Behind int
	// Then is the history up to the snapshot, where Hist does not go back that far; else nil.
	Then *metrics.History
	// TopThen is what statements cost just before the snapshot, while that is of the past; else nil.
	TopThen func() *topsql.Top
	Privacy bool
	private *privacy.Redactor // nil before the first snapshot
	learned *model.Snapshot   // whose clients it knows
	// files are what the option files on the nodes' hosts said when somebody asked,
	// by node; unread is why they cannot be read, "" when they can.
	Files  map[string]*actions.Written
	Unread string
	// Health are the checks that can be started here.
	Health []*HealthCheck
	// Looks are what somebody chose for lists, by the lists' names.
	Looks  map[string]*table.Look
	points []model.Real // scratch
}

// past is the history that has the snapshot shown, and how many ticks of it are newer.
func (e *Env) past() (h *metrics.History, behind int) {
	if e.Then != nil {
		return e.Then, 0
	}
	return e.Hist, e.Behind
}

// Remembered is how many ticks graphs can show up to the snapshot.
func (e *Env) Remembered() int {
	h, behind := e.past()
	return max(0, h.Len()-behind)
}

// Look is what somebody chose for a list.
func (e *Env) Look(list string) *table.Look {
	if e.Looks == nil {
		e.Looks = make(map[string]*table.Look)
	}
	if e.Looks[list] == nil {
		e.Looks[list] = &table.Look{}
	}
	return e.Looks[list]
}

// History is the newest points of a metric up to the snapshot shown, at most n.
// The slice is good until the next call.
func (e *Env) History(node string, m metrics.Metric, n int) []model.Real {
	h, behind := e.past()
	if need := n + behind; need > len(e.points) {
		e.points = make([]model.Real, need)
	}
	points := h.Last(node, m, e.points[:n+behind])
	points = points[:max(0, len(points)-behind)]
	return points[max(0, len(points)-n):]
}

// Long are the newest columns of a node's graph over the chosen span, and how long each is. There may be fewer than asked for.
func (e *Env) Long(node string, m metrics.Metric, columns int) ([]model.Real, time.Duration) {
	each := max(1, int((e.Span/time.Minute+time.Duration(columns)-1)/time.Duration(max(1, columns))))
	points := make([]model.Real, min(columns, int(e.Span/time.Minute)/each))
	return e.Day.Columns(node, m, e.Snap.At, each, points), time.Duration(each) * time.Minute
}

// SpanWord is the span of the graphs in hours.
func (e *Env) SpanWord() string { return strconv.Itoa(int(e.Span/time.Hour)) + "h" }

// LongBars are those of all nodes: their sum, or the highest where most counts.
func (e *Env) LongBars(m metrics.Metric, columns int, most bool) (out []model.Real) {
	for _, n := range e.Snap.Nodes {
		points, _ := e.Long(n.ID, m, columns)
		if out == nil {
			out = make([]model.Real, len(points))
		}
		for i, v := range points {
			switch {
			case !v.Known:
			case most:
				out[i] = model.R(max(out[i].V, v.V))
			default:
				out[i] = model.R(out[i].V + v.V)
			}
		}
	}
	return out
}

// The graphs of the Overview go back some minutes.
const graphSpan = 5 * time.Minute

// Column is how many ticks a column of a graph of the last minutes stands for. A console that has just been started
// has less to show, and shows it larger; the scale doubles, so that it seldom changes.
func (e *Env) Column(columns int) int {
	all := int(graphSpan / max(e.Snap.Interval, time.Second))
	full := max(1, (all+columns-1)/max(1, columns))
	ticks := min(2, full)
	for ticks < full && ticks*columns < e.Remembered() {
		ticks = min(2*ticks, full)
	}
	return ticks
}

// Bars are the newest columns of a graph about some nodes, of which each stands for so many
// ticks: their mean, or the highest where most counts. They begin at fixed ticks, so that the
// graph stands still until a column is full.
func (e *Env) Bars(of []*model.Node, m metrics.Metric, columns, ticks int, most bool) []model.Real {
	h, behind := e.past()
	now := int(h.Ticks()) - behind //nolint:gosec // a console does not run for billions of years
	if now <= 0 {
		return nil
	}
	first := max((now-1)/ticks-columns+1, 0)
	out, counted := make([]model.Real, (now-1)/ticks-first+1), make([]int, (now-1)/ticks-first+1)
	// The past that can be shown is longer than the history of graphs.
	span := max(min(now-first*ticks, e.Remembered()), 0)
	sums := make([]model.Real, span)
	for _, n := range of {
		points := e.History(n.ID, m, span)
		for i, v := range points {
			at := &sums[len(sums)-len(points)+i]
			switch {
			case !v.Known:
			case most:
				*at = model.R(max(at.V, v.V))
			default:
				*at = model.R(at.V + v.V)
			}
		}
	}
	for i, v := range sums {
		if c := (now-len(sums)+i)/ticks - first; v.Known && c >= 0 {
			counted[c]++
			if out[c].Known = true; most {
				out[c].V = max(out[c].V, v.V)
			} else {
				out[c].V += v.V
			}
		}
	}
	for i := range out {
		if !most && counted[i] > 1 {
			out[i].V /= float64(counted[i])
		}
	}
	return out
}
