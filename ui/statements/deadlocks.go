package statements

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// deadlockRow is the deadlocks between the same statements on all nodes. It embeds the latest.
type deadlockRow struct {
	*model.Deadlock
	node  *model.Node // of the latest
	key   string
	times int64
	nodes []string
}

func foldDeadlocks(s *model.Snapshot) (rows []deadlockRow) {
	places := make(map[string]int)
	for _, n := range s.Nodes {
		all := n.Deadlocks()
		if all == nil {
			continue
		}
		for i := range all.Seen {
			d, key := &all.Seen[i], all.Seen[i].Key()
			at, known := places[key]
			if !known {
				at, places[key] = len(rows), len(rows)
				rows = append(rows, deadlockRow{Deadlock: d, node: n, key: key})
			}
			r := &rows[at]
			if d.At.After(r.At) {
				r.Deadlock, r.node = d, n
			}
			r.times, r.nodes = r.times+d.Times, append(r.nodes, n.Name)
		}
	}
	return rows
}

// distinct lists a fact of the parties, each value once.
func (r *deadlockRow) distinct(of func(*model.DeadlockParty) string) string {
	var all []string
	for i := range r.Parties {
		if text := of(&r.Parties[i]); text != "" && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return strings.Join(all, ", ")
}

// statements returns both sides, the victim's first.
func (r *deadlockRow) statements(e *console.Env) (victim, other string) {
	if len(r.Parties) == 0 {
		return "", ""
	}
	at := max(slices.IndexFunc(r.Parties, func(p model.DeadlockParty) bool { return p.Victim }), 0)
	victim = e.Query(r.Parties[at].Normal)
	if len(r.Parties) > 1 {
		other = e.Query(r.Parties[(at+1)%len(r.Parties)].Normal)
	}
	return victim, other
}

func deadlockColumns(e *console.Env) []table.Column[deadlockRow] {
	word := func(title, about string, least, most, priority int, of func(*deadlockRow) string) table.Column[deadlockRow] {
		return table.Column[deadlockRow]{
			Title: title, About: about, Min: least, Max: most, Priority: priority, Word: of,
			Cell: func(r *deadlockRow) (string, draw.Style) { return cmp.Or(of(r), draw.Unknown), e.St.Text },
		}
	}
	return []table.Column[deadlockRow]{
		{
			Title: "seen", About: "deadlocks between these statements that were read; there may have been more", Min: 5, Max: 5, Right: true,
			Descending: true, Rank: func(r *deadlockRow) float64 { return float64(r.times) },
			Cell: func(r *deadlockRow) (string, draw.Style) { return draw.ShortCount(model.N(r.times)), e.St.Text },
		},
		{
			Title: "last", About: "how long ago the latest was", Min: 6, Max: 6, Right: true,
			Descending: true, Rank: func(r *deadlockRow) float64 { return float64(r.At.UnixMilli()) },
			Cell: func(r *deadlockRow) (string, draw.Style) {
				age := max(e.Snap.At.Sub(r.At), 0)
				if age <= model.DeadlockWindow {
					return draw.Duration(age), e.St.Warn
				}
				return draw.Duration(age), e.St.Dim
			},
		},
		word("nodes", "where they were seen", 5, 16, 2, func(r *deadlockRow) string { return strings.Join(r.nodes, ",") }),
		word("table", "the tables and indexes that they waited for", 12, 32, 1, func(r *deadlockRow) string {
			return r.distinct((*model.DeadlockParty).Object)
		}),
		word("accounts", "whose transactions they were", 8, 20, 3, func(r *deadlockRow) string {
			return r.distinct(func(p *model.DeadlockParty) string { return e.User(p.User) })
		}),
		{
			Title: "statements", About: "the statements that waited for each other; that of the latest victim first", Min: 30,
			Draw: func(l *draw.Line, r *deadlockRow, width int) {
				const between = " vs "
				victim, other := r.statements(e)
				half := (width - len(between)) / 2
				l.Field(e.St.Text, cmp.Or(victim, draw.Unknown), half, false).Put(e.St.Dim, between)
				l.Field(e.St.Text, cmp.Or(other, draw.Unknown), width-half-len(between), false)
			},
			Cell: func(r *deadlockRow) (string, draw.Style) {
				victim, other := r.statements(e)
				return victim + " vs " + other, e.St.Text
			},
		},
	}
}

// deadlockTotals sums the counters of all nodes.
type deadlockTotals struct {
	recent, total, missed int64
	partial               bool // there may have been more
	known                 bool
	span                  time.Duration // in which the recent ones were counted
}

func sumDeadlocks(s *model.Snapshot) (sum deadlockTotals) {
	for _, n := range s.Nodes {
		d := n.Deadlocks()
		if d == nil {
			sum.partial = sum.partial || n.Up()
			continue
		}
		if recent := d.Recent(s.At); recent.Count > 0 {
			sum.span = max(sum.span, s.At.Sub(recent.From), time.Second)
		}
		total := d.Total.V + d.Uncounted
		sum.recent, sum.total, sum.missed = sum.recent+d.Recent(s.At).Count, sum.total+total, sum.missed+d.Missed
		// Where the counter is partial, only a status text without any deadlock gives an exact number.
		described := !d.Unreadable && d.Error == "" && engineDefect(n) == nil
		exact := !d.Partial || (total == 0 && described)
		sum.known, sum.partial = sum.known || d.Total.Known, sum.partial || !d.Total.Known || !exact
	}
	return sum
}

func (t deadlockTotals) String() string {
	text := humanize.Int(t.total) + " since the servers started"
	switch {
	case t.total == 0 && (!t.known || t.partial):
		return "unknown"
	case t.total == 0:
		return "none since the servers started"
	case t.partial:
		text = "at least " + humanize.Int(t.total) + " in all"
	}
	if t.recent > 0 {
		return humanize.Int(t.recent) + " in the last " + humanize.Span(t.span) + ", " + text
	}
	return text
}

// deadlockGaps returns what the list lacks, and why.
func deadlockGaps(e *console.Env, totals deadlockTotals) (gaps []string) {
	if totals.missed > 0 {
		gaps = append(gaps, humanize.Int(totals.missed)+" more were counted but not seen: InnoDB describes only its latest")
	}
	var reasons lists.Groups[string, string]
	for _, n := range e.Snap.Nodes {
		if reason := whyUndescribed(e, n); reason != "" {
			reasons.Add(reason, n.Name)
		}
	}
	for _, reason := range reasons.Keys {
		gaps = append(gaps, humanize.Some(reasons.Of[reason])+": "+reason)
	}
	return gaps
}

// engineDefect returns what keeps us from reading a node's latest deadlock, or nil.
func engineDefect(n *model.Node) *dialect.Defect {
	if n.Sample == nil {
		return nil
	}
	return dialect.DefectOf(&n.Sample.Server, dialect.EngineStatus)
}

func whyUndescribed(e *console.Env, n *model.Node) string {
	switch d := n.Deadlocks(); {
	case d == nil:
		return ""
	case d.Error != "":
		return "deadlocks not visible: " + e.RedactError(d.Error)
	case !d.Total.Known:
		return "deadlocks are not counted: SET GLOBAL innodb_monitor_enable = 'lock_deadlocks'"
	case engineDefect(n) != nil:
		return "deadlocks are only counted: SHOW ENGINE INNODB STATUS can crash this release"
	case d.Unreadable:
		return "the latest deadlock is missing, cut short or ambiguous in SHOW ENGINE INNODB STATUS"
	}
	return ""
}

// describe renders the latest deadlock of a row. Each statement gets at most the given lines; 0: all.
func (r *deadlockRow) describe(e *console.Env, width, linesEach int) []string {
	detail := fmt.Sprintf("on %s, %s ago", r.node.Name, draw.Duration(max(e.Snap.At.Sub(r.At), 0)))
	if count := len(r.Parties) + r.Left; count > 2 {
		detail += fmt.Sprintf(", a cycle of %d transactions", count)
	}
	lines := []string{e.Rule(width, "Latest of these", detail, "", "")}
	for _, p := range r.Parties {
		l := e.Line(width).To(1)
		if p.Victim {
			l.Put(e.St.Crit, "rolled back: ")
		}
		lines = append(lines, l.Put(e.St.Accent, partyName(e, &p)).Put(e.St.Text, " waited for "+awaitedLock(&p)).String())
		for _, part := range draw.Wrap(cmp.Or(e.Query(p.Query), "no statement"), width-4, linesEach) {
			lines = append(lines, e.Line(width).To(3).Put(e.St.Text, part).String())
		}
	}
	cure := "What to do: change rows in the same order everywhere, and keep transactions short. Writing to one node only does not help. " +
		"The locks that they held may come from earlier statements of their transactions."
	if r.TooDeep {
		cure = "InnoDB found no cycle: it gave up searching a long queue for the same rows. What to do: fewer writers at once on these rows."
	}
	return e.AppendProse(lines, e.St.Dim, cure, width)
}

func partyName(e *console.Env, p *model.DeadlockParty) string {
	if p.User == "" {
		return fmt.Sprintf("thread %d", p.Thread)
	}
	return e.User(p.User) + "@" + e.Host(p.Host)
}

func awaitedLock(p *model.DeadlockParty) string {
	text := p.Object()
	if p.Partition != "" {
		text += ", partition " + p.Partition
	}
	if p.Index == "" {
		return text + ", table lock " + p.Mode
	}
	return text + ", " + p.Mode
}
