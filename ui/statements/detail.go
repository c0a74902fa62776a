package statements

import (
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/model"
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

	found  *model.Inspection // the last successful one, or nil
	failed string            // error of the latest inspection
	asked  time.Time
	asking bool

	plan       *model.Explanation
	planFailed string
	planning   bool
	json       bool

	said  string
	whole draw.SQLView
}

var (
	_ console.Demander = (*detail)(nil)
	_ console.Fetcher  = (*detail)(nil)
	_ dialogs.Chooser  = (*detail)(nil)
)

// seenStatement is a statement observed while the view was open.
type seenStatement struct {
	process model.Process
	last    time.Time
}

const seenStatements = 20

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
	n := e.Snap.Node(d.key.Node)
	if n == nil || !n.Up() {
		d.gone = "its node does not answer"
		return
	}
	d.node, d.gone = n, "the thread has ended"
	threads := threads.Threads(&model.Snapshot{Nodes: []*model.Node{n}})
	for i := range threads {
		t := &threads[i]
		if t.ID != d.key.Thread {
			continue
		}
		if t.User != d.process.User || t.Host != d.process.Host {
			d.gone = "the thread has ended; its ID now belongs to another connection"
			return
		}
		d.gone, d.process, d.trx, d.wait, d.blocks = "", *t.Process, t.Trx, t.Wait, t.Blocks
		d.note(t.Process, n.Sample.At)
		return
	}
	if n.Sample.Processes.Left > 0 {
		d.gone = "it has ended, or is not among the threads that were read"
	}
}

// recordStatement adds a statement to the history, or updates its entry.
func (d *detail) note(p *model.Process, at time.Time) {
	if p.Query == "" {
		return
	}
	if n := len(d.seen); n > 0 && p.Continues(&d.seen[n-1].process) {
		if at.After(d.seen[n-1].last) {
			d.seen[n-1] = seenStatement{*p, at}
		}
		return
	}
	if d.seen = append(d.seen, seenStatement{*p, at}); len(d.seen) > seenStatements {
		d.seen = d.seen[1:]
	}
}

// text returns the best known text of the statement: the full text if the last inspection saw the same statement.
func (d *detail) text() string {
	if f := d.found; f != nil && f.Text.Text != "" && f.Gone == "" && (d.process.Query == "" || d.process.Continues(&f.Process)) {
		if f.Text.Cut && !strings.HasSuffix(f.Text.Text, "…") {
			return f.Text.Text + "…"
		}
		return f.Text.Text
	}
	if d.process.Query == "" && len(d.seen) > 0 {
		return d.seen[len(d.seen)-1].process.Query
	}
	return d.process.Query
}

func (d *detail) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	d.said = ""
	switch k.String() {
	case "e":
		if why := uninspected(s); why != "" {
			d.said = "e: " + why
			return nil
		}
		return d.explain(s)
	case "y":
		return d.copy(s)
	case "P":
		s.Hide()
	default:
		d.Scroller.Press(s, k)
	}
	return nil
}

// safeClipboardBytes is the clipboard size that every terminal accepts.
const surely = 70 << 10

// copy copies the statement to the clipboard, redacted in privacy mode.
func (d *detail) copy(s *console.Console) tea.Cmd {
	text := s.Query(d.text())
	if text == "" {
		d.said = "y: no statement known"
		return nil
	}
	text, command := draw.Pasteable(text)
	if command != "" {
		d.said = "not copied: a mysql client would execute " + command + " in it as a client command"
		return nil
	}
	d.said = fmt.Sprintf("copied %sB", draw.Bytes(float64(len(text))))
	switch {
	case strings.HasSuffix(text, "…"):
		d.said += ", start of the statement only"
	case len(text) > surely:
		d.said += "; some terminals may truncate it"
	}
	if s.Privacy {
		d.said += ", literals hidden"
	}
	return tea.SetClipboard(text)
}

func (d *detail) Footer(s *console.Console, l *draw.Line) {
	if d.said != "" {
		l.To(1).Put(s.St.Notice, d.said)
		return
	}
	explain := console.Hint{Keys: "e", Word: "explain", Rank: console.RankUsual, Dead: uninspected(s) != ""}
	switch {
	case explain.Dead:
		explain.Word = "explain: no server"
	case d.plan != nil && !d.json:
		explain.Word = "explain as JSON"
	case d.plan != nil:
		explain.Word = "explain as a table"
	}
	all := append([]console.Hint{{Keys: "Esc", Word: "back"}}, dialogs.KillHints(s)...)
	all = append(all, explain, console.Hint{Keys: "y", Word: "copy", Rank: console.RankUsual}, console.Hint{Keys: "P", Word: "privacy", Rank: console.RankSpare})
	if d.Lines > d.Height {
		all = append(all, console.Hint{Keys: "PgUp PgDn", Word: "scroll", Rank: console.RankSpare})
	}
	console.Hints(l, s.Kit, all)
}

// SelectedThreads returns the thread as long as it exists.
func (d *detail) Chosen() []threads.Thread {
	if d.gone != "" {
		return nil
	}
	now := d.process
	return []threads.Thread{{Node: d.node, Process: &now, Trx: d.trx, Wait: d.wait, Blocks: d.blocks}}
}
