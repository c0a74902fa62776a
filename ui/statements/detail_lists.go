package statements

import (
	"fmt"
	"strconv"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// lockLines lists the locks of the thread.
func (d *detail) lockLines(e *console.Env, width int) []string {
	if d.inspection == nil {
		return nil
	}
	var lines []string
	for _, part := range []struct {
		title string
		Locks *model.InspectedLocks
	}{{"Row and table locks", &d.inspection.Locks}, {"Metadata locks", &d.inspection.Metadata}} {
		k := part.Locks
		why := whyMissing(&k.Part)
		if len(k.Rows) == 0 && why == "" && k.Note == "" {
			continue
		}
		detail := strconv.Itoa(len(k.Rows))
		if k.More {
			detail += " shown, there are more"
		}
		if why != "" {
			detail = ""
		}
		lines = append(lines, e.Rule(width, part.title, detail, "", ""))
		for i := range k.Rows {
			lines = append(lines, lockLine(e, &k.Rows[i], width))
		}
		lines = append(lines, remarks(e, why, k.Note, width)...)
	}
	return lines
}

func lockLine(e *console.Env, k *model.InspectedLock, width int) string {
	word, look := "holds", e.St.Text
	if k.Waiting {
		word, look = "waits for", e.St.Warn
	}
	l := e.Line(width).To(1).Field(look, word, 10, false).Field(e.St.Text, k.Mode, 20, false).Fill("", " ", 1)
	l.Field(e.St.Dim, k.Type, 10, false).Fill("", " ", 1).Put(e.St.Text, e.Object(k.Object))
	if k.Data != "" {
		l.Put(e.St.Dim, "  key "+e.Query(k.Data))
	}
	return l.String()
}

// remarks renders why a section is missing or incomplete.
func remarks(e *console.Env, why, note string, width int) []string {
	look, text := e.St.Dim, note
	if why != "" {
		look, text = e.St.Warn, e.RedactError(why)
	}
	if text == "" {
		return nil
	}
	return e.AppendProse(nil, look, text, width)
}

// historyLines renders the thread's statement history from performance_schema, marking those in the open transaction.
func (d *detail) historyLines(e *console.Env, width int) []string {
	if d.inspection == nil {
		return nil
	}
	h := &d.inspection.History
	lines := []string{e.Rule(width, "Past statements", "from performance_schema", "", "")}
	if len(h.Rows) > 0 {
		l := e.Line(width).To(1).Field(e.St.Title, "took", 6, true).Field(e.St.Title, "rows", 7, true)
		lines = append(lines, l.Fill("", " ", 2).Field(e.St.Title, "in", 4, false).Put(e.St.Title, "statement").String())
	}
	for i := range h.Rows {
		r := &h.Rows[i]
		in := ""
		if r.InTrx {
			in = "trx"
		}
		rows := r.Affected
		if rows.Or(0) == 0 {
			rows = r.Examined
		}
		l := e.Line(width).To(1).Field(e.St.Dim, draw.Roughly(r.Took), 6, true).Field(e.St.Dim, draw.ShortCount(rows), 7, true)
		l.Fill("", " ", 2).Field(e.St.Accent, in, 4, false)
		if r.Errno.Or(0) != 0 {
			l.Put(e.St.Warn, "error "+draw.Count(r.Errno)+" ")
		}
		lines = append(lines, l.Put(e.St.Text, e.Query(r.Text)).String())
	}
	return append(lines, remarks(e, whyMissing(&h.Part), h.Note, width)...)
}

// seenLines renders the statements observed since the view opened, newest first.
func (d *detail) seenLines(e *console.Env, width int) []string {
	if len(d.seen) < 2 {
		return nil
	}
	lines := []string{e.Rule(width, "Seen here", fmt.Sprintf("%d statements since it was opened", len(d.seen)), "", "")}
	for i := len(d.seen) - 1; i >= 0; i-- {
		p := &d.seen[i]
		l := e.Line(width).To(1).Field(e.St.Dim, p.last.Local().Format("15:04:05"), 8, false).Fill("", " ", 1)
		l.Field(e.DurationStyle(p.process.Time), draw.Duration(p.process.Time), 6, true).Fill("", " ", 2)
		lines = append(lines, l.Put(e.St.Text, e.Query(p.process.Query)).String())
	}
	return lines
}
