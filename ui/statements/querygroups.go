package statements

import (
	"cmp"
	"math/bits"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// grouping is one way to group threads.
type grouping struct {
	name, plural string
	of           func(*threads.Thread) string // nil groups by digest
	show         func(e *console.Env, key string) string
	wide         bool // the name column takes all remaining width
}

// Groupings lists the groupings in the order that Queries.Group cycles through them.
var Groupings = []grouping{
	{name: "user", plural: "users", of: func(t *threads.Thread) string { return t.User }, show: (*console.Env).User},
	{name: "host", plural: "hosts", of: func(t *threads.Thread) string { return model.WithoutPort(t.Host) }, show: hostName},
	{name: "db", plural: "databases", of: func(t *threads.Thread) string { return t.DB }, show: plainKey},
	{
		name: "digest", plural: "digests",
		show: DigestText, wide: true,
	},
	{name: "node", plural: "nodes", of: func(t *threads.Thread) string { return t.Node.Name }, show: plainKey},
}

func plainKey(_ *console.Env, key string) string { return key }

// group holds the totals of the threads that share a key.
type group struct {
	key                     string
	sum                     bool // this is the grand total
	threads, running, idle  int
	waiting, blocks         int
	nodes                   [2]uint64 // bit set of node indexes
	longest, trx            time.Duration
	examined, sent, changed model.Num
	memory                  model.Num
}

func (g *group) add(t *threads.Thread) {
	g.threads++
	switch {
	case t.Active():
		g.running++
		g.longest = max(g.longest, t.Time)
	case t.Idle():
		g.idle++
	}
	if t.Wait != nil {
		g.waiting++
	}
	if t.Trx != nil {
		g.trx = max(g.trx, t.Trx.Age)
	}
	g.blocks += t.Blocks
	g.nodes[t.Place/64%2] |= 1 << (t.Place % 64)
	addKnown(&g.examined, t.Examined)
	addKnown(&g.sent, t.Sent)
	addKnown(&g.changed, t.Changed())
	addKnown(&g.memory, t.Memory)
}

func addKnown(sum *model.Num, n model.Num) {
	if n.Known {
		sum.V, sum.Known = sum.V+n.V, true
	}
}

// grouper aggregates threads into groups, reusing its buffers between ticks.
type grouper struct {
	at   map[string]int
	rows []group
	all  group
}

func (g *grouper) reset() {
	if g.at == nil {
		g.at = make(map[string]int)
	}
	clear(g.at)
	g.rows, g.all = g.rows[:0], group{sum: true}
}

func (g *grouper) add(key string, t *threads.Thread) {
	i, there := g.at[key]
	if !there {
		i = len(g.rows)
		g.at[key] = i
		g.rows = append(g.rows, group{key: key})
	}
	g.rows[i].add(t)
	g.all.add(t)
}

// NewGroupTable returns the table for a grouping.
func NewGroupTable(e *console.Env, by *grouping) *table.Table[group] {
	return &table.Table[group]{
		Columns: groupColumns(e, by),
		Prefs:   e.PrefsFor("groups"),
		Sort:    "running",
		Key:     func(g *group) table.RowKey { return table.RowKey{Node: g.key} },
		Tie:     func(a, b *group) int { return cmp.Compare(a.key, b.key) },
		Frozen:  1,
		Spaced:  true,
	}
}

func groupColumns(e *console.Env, by *grouping) []table.Column[group] {
	name := table.Column[group]{
		Title: by.name, Min: 12, Max: 40,
		Cell: func(g *group) (string, draw.Style) {
			switch {
			case g.sum:
				return "total", e.St.Text
			case g.key == "":
				return "none", e.St.Dim
			}
			return by.show(e, g.key), e.St.Accent
		},
		Word: func(g *group) string { return by.show(e, g.key) },
	}
	of := func(title, about string, priority int, get func(*group) int) table.Column[group] {
		return numberColumn(e, title, about, priority, draw.ShortCount, func(g *group) model.Num { return model.N(int64(get(g))) })
	}
	numbers := []table.Column[group]{
		of("threads", "its threads, including idle ones", 0, func(g *group) int { return g.threads }),
		of("running", "its threads running a statement", 0, func(g *group) int { return g.running }),
		of("idle", "its idle clients", 4, func(g *group) int { return g.idle }),
		of("waiting", "its threads waiting for a lock", 1, func(g *group) int { return g.waiting }),
		of("blocks", "threads waiting for one of its threads", 2, func(g *group) int { return g.blocks }),
		of("nodes", "nodes it runs on", 5, func(g *group) int {
			return bits.OnesCount64(g.nodes[0]) + bits.OnesCount64(g.nodes[1])
		}),
		groupTime(e, "longest", "its longest running statement", 1, func(g *group) time.Duration { return g.longest }),
		groupTime(e, "oldest trx", "its oldest open transaction", 3, func(g *group) time.Duration { return g.trx }),
		numberColumn(e, "examined", "rows read by its statements", 6, draw.ShortCount, func(g *group) model.Num { return g.examined }),
		numberColumn(e, "sent", "rows its statements sent to clients", 7, draw.ShortCount, func(g *group) model.Num { return g.sent }),
		numberColumn(e, "changed", "rows changed by its open transactions", 3, draw.ShortCount, func(g *group) model.Num { return g.changed }),
		numberColumn(e, "memory", "memory used by its threads", 8, size, func(g *group) model.Num { return g.memory }),
	}
	if by.wide {
		name.Min, name.Max = 30, 0
		return append(numbers, name)
	}
	return append([]table.Column[group]{name}, numbers...)
}

func groupTime(e *console.Env, title, about string, priority int, get func(*group) time.Duration) table.Column[group] {
	width := max(6, len(title))
	return table.Column[group]{
		Title: title, About: about, Min: width, Max: width, Right: true, Priority: priority,
		Cell: func(g *group) (string, draw.Style) {
			if d := get(g); d > 0 {
				return draw.Duration(d), e.DurationStyle(d)
			}
			return "", ""
		},
		Rank: func(g *group) float64 { return float64(get(g) / time.Second) }, Descending: true,
	}
}

// groupName formats a group's name for a title.
func groupName(e *console.Env, by *grouping, key string) string {
	if key == "" {
		return "no " + by.name
	}
	return by.name + " " + strconv.Quote(by.show(e, key))
}
