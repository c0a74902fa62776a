package statements

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

func (d *detail) Body(s *console.Console, width, height int) []string {
	e := &s.Env
	d.follow(e)
	lines := d.head(e, width)
	if d.planning || d.plan != nil || d.planFailed != "" {
		lines = append(lines, d.advice.lines(e, d.text(), width)...)
		lines = append(lines, d.planLines(e, width)...)
	}
	lines = append(lines, d.textLines(e, width)...)
	if d.example {
		return d.Window(lines, height)
	}
	lines = append(lines, e.Arrange([]draw.Section{d.clientSection(e), d.transaction(e)}, width, height)...)
	lines = append(lines, d.lockLines(e, width)...)
	lines = append(lines, d.historyLines(e, width)...)
	lines = append(lines, d.seenLines(e, width)...)
	return d.Window(lines, height)
}

// head renders what the thread is doing and when that was read.
func (d *detail) head(e *console.Env, width int) []string {
	if d.example {
		return []string{e.Rule(width, "Example from "+d.node.Name, "one of its calls", "", "")}
	}
	p := &d.process
	note, look := "", e.St.Dim
	switch {
	case d.inspecting && d.inspection == nil:
		note = "asking " + d.node.Name + e.G.Ellipsis
	case d.failed != "":
		note, look = e.RedactError(d.failed), e.St.Warn
	case d.inspection != nil && d.gone == "":
		note = "read at " + d.inspection.At.Local().Format("15:04:05")
	}
	what := draw.Section{
		Title: "Thread " + strconv.FormatUint(p.ID, 10) + " on " + d.node.Name, Note: clipped(note, width/2), NoteStyle: look,
		Facts: []draw.Fact{d.activity(e)},
	}
	if p.State != "" || p.Progress.Known {
		state := e.State(p.State)
		if p.Progress.Known && p.Progress.V > 0 {
			state = strconv.Itoa(int(p.Progress.V)) + "% " + state
		}
		what.Facts = append(what.Facts, e.Plain("state", state))
	}
	if open := d.openTrx(e); open.Value != "" {
		what.Facts = append(what.Facts, open)
	}
	if w := d.wait; w != nil {
		what.Facts = append(what.Facts, draw.Fact{Name: "blocked by", Value: d.blocker(e, w), St: e.St.Warn})
	}
	if d.blocks > 0 {
		what.Facts = append(what.Facts, draw.Fact{Name: "blocks", Value: humanize.Count(d.blocks, "thread"), St: e.St.Warn})
	}
	return what.Lines(e.Kit, width)
}

func (d *detail) activity(e *console.Env) draw.Fact {
	p := &d.process
	switch {
	case d.gone != "":
		return draw.Fact{Name: "now", Value: d.gone + "; the last known state is below", St: e.St.Warn}
	case p.System():
		return draw.Fact{Name: "now", Value: "system thread: applier, rollbacker, replication or event scheduler", St: e.St.Text}
	case p.Idle() && d.trx != nil:
		return draw.Fact{Name: "now", Value: "idle for " + draw.Duration(p.Time) + " with an open transaction", St: e.DurationStyle(p.Time)}
	case p.Idle():
		return draw.Fact{Name: "now", Value: "idle for " + draw.Duration(p.Time), St: e.St.Text}
	case p.Active():
		return draw.Fact{Name: "now", Value: "running for " + draw.Duration(p.Time), St: e.DurationStyle(p.Time)}
	}
	return draw.Fact{Name: "now", Value: p.Command + " for " + draw.Duration(p.Time), St: e.St.Text}
}

// openTrx summarises the open transaction, since on small screens its section is below the statement.
func (d *detail) openTrx(e *console.Env) draw.Fact {
	const words = "open for %s, rows modified %s, locked %s"
	if d.inspection != nil && d.inspection.Trx.Open {
		t := &d.inspection.Trx
		return draw.Fact{Name: "transaction", Value: fmt.Sprintf(words, draw.Duration(t.Age), draw.Count(t.RowsModified), draw.Count(t.RowsLocked)), St: e.DurationStyle(t.Age)}
	}
	if t := d.trx; d.inspection == nil && t != nil {
		return draw.Fact{Name: "transaction", Value: fmt.Sprintf(words, draw.Duration(t.Age), draw.Count(model.N(t.Modified)), draw.Count(model.N(t.Locked))), St: e.DurationStyle(t.Age)}
	}
	return draw.Fact{}
}

func (d *detail) blocker(e *console.Env, w *model.LockWait) string {
	if word := groupWaitWords[w.Kind]; w.Blocker == 0 && word != "" {
		return word + ", for " + draw.Duration(w.Age) + "; Locks shows what is known of the cause"
	}
	text := string(w.Kind) + " lock"
	if w.Object != "" {
		text += " on " + e.Object(w.Object)
	}
	if w.Age > 0 {
		text += ", for " + draw.Duration(w.Age)
	}
	if w.Blocker == 0 {
		return "an unidentified thread, " + text
	}
	who := "thread " + strconv.FormatUint(w.Blocker, 10)
	rows := d.node.Sample.Processes.Rows
	if i := slices.IndexFunc(rows, func(p model.Process) bool { return p.ID == w.Blocker }); i >= 0 {
		who += " (" + e.User(rows[i].User) + ")"
	}
	if w.Guessed {
		who += ", a guess"
	} else if w.Inferred {
		who += ", probably"
	}
	return who + ", " + text
}

func (d *detail) clientSection(e *console.Env) draw.Section {
	p := &d.process
	out := draw.Section{Title: "Who", Facts: []draw.Fact{
		e.Plain("user", e.User(p.User)), e.Plain("host", e.Host(p.Host)), e.Plain("database", p.DB),
		e.Plain("command", p.Command), e.Plain("query id", draw.Count(p.QueryID)),
	}}
	if f := d.clientFact(e); f.Value != "" {
		out.Facts = slices.Insert(out.Facts, 2, f)
	}
	if read := examined(d.node, p); read.Known || p.Sent.Known {
		out.Facts = append(out.Facts, e.Plain("rows", "examined "+draw.Count(read)+", sent "+draw.Count(p.Sent)))
	}
	if p.Memory.Known {
		out.Facts = append(out.Facts, e.Plain("memory", draw.Bytes(float64(p.Memory.V))+"B"))
	}
	if d.inspection == nil {
		return out
	}
	a := &d.inspection.Attributes
	for _, name := range shownAttributes {
		if i := slices.IndexFunc(a.Rows, func(r model.Attribute) bool { return r.Name == name.key }); i >= 0 {
			out.Facts = append(out.Facts, e.Plain(name.title, attribute(e, &a.Rows[i])))
		}
	}
	if why := whyMissing(&a.Part); why != "" {
		out.Facts = append(out.Facts, draw.Fact{Name: "program", Value: e.RedactError(why), St: e.St.Dim})
	} else if len(a.Rows) == 0 {
		out.Facts = append(out.Facts, draw.Fact{Name: "program", Value: "not reported by the client", St: e.St.Dim})
	}
	return out
}

var shownAttributes = []struct{ key, title string }{
	{"program_name", "program"},
	{"_client_name", "client library"},
	{"_client_version", "library version"},
	{"_pid", "client PID"},
	{"_os", "client OS"},
	{"_server_host", "connected to"},
}

// attribute returns a connection attribute. Privacy mode hides most, since clients can put anything in them.
func attribute(e *console.Env, a *model.Attribute) string {
	if e.Privacy && !strings.HasPrefix(a.Name, "_client") && a.Name != "_os" {
		return "hidden"
	}
	return a.Value
}

// transaction describes the open transaction from the last inspection, falling back to the snapshot.
func (d *detail) transaction(e *console.Env) draw.Section {
	out := draw.Section{Title: "Transaction"}
	if d.inspection == nil {
		switch t := d.trx; {
		case t != nil:
			out.Facts = []draw.Fact{
				{Name: "open for", Value: draw.Duration(t.Age), St: e.DurationStyle(t.Age)},
				e.Plain("state", t.State),
				e.Plain("rows", "modified "+model.Amount(t.Modified)+", locked "+model.Amount(t.Locked)),
			}
		default:
			out.Facts = []draw.Fact{{Name: "open", Value: "none known", St: e.St.Dim}}
		}
		return out
	}
	t := &d.inspection.Trx
	switch why := whyMissing(&t.Part); {
	case why != "":
		out.Facts = []draw.Fact{{Name: "open", Value: e.RedactError(why), St: e.St.Warn}}
		return out
	case !t.Open:
		out.Facts = []draw.Fact{{Name: "open", Value: "none", St: e.St.Text}}
		return out
	}
	out.Facts = []draw.Fact{
		{Name: "open for", Value: draw.Duration(t.Age), St: e.DurationStyle(t.Age)},
		e.Plain("state", t.State),
		e.Plain("rows", "modified "+draw.Count(t.RowsModified)+", locked "+draw.Count(t.RowsLocked)),
		e.Plain("tables", "in use "+draw.Count(t.TablesInUse)+", locked "+draw.Count(t.TablesLocked)),
		e.Plain("isolation", strings.ToLower(t.Isolation)),
	}
	if t.ReadOnly == model.On {
		out.Facts = append(out.Facts, e.Plain("access", "read only"))
	}
	if t.Operation != "" {
		out.Facts = append(out.Facts, e.Plain("operation", t.Operation))
	}
	if t.Waiting.Known {
		out.Facts = append(out.Facts, draw.Fact{Name: "waits for a row lock", Value: draw.Duration(time.Duration(t.Waiting.V) * time.Second), St: e.St.Warn})
	}
	return out
}

// whyMissing returns the missing grant or the error for a part, or "".
func whyMissing(p *model.Part) string {
	if p.Grant != "" {
		return "not readable: GRANT " + p.Grant + " TO this account"
	}
	return p.Error
}

// textLines renders the formatted statement.
func (d *detail) textLines(e *console.Env, width int) []string {
	title, detail := "Statement", ""
	if d.process.Query == "" && d.text() != "" {
		title = "Last statement seen"
	}
	if f := d.inspection; f != nil && f.Text.Bytes > showSizeAbove {
		detail = draw.Bytes(float64(f.Text.Bytes)) + "B"
	}
	text, cut := d.statement()
	text = e.Query(text)
	if cut {
		detail = "start only"
	}
	lines := []string{e.Rule(width, title, detail, "", "")}
	if text == "" {
		return append(lines, e.Line(width).To(1).Put(e.St.Dim, "none running").String())
	}
	return append(lines, d.sqlView.Of(e.Kit, text, width)...)
}

// A statement's size is shown if it exceeds this many bytes.
const showSizeAbove = 1024

// clipped truncates text to n cells.
func clipped(text string, n int) string {
	cut, _ := draw.AppendCells(nil, text, n, "…")
	return string(cut)
}
