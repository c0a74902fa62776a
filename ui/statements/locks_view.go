package statements

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

var lockWords = map[model.LockKind]string{
	model.LockRow: "row lock", model.LockMetadata: "metadata lock", model.LockTable: "LOCK TABLES",
	model.LockGlobal: "global read lock", model.LockBackup: "backup lock", model.LockTOI: "schema change",
	model.LockUser: "user lock",
}

// maxIndent is the number of tree levels that are indented.
const maxIndent = 8

// treeLines draws the lines in front of a row of a tree; see lockRow.lasts.
func treeLines(g *draw.Glyphs, lasts []bool) string {
	var b strings.Builder
	for i, last := range lasts {
		switch {
		case len(lasts)-i > maxIndent:
		case i == len(lasts)-1 && last:
			b.WriteString(g.Box[2] + g.Box[4])
		case i == len(lasts)-1:
			b.WriteString(g.Tee + g.Box[4])
		case last:
			b.WriteString("  ")
		default:
			b.WriteString(g.Box[5] + " ")
		}
	}
	return b.String()
}

// branches returns the row's tree lines followed by its thread ID.
func (r *lockRow) branches(e *console.Env) string {
	lines := treeLines(e.G, r.lasts)
	switch {
	case r.alike:
		return lines + dialogs.Times(e, len(r.queue))
	case r.queue != nil:
		return lines + strconv.Itoa(len(r.queue)) + " more"
	case r.pauses():
		return "appliers"
	case r.ID == 0:
		return lines + "?"
	}
	return lines + strconv.FormatUint(r.ID, 10)
}

// pauses reports whether the row stands for a node that pauses the cluster.
func (r *lockRow) pauses() bool {
	return r.ID == 0 && len(r.Behind) > 0 && r.Behind[0].Wait.Kind == model.LockFlow
}

// blockSummary says how many threads a root blocks.
func (r *lockRow) blockSummary() string {
	text := fmt.Sprintf("blocks %d, oldest %s", r.tree.Holds, draw.Duration(r.tree.Oldest))
	if r.tree.Holds == 0 {
		text = "waits for itself"
	}
	switch {
	case r.Guessed():
		return fmt.Sprintf("a guess: may block %d", r.tree.Holds)
	case r.Deadlock:
		return text + "; deadlock"
	case r.tree.Protected():
		return text + "; an applier"
	}
	return text
}

func (r *lockRow) waitsFor(e *console.Env) string {
	w := r.Wait
	text := cmp.Or(lockWords[w.Kind], string(w.Kind))
	if r.Remote {
		text = "its applier on " + r.above + ","
	}
	if w.Object != "" {
		text += " " + e.Object(w.Object)
	}
	return text
}

func lockColumns(e *console.Env) []table.Column[lockRow] {
	word := func(title, about string, limit, priority int, of func(*lockRow) string) table.Column[lockRow] {
		return table.Column[lockRow]{Title: title, About: about, Min: len(title), Max: limit, Priority: priority, Cell: textCell(e, of)}
	}
	return []table.Column[lockRow]{
		byTree(word("node", "", 16, 0, func(r *lockRow) string { return r.Node.Name }), false, func(t *threads.Tree) int { return t.Root.Place }),
		{
			Title: "thread", About: "a root blocks everything below it, directly or indirectly", Min: 10, Max: 22,
			Cell: func(r *lockRow) (string, draw.Style) {
				if r.root() {
					return r.branches(e), e.St.Crit
				}
				return r.branches(e), e.St.Text
			},
		},
		word("user", "", 16, 2, func(r *lockRow) string { return e.User(r.User) }),
		word("host", "client host", 21, 7, func(r *lockRow) string { return r.host(e) }),
		byTree(table.Column[lockRow]{
			Title: "waiting for", About: "type and object of the lock; ~ is inferred, not reported by the server; for a root: how many it blocks",
			Min: 22, Max: 44,
			Cell: func(r *lockRow) (string, draw.Style) {
				switch {
				case r.root():
					return r.blockSummary(), e.St.Crit
				case r.Wait.Inferred:
					return "~ " + r.waitsFor(e), e.St.Text
				}
				return r.waitsFor(e), e.St.Text
			},
		}, true, func(t *threads.Tree) int { return t.Holds }),
		byTree(table.Column[lockRow]{
			Title: "waits", About: "wait time", Min: 6, Max: 6, Right: true,
			Cell: func(r *lockRow) (string, draw.Style) {
				switch {
				case r.Wait == nil:
					return "", ""
				case r.Wait.Age == 0:
					return draw.Unknown, e.St.Dim
				case r.Wait.Age >= longWait:
					return draw.Duration(r.Wait.Age), e.St.Warn
				}
				return draw.Duration(r.Wait.Age), e.St.Text
			},
		}, true, func(t *threads.Tree) int { return int(t.Oldest / time.Second) }),
		lockTrxColumn(e),
		{
			Title: "rows", About: "rows changed by its transaction: what a rollback has to undo", Min: 5, Max: 5, Right: true, Priority: 5,
			Cell: func(r *lockRow) (string, draw.Style) {
				if r.Trx == nil {
					return "", ""
				}
				return draw.ShortCount(model.N(r.Trx.Modified)), e.St.Text
			},
		},
		word("state", "thread state from the server", 31, 6, func(r *lockRow) string { return cmp.Or(e.State(r.State), r.Command) }),
		{
			Title: "query", About: "start of the statement; Enter shows the details", Min: 32,
			Cell: func(r *lockRow) (string, draw.Style) { return lockStatement(e, r) },
		},
	}
}

// byTree sorts whole trees by a column.
func byTree(c table.Column[lockRow], falling bool, of func(*threads.Tree) int) table.Column[lockRow] {
	c.Compare, c.Descending = func(a, b *lockRow) int { return cmp.Compare(of(a.tree), of(b.tree)) }, falling
	return c
}

func lockTrxColumn(e *console.Env) table.Column[lockRow] {
	return table.Column[lockRow]{
		Title: "trx", About: "age of its open transaction; blank: none or unknown", Min: 6, Max: 6, Right: true, Priority: 3,
		Cell: func(r *lockRow) (string, draw.Style) {
			if r.Trx == nil {
				return "", ""
			}
			return draw.Duration(r.Trx.Age), e.DurationStyle(r.Trx.Age)
		},
	}
}

// unknownHolder describes a root that is no thread of its node.
func (r *lockRow) unknownHolder() string {
	switch {
	case len(r.Behind) == 0:
	case r.Behind[0].Wait.Kind == model.LockTOI:
		return "a schema change on another node"
	case r.Behind[0].Wait.Kind == model.LockUnknown:
		return "no known lock; v may say what they wait for"
	}
	return "lock holder unknown"
}

// lockStatement returns a thread's statement, or why there is none.
func lockStatement(e *console.Env, r *lockRow) (string, draw.Style) {
	switch {
	case r.pauses():
		return "too slow; Flow control says why", e.St.Warn
	case r.ID == 0:
		return r.unknownHolder(), e.St.Dim
	case !r.Known:
		return "not in the threads that were read", e.St.Dim
	case r.Query == "" && r.Idle() && r.Trx == nil:
		return "idle for " + draw.Duration(r.Time), e.St.Dim
	case r.Query == "" && r.Idle():
		return "idle in an open transaction", e.St.Dim
	case r.Query == "":
		return r.Command, e.St.Dim
	case r.alike:
		return e.Query(e.Top.Form(r.Query)), e.St.Text
	}
	return e.Query(r.Query), e.St.Text
}

// View draws the trees under a line that counts them, or says why there are none. Deadlocks and conflicts follow.
func (p *Locks) View(width, height int) []string {
	lines := p.appendLost(p.treesView(width, height), width, height)
	if p.Spare != nil && len(p.List.All) == 0 && len(lines) < height {
		lines = append(lines, p.Spare(width, height-len(lines))...)
	}
	return p.e.Fit(lines, width, height)
}

func (p *Locks) treesView(width, height int) []string {
	lines := []string{p.head(width)}
	limits := p.blindSpots()
	if len(p.List.All) == 0 {
		lines = p.List.Append(lines, p.e.Kit, width, 0) // so that no click finds it
		if height >= 30 || (len(p.deadlocks.List.All) == 0 && p.conflicts.rate == 0) {
			lines = append(p.emptyView(lines, limits, width), p.e.Line(width).String())
			return p.appendOpen(lines, width, (height-len(lines))/2)
		}
		if len(limits) > 0 {
			lines = append(lines, p.e.Line(width).To(1).Put(p.e.St.Warn, strings.Join(limits, "; ")).String())
		}
		return lines
	}
	p.fitQueues(height)
	height = p.treesHeight(height)
	if len(limits) > 0 && height > 8 {
		lines = append(lines, p.e.Line(width).To(1).Put(p.e.St.Warn, strings.Join(limits, "; ")).String())
	}
	about := p.Preview(width, height)
	lines = p.List.Append(lines, p.e.Kit, width, height-len(lines)-max(len(about), p.List.Spare(height-len(lines))))
	return p.e.Fit(append(lines, about...), width, height)
}

func (p *Locks) head(width int) string {
	detail := "no lock waits"
	if p.e.Snap.AllUnreachable() {
		detail = "unknown"
	}
	if n := len(p.trees); n > 0 {
		detail = fmt.Sprintf("%s, %s", humanize.Number(p.waiting, "thread waits", "threads wait"), humanize.Count(n, "root"))
	}
	detail += p.lostNow()
	if f := p.List.Filter; f != nil {
		detail = fmt.Sprintf("%d of %d waiting threads in trees matching /%s/", p.matching, p.waiting, p.e.FilterText(f))
	}
	note := ""
	if len(p.trees) > 0 {
		note = p.List.Window()
	}
	return p.e.Rule(width, "Locks", detail, note, p.e.St.Dim)
}

// emptyView renders the pane when no thread waits, including its blind spots.
func (p *Locks) emptyView(lines, limits []string, width int) []string {
	e := p.e
	up := slices.ContainsFunc(e.Snap.Nodes, (*model.Node).Up)
	text := "No thread is waiting for a row, metadata, table, backup or global lock, " +
		"for a schema change, or for flow control."
	if !up {
		text = "No node answers, so locks are unknown."
	}
	put := func(st draw.Style, text string) { lines = e.AppendProse(lines, st, text, width) }
	lines = append(lines, e.Line(width).String())
	put(e.St.Text, text)
	if len(limits) > 0 && up {
		lines = append(lines, e.Line(width).String())
		put(e.St.Text, "Not visible from here:")
		for _, l := range limits {
			put(e.St.Warn, l)
		}
		lines = append(lines, e.Line(width).String())
		put(e.St.Dim, "Waits the server does not list are detected from thread states; their blockers are inferred and marked ~.")
	}
	return lines
}

// blindSpots returns the reasons the trees may be incomplete, each with its nodes.
func (p *Locks) blindSpots() []string {
	var nodes lists.Groups[string, string]
	for _, n := range p.e.Snap.Nodes {
		if n.RegisteredOnly() { // discovered but never polled; a finding reports that
			continue
		}
		if !n.Up() {
			nodes.Add(p.e.Condition(n).Word, n.Name)
			continue
		}
		if o := &n.Sample.Processes; o.OwnOnly {
			nodes.Add("other users' threads not visible: the account lacks "+cmp.Or(o.Grant, "PROCESS"), n.Name)
		}
		switch l := n.Sample.Slow.Locks; {
		case l == nil:
		case l.Grant != "":
			nodes.Add("locks not visible: the account lacks "+l.Grant, n.Name)
		case l.Error != "":
			nodes.Add("locks not visible: "+p.e.RedactError(l.Error), n.Name)
		case l.Blind != "":
			nodes.Add(l.Blind, n.Name)
		}
		if l := n.Sample.Slow.Locks; l != nil && l.Left > 0 {
			nodes.Add("not all locks were read", n.Name)
		}
	}
	reasons := nodes.Keys
	for i, r := range reasons {
		if list := nodes.Of[r]; len(list) < len(p.e.Snap.Nodes) || len(list) == 1 {
			reasons[i] = strings.Join(list, ", ") + ": " + r
		}
	}
	return reasons
}

// Preview renders details of the selected thread, if there is room.
func (p *Locks) Preview(width, height int) []string {
	r := p.List.Current()
	crowded := !p.List.Selected && p.List.Spare(height) < height/3
	if r == nil || r.queue != nil || r.pauses() {
		return nil
	}
	if height < 14 || crowded {
		return nil
	}
	e := p.e
	title := "Thread " + strconv.FormatUint(r.ID, 10)
	if r.ID == 0 {
		title = "Unknown holder"
	}
	lines := []string{e.Rule(width, title, "on "+r.Node.Name, "", "")}
	say := func(st draw.Style, text string) {
		if text != "" {
			lines = append(lines, e.Line(width).To(1).Put(st, text).String())
		}
	}
	say(e.St.Text, r.client(e))
	if r.Trx != nil {
		say(e.St.Text, fmt.Sprintf("transaction open for %s, %s changed, %s locked",
			draw.Duration(r.Trx.Age), humanize.Count(int(r.Trx.Modified), "row"), model.Amount(r.Trx.Locked)))
	}
	say(e.St.Text, r.howItWaits())
	switch {
	case r.Guessed() && threads.WaitsForTOI(r.Process):
		say(e.St.Warn, "No KILL ends a thread that waits for its turn. v says what to do.")
	case r.Guessed():
		say(e.St.Warn, guessNote)
	}
	if r.Query != "" {
		parts := draw.Wrap(e.Query(r.Query), width-2, 0)
		for _, part := range parts[:min(max(2, p.List.Spare(height)/2), len(parts))] {
			say(e.St.Text, part)
		}
	}
	if len(lines) == 1 {
		return nil
	}
	return lines
}

func (r *lockRow) client(e *console.Env) string {
	if !r.Known {
		return ""
	}
	facts := []string{e.User(r.User), e.Host(r.Host), r.DB, r.Command + " for " + draw.Duration(r.Time)}
	return strings.Join(slices.DeleteFunc(facts, func(f string) bool { return f == "" }), ", ")
}

// howItWaits returns what the row has no room for, or "".
func (r *lockRow) howItWaits() string {
	switch w := r.Wait; {
	case w == nil:
	case w.Guessed:
		return "its blocker is a guess"
	case w.Inferred:
		return "its blocker is inferred from thread states, not reported by the server"
	case w.Mode != "":
		return "it asks for the lock in mode " + w.Mode
	}
	return ""
}

const guessNote = "This is a guess. Ask its owner first. The verdict has the next step."
