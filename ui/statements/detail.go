package statements

import (
	"strings"
	"time"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// detail is the detail view of one thread. It follows the thread across statements and keeps the last known state once
// it is gone.
type detail struct {
	console.Scroller
	key     threads.ThreadKey
	node    *model.Node
	process model.Process // as last seen
	trx     *model.Transaction
	wait    *model.LockWait
	blocks  int
	gone    string // why it is no longer followed
	seen    []seenStatement
	example bool         // it shows an example from Top queries, which has no thread
	under   console.Mode // where Esc leads

	inspection  *model.Inspection // the last successful one, or nil
	failed      string            // error of the latest inspection
	inspectedAt time.Time
	inspecting  bool

	clientAsked bool
	trueClient  *TrueClientMsg // nil until the balancers have answered

	plan       *model.Explanation
	planFailed string
	planning   bool
	json       bool
	advice     *consultation // nil until a plan is asked for

	notice  string
	sqlView draw.SQLView
}

var (
	_ console.Demander       = (*detail)(nil)
	_ console.Fetcher        = (*detail)(nil)
	_ dialogs.ThreadSelector = (*detail)(nil)
)

// seenStatement is a statement observed while the view was open.
type seenStatement struct {
	process model.Process
	last    time.Time
}

const maxSeenStatements = 20

func openThread(s *console.Console, t threads.Thread) {
	d := &detail{key: t.Key(), node: t.Node, process: *t.Process}
	d.follow(&s.Env)
	s.Mode = d
}

// Demand requests full statements, transactions and lock waits.
func (d *detail) Demand() model.Subject {
	return model.SubjectProcesses | model.SubjectTransactions | model.SubjectLocks
}

// follow looks the thread up in the newest snapshot.
func (d *detail) follow(e *console.Env) {
	if d.example {
		return
	}
	n := e.Snap.Node(d.key.Node)
	if n == nil || !n.Up() {
		d.gone = "its node does not answer"
		return
	}
	d.node, d.gone = n, "the thread has ended"
	matching := threads.Threads(&model.Snapshot{Nodes: []*model.Node{n}})
	for i := range matching {
		t := &matching[i]
		if t.ID != d.key.Thread {
			continue
		}
		if t.User != d.process.User || t.Host != d.process.Host {
			d.gone = "the thread has ended; its ID now belongs to another connection"
			return
		}
		threads.WaitIndexOf(e.Snap).Complete(t)
		d.gone, d.process, d.trx, d.wait, d.blocks = "", *t.Process, t.Trx, t.Wait, t.Blocks
		d.recordStatement(t.Process, n.Sample.At)
		return
	}
	if n.Sample.Processes.Left > 0 {
		d.gone = "it has ended, or is not among the threads that were read"
	}
}

// recordStatement adds a statement to the history, or updates its entry.
func (d *detail) recordStatement(p *model.Process, at time.Time) {
	if p.Query == "" {
		return
	}
	if n := len(d.seen); n > 0 && p.Continues(&d.seen[n-1].process) {
		if at.After(d.seen[n-1].last) {
			d.seen[n-1] = seenStatement{*p, at}
		}
		return
	}
	if d.seen = append(d.seen, seenStatement{*p, at}); len(d.seen) > maxSeenStatements {
		d.seen = d.seen[1:]
	}
}

// statement returns the best known text of the statement: the full text if the last inspection saw the same statement.
func (d *detail) statement() (text string, cut bool) {
	f := d.inspection
	inspected := f != nil && f.Text.Text != "" && f.Gone == ""
	switch {
	case inspected && (d.process.Query == "" || d.process.Continues(&f.Process)):
		if f.Text.Cut {
			return strings.TrimSuffix(f.Text.Text, "…") + "…", true
		}
		return f.Text.Text, false
	case d.process.Query == "" && len(d.seen) > 0:
		last := &d.seen[len(d.seen)-1].process
		return last.Query, last.Cut
	}
	return d.process.Query, d.process.Cut
}

func (d *detail) text() string {
	text, _ := d.statement()
	return text
}

func (d *detail) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	d.notice = ""
	switch k.String() {
	case "e":
		return d.explain(s)
	case "F":
		return d.addIndex(s)
	case "y":
		return d.copy(s)
	case "esc":
		s.Mode = d.under
	default:
		d.Scroller.Press(s, k)
	}
	return nil
}

// safeClipboardBytes is the clipboard size that every terminal accepts.
const safeClipboardBytes = 70 << 10

// copy copies the statement to the clipboard, redacted in privacy mode.
func (d *detail) copy(s *console.Console) tea.Cmd {
	text, cut := d.statement()
	text = s.Query(text)
	if text == "" {
		d.notice = "y: no statement known"
		return nil
	}
	text, command := draw.Pasteable(text)
	if command != "" {
		d.notice = "not copied: a mysql client would execute " + command + " in it as a client command"
		return nil
	}
	what := draw.Bytes(float64(len(text))) + "B"
	switch {
	case cut:
		what += ", start of the statement only"
	case len(text) > safeClipboardBytes:
		what += ", which may be truncated"
	}
	if strings.ContainsRune(text, utf8.RuneError) || strings.Contains(text, "??") {
		what += ", without its binary values"
	}
	if s.Privacy {
		what += ", literals hidden"
	}
	return s.CopyText(what, text)
}

func (d *detail) Footer(s *console.Console, l *draw.Line) {
	if d.notice != "" {
		l.To(1).Put(s.St.Notice, d.notice)
		return
	}
	explain := console.Hint{Keys: "e", Word: "explain", Rank: console.RankUsual, Disabled: whyNoInspect(s) != ""}
	switch {
	case explain.Disabled:
		explain.Word = "explain: no server"
	case d.plan != nil && !d.json:
		explain.Word = "explain as JSON"
	case d.plan != nil:
		explain.Word = "explain as a table"
	}
	all := append([]console.Hint{{Keys: "Esc", Word: "back"}}, dialogs.KillHints(s)...)
	if d.advice.hasCure() {
		all = append(all, console.Hint{Keys: "F", Word: "add the index", Disabled: d.advice.whyNoIndex(s) != nil})
	}
	all = append(all, explain, console.Hint{Keys: "y", Word: "copy", Rank: console.RankUsual}, console.Hint{Keys: "P", Word: "privacy", Rank: console.RankSpare})
	if d.Lines > d.Height {
		all = append(all, console.Hint{Keys: "PgUp PgDn", Word: "scroll", Rank: console.RankSpare})
	}
	console.Hints(l, s.Kit, all)
}

// SelectedThreads returns the thread as long as it exists.
func (d *detail) SelectedThreads() []threads.Thread {
	if d.gone != "" {
		return nil
	}
	now := d.process
	return []threads.Thread{{Node: d.node, Process: &now, Trx: d.trx, Wait: d.wait, Blocks: d.blocks}}
}

// WhyNoThread says why it does not.
func (d *detail) WhyNoThread() string { return d.gone }
