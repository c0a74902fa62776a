package statements

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threadfilter"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// threadCounts holds the figures for the heading: what is hidden and what could not be read.
type threadCounts struct {
	late []string // a remark for each node whose list is late

	candidates   int // rows of the list without a filter
	copies       int // of those, the ones that another row stands for
	running      int // clients with a statement, listed or not, working or waiting
	blocked      int // of those, the ones that wait for a lock
	asleep       int // listed although idle: in a transaction or blocking others
	idle, system int // hidden
	queued       int // blocked, and without room
	clients      int // idle, and without room
	unread       int // running, and beyond the row limit
	unreadIdle   int // the others beyond it
	cut          int // long-running, and only the start of their statement is known
	outside      int // tagged, and not in the list
	nodes        int // with a process list
	own, failed  []string
	grant        string

	colleagues []string // the host of each connection of other galeratops
}

func countThreads(q *Queries) threadCounts {
	r := threadCounts{outside: len(q.List.Tags)}
	for i := range q.List.All {
		t := &q.List.All[i]
		if q.excludes(t) {
			continue
		}
		r.addThread(q.e, t, q.isConsole(t))
		if q.copies.Hides(t) {
			r.copies++
		}
		switch {
		case !q.hides(t):
			r.candidates++
		case q.isServerThread(t):
			r.system++
		default:
			r.idle++
		}
	}
	for _, t := range q.List.Rows {
		if q.List.Tagged(t) {
			r.outside--
		}
		if t.Idle() && !harmlessIdle(t) {
			r.asleep++
		}
	}
	for _, t := range q.List.Folded {
		if t.Idle() {
			r.idle, r.clients = r.idle+1, r.clients+1
		} else {
			r.queued++
		}
	}
	for _, n := range q.e.Snap.Nodes {
		r.addNode(n)
	}
	if q.openGroup == nil && q.only == nil { // the groups of unread threads are unknown
		r.running += r.unread
		r.idle += r.unreadIdle
	}
	return r
}

func (r *threadCounts) addThread(e *console.Env, t *threads.Thread, ours bool) {
	switch {
	case ours && !threads.OwnThread(t.Process, t.Node.Sample):
		r.colleagues = append(r.colleagues, e.Host(model.WithoutPort(t.Host)))
	case !ours && t.Active():
		r.running++
		if t.Time >= time.Second && strings.HasSuffix(t.Statement(), "…") {
			r.cut++
		}
		if t.Wait != nil {
			r.blocked++
		}
	}
}

func (r *threadCounts) addNode(n *model.Node) {
	if n.RegisteredOnly() { // discovered but never polled; a finding reports that
		return
	}
	if !n.Up() {
		r.failed = append(r.failed, n.Name)
		return
	}
	p := &n.Sample.Processes
	if p.Error != "" {
		r.failed = append(r.failed, n.Name+": "+p.Error)
		return
	}
	if p.Age > 0 {
		r.late = append(r.late, "the list of "+n.Name+" is "+draw.Duration(p.Age.Round(time.Second))+" old")
	}
	r.nodes++
	unread := unreadRunning(n.Sample)
	r.unread += unread
	r.unreadIdle += p.Left - unread
	if p.OwnOnly {
		r.own = append(r.own, n.Name)
		r.grant = cmp.Or(r.grant, p.Grant)
	}
}

// View renders the heading and the threads or groups.
func (q *Queries) View(width, height int) []string {
	lines := make([]string, 1, max(height, 0)+2)
	if warning := q.warning(); warning != "" && height > 4 {
		lines = append(lines, q.e.Line(width).To(1).Put(q.e.St.Warn, warning).String())
	}
	if from := slices.Sorted(slices.Values(q.counts.colleagues)); len(from) > 0 && !q.ShowSystem && height > 4 {
		text := humanize.Count(len(from), "connection") + " of other galeratops, from " +
			humanize.Some(slices.Compact(from)) + ": I lists them"
		lines = append(lines, q.e.Line(width).To(1).Put(q.e.St.Dim, text).String())
	}
	if q.grouped() {
		lines = q.Groups.Append(lines, q.e.Kit, width, height-len(lines))
	} else {
		shown := q.previewed(height - len(lines))
		rest := previewHeight(shown != nil, height)
		q.List.FoldTo(height - len(lines) - rest - 1)
		q.counts = countThreads(q)
		q.List.Remark = q.remark()
		lines = q.List.Append(lines, q.e.Kit, width, height-len(lines)-rest)
		lines = append(lines, threadPreview(q.e, shown, width, rest)...)
	}
	lines[0] = q.head(width) // last, because it counts the columns that did not fit
	return q.e.Fit(lines, width, height)
}

// remark says why there are no more rows.
func (q *Queries) remark() string {
	switch r := &q.counts; {
	case r.queued > 0:
		return humanize.Number(r.queued, "more is", "more are") + " blocked by the threads above: o lists all."
	case r.clients > 0:
		return humanize.Count(r.clients, "more idle client") + ": i lists all."
	case len(q.List.Rows) > 0 || q.List.Filter != nil:
		return ""
	case r.nodes == 0 || q.warning() != "":
		return "Statements may be running that could not be read."
	}
	return "No client is running a statement. Top queries (5) shows what ran before."
}

// previewed returns the selected thread. If the user has not picked it, then only if the list leaves room, or
// if idle clients can make room for a statement that runs long enough to be read.
func (q *Queries) previewed(height int) *threads.Thread {
	t := q.List.CurrentOrFirst()
	if t == nil || q.List.Selected {
		return t
	}
	notable := q.counts.running + q.counts.asleep - q.counts.copies
	allFit := height-q.counts.candidates+q.counts.copies >= height/3+4
	if allFit || (t.Time >= 2*time.Second && !harmlessIdle(t) && height-notable >= height/3+4) {
		return t
	}
	return nil
}

// head renders the heading with the numbers of listed, hidden and tagged threads.
func (q *Queries) head(width int) string {
	r := &q.counts
	parts := make([]string, 0, 5)
	if r.blocked > 0 && !q.grouped() {
		parts = append(parts, fmt.Sprintf("%d blocked", r.blocked))
	}
	if r.asleep > 0 && !q.ShowIdle && !q.grouped() {
		parts = append(parts, fmt.Sprintf("%d idle in a transaction", r.asleep))
	}
	if r.idle > 0 {
		parts = append(parts, fmt.Sprintf("%d idle hidden", r.idle))
	}
	if r.system > 0 {
		parts = append(parts, fmt.Sprintf("%d system hidden", r.system))
	}
	note, st := q.hiddenColumns(), q.e.St.Dim
	if n := len(q.List.Tags); n > 0 {
		note, st = fmt.Sprintf("%s %d tagged", table.TagMark, n), q.e.St.Accent
		if r.outside > 0 {
			note += fmt.Sprintf(", %d of them not in this list", r.outside)
		}
	}
	const frame = 10 // the rule and the spaces around the texts
	title := q.Title()
	for len(parts) > 1 && draw.Cells(title+strings.Join(parts, ", ")+note)+frame > width {
		parts = parts[:len(parts)-1]
	}
	return q.e.Rule(width, title, strings.Join(parts, ", "), note, st)
}

// hiddenColumns says how many columns do not fit.
func (q *Queries) hiddenColumns() string {
	n := q.List.Unseen
	if q.grouped() {
		n = q.Groups.Unseen
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%d more columns, < >", n)
}

// Title returns the title of the list.
func (q *Queries) Title() string {
	shown, what := len(q.List.Rows), "threads"
	if !q.ShowIdle && !q.ShowSystem {
		shown, what = q.counts.running, "running"
	}
	of, behind := "", ""
	if q.openGroup != nil && Groupings[q.by].wide { // its name would leave no room for the numbers
		text, _ := draw.AppendCells(nil, groupName(q.e, &Groupings[q.by], *q.openGroup), digestTitleWidth, q.e.G.Ellipsis)
		behind = ", " + string(text)
	} else if q.openGroup != nil {
		of = " of " + groupName(q.e, &Groupings[q.by], *q.openGroup)
	}
	if q.only != nil {
		of = " of " + q.only.By.String() + " " + whoName(q.e, q.only.By, q.only.who)
	}
	switch f := q.List.Filter; {
	case q.counts.nodes == 0:
		return "Queries: unknown"
	case q.grouped():
		title := fmt.Sprintf("Queries by %s: %d %s", Groupings[q.by].name, len(q.Groups.All), Groupings[q.by].plural)
		if f != nil {
			title += " match " + q.e.FilterText(f)
		}
		return title
	case f != nil:
		return fmt.Sprintf("Queries%s: %d of %d match %s%s", of, len(q.List.Rows), q.counts.candidates, q.e.FilterText(f), behind)
	}
	return fmt.Sprintf("Queries%s: %d %s on %s%s", of, shown, what, humanize.Count(q.counts.nodes, "node"), behind)
}

const digestTitleWidth = 44

// warning says which threads cannot be seen and why.
func (q *Queries) warning() string {
	parts := slices.Clone(q.counts.late)
	if q.counts.unread > 0 {
		parts = append(parts, fmt.Sprintf("about %d more are running: only the longest are listed", q.counts.unread))
	}
	if q.counts.cut > 0 && q.List.Filter != nil {
		parts = append(parts, "the filter sees only the start of "+humanize.Count(q.counts.cut, "long statement"))
	}
	if len(q.counts.own) > 0 {
		text := "only own threads on " + strings.Join(q.counts.own, ", ")
		if q.counts.grant != "" {
			text += ": needs GRANT " + q.counts.grant
		}
		parts = append(parts, text)
	}
	if len(q.counts.failed) > 0 {
		parts = append(parts, "no process list from "+q.e.RedactError(strings.Join(q.counts.failed, ", ")))
	}
	return strings.Join(parts, "; ")
}

// Describe explains the columns and the filter syntax.
func (q *Queries) Describe() [][2]string {
	out := q.rows().Describe()
	out = append(out, [2]string{"filter", `all words must match: app user:app user=app time>5 trx>=1m30s !node:db2 query:"two words"`})
	names := make([]string, 0, len(threadfilter.Columns()))
	for _, t := range threadfilter.Columns() {
		names = append(names, t.Name)
	}
	return append(out, [2]string{"filter columns", strings.Join(names, ", ")})
}
