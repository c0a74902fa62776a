package panes

import (
	"fmt"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// readingNote says how old a slow reading is, or why it is missing; ok is false when
// there is nothing to show.
func readingNote(e *console.Env, r *model.Reading) (note string, st draw.Style, ok bool) {
	switch {
	case r == nil:
		return "not read yet", e.St.Dim, false
	case r.Grant != "":
		return "needs " + r.Grant, e.St.Warn, false
	case r.Error != "":
		return "failed", e.St.Warn, false
	}
	if age := e.Snap.At.Sub(r.At); age >= 15*time.Second {
		return "read " + draw.Duration(age) + " ago", e.St.Warn, true
	}
	return "", e.St.Dim, true
}

// missingBody returns a section body that explains why there is no data.
func missingBody(e *console.Env, r *model.Reading) func(int) []string {
	text := "waiting for the node's answer"
	if r != nil {
		text = e.RedactError(r.Error)
		if r.Grant != "" {
			text = "The account lacks " + r.Grant + ". " + text
		}
	}
	return func(width int) []string {
		return []string{e.Line(width).To(1).Put(e.St.Dim, text).String()}
	}
}

// maxListed is the maximum number of rows of a list in the Nodes pane.
const maxListed = 10

func transactionSection(e *console.Env, n *nodeRow) draw.Section {
	t := n.Sample.Slow.Transactions
	s := draw.Section{Title: "Open transactions", Detail: "oldest first"}
	if t == nil {
		s.Note, s.NoteStyle, _ = readingNote(e, nil)
		s.Wide = missingBody(e, nil)
		return s
	}
	var ok bool
	if s.Note, s.NoteStyle, ok = readingNote(e, &t.Reading); !ok {
		s.Wide = missingBody(e, &t.Reading)
		return s
	}
	s.Detail = fmt.Sprintf("%d, oldest first", len(t.Rows)+t.Left)
	queries := make(map[uint64]*model.Process)
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		queries[p.ID] = p
	}
	s.Wide = func(width int) []string {
		lines := make([]string, 0, maxListed+2)
		lines = append(lines, e.Line(width).To(1).Put(e.St.Title,
			fmt.Sprintf("%8s %7s %9s %9s  %-12s %s", "thread", "age", "changed", "locked", "state", "user and query")).String())
		for i := range min(len(t.Rows), maxListed) {
			r := &t.Rows[i]
			l := e.Line(width).To(1)
			l.Put(e.St.Dim, fmt.Sprintf("%8d ", r.Thread)).Put(e.DurationStyle(r.Age), fmt.Sprintf("%7s ", draw.Duration(r.Age)))
			l.Put("", fmt.Sprintf("%9s %9s  ", draw.ShortCount(model.N(r.Modified)), draw.ShortCount(model.N(r.Locked))))
			l.Field("", r.State, 12, false).Put("", " ").Put("", threadSummary(e, queries[r.Thread]))
			lines = append(lines, l.String())
		}
		return appendOverflow(e, lines, len(t.Rows)-maxListed+t.Left, width)
	}
	return s
}

// threadSummary describes a thread, pointing out one that is idle in its transaction.
func threadSummary(e *console.Env, p *model.Process) string {
	switch {
	case p == nil:
		return "thread not in the process list"
	case p.Idle():
		return e.User(p.User) + ": idle in the transaction for " + draw.Duration(p.Time)
	case p.Query == "":
		return e.User(p.User) + ": " + p.Command
	}
	return e.User(p.User) + ": " + e.Query(p.Query)
}

// appendOverflow appends the number of omitted rows, or replaces an empty list with "none".
func appendOverflow(e *console.Env, lines []string, n, width int) []string {
	switch {
	case n > 0:
		return append(lines, e.Line(width).To(1).Put(e.St.Dim, fmt.Sprintf("and %d more", n)).String())
	case len(lines) == 1:
		return []string{e.Line(width).To(1).Put(e.St.Dim, "none").String()}
	}
	return lines
}

func digestSection(e *console.Env, n *nodeRow) draw.Section {
	d := n.Sample.Slow.Digests
	s := draw.Section{Title: "Top statements", Detail: "since server start, by total time"}
	if n.Sample.Server.PerfSchema == model.Off {
		s.Wide = missingBody(e, &model.Reading{Error: "performance_schema is off on this node: no statement digests"})
		return s
	}
	if d == nil {
		s.Note, s.NoteStyle, _ = readingNote(e, nil)
		s.Wide = missingBody(e, nil)
		return s
	}
	var ok bool
	if s.Note, s.NoteStyle, ok = readingNote(e, &d.Reading); !ok {
		s.Wide = missingBody(e, &d.Reading)
		return s
	}
	s.Wide = func(width int) []string {
		lines := make([]string, 0, maxListed+2)
		lines = append(lines, e.Line(width).To(1).Put(e.St.Title,
			fmt.Sprintf("%7s %7s %7s %7s %9s  %s", "calls", "total", "mean", "max", "rows read", "statement")).String())
		for i := range min(len(d.Rows), maxListed) {
			r := &d.Rows[i]
			mean := r.Total / time.Duration(max(r.Calls, 1))
			lines = append(lines, e.Line(width).To(1).Put("", fmt.Sprintf("%7s %7s %7s %7s %9s  ",
				draw.ShortCount(model.N(r.Calls)), draw.Roughly(r.Total), draw.Roughly(mean), draw.Roughly(r.Max), draw.ShortCount(model.N(r.Examined)))).
				Put("", e.Query(r.Text)).String())
		}
		return appendOverflow(e, lines, len(d.Rows)-maxListed, width)
	}
	return s
}

// memberSection shows the group membership as this node sees it.
func memberSection(e *console.Env, n *nodeRow) draw.Section {
	s := draw.Section{Title: "Members", Detail: "as seen by this node"}
	if m := n.Sample.Slow.Members; m != nil && m.Error == "" {
		if !n.Status().InPrimary() {
			s.Note, s.NoteStyle = "old: only updated in a Primary Component", e.St.Warn
		}
		for _, r := range m.Rows {
			address := r.Address
			if address == "" {
				address = "no address: arbitrator"
			}
			s.Facts = append(s.Facts, e.Plain(r.Name, address+"  "+r.UUID))
		}
		return s
	}
	addresses, empty := n.Status().Members()
	for i, a := range addresses {
		s.Facts = append(s.Facts, e.Plain(fmt.Sprintf("member %d", i+1), a))
	}
	if empty > 0 {
		s.Facts = append(s.Facts, e.Plain("without an address", strconv.Itoa(empty)))
	}
	if m := n.Sample.Slow.Members; m != nil {
		s.Note, s.NoteStyle, _ = readingNote(e, &m.Reading)
	}
	return s
}
