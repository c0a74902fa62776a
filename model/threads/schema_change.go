package threads

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/sqltext"
)

// SchemaChange is one DDL statement across the cluster: a client thread on its own node, appliers elsewhere.
type SchemaChange struct {
	What   string // ALTER TABLE shop.orders
	author Place  // the client thread; empty if it is gone or its node is unreachable
	Runs   []Place
	// Blocked are its threads that wait for a client's lock.
	Blocked []Place
	Age     time.Duration // the longest of its threads
}

// Place is a thread and the node that it is on.
type Place struct {
	Node   *model.Node
	Thread *model.Process
}

// Progress returns the percentage done on the slowest node, if any server reports it.
func (c *SchemaChange) Progress() model.Real {
	var least model.Real
	for _, at := range c.Runs {
		if done := at.Thread.Progress; done.V > 0 && (!least.Known || done.V < least.V) {
			least = done
		}
	}
	return least
}

// Summary names the change, its user and its node.
func (c *SchemaChange) Summary() string { return mark.Plain(c.Draft()) }

// Draft is Summary with the user marked.
func (c *SchemaChange) Draft() string {
	if c.author.Thread == nil {
		return c.What
	}
	return c.What + " by " + mark.User(c.author.Thread.User) + " on " + c.author.Node.Name
}

// RunsRSU reports whether a client runs DDL on a desynced node, as with wsrep_OSU_method=RSU.
func RunsRSU(n *model.Node) bool {
	p := RunningDDL(n)
	return p != nil && !p.System() && n.Status().State() == model.StateDonor
}

// SchemaChanges returns the DDL running on reachable nodes, oldest first.
func SchemaChanges(s *model.Snapshot) []SchemaChange {
	var out []SchemaChange
	for _, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		blocked := BlockedChange(s, n)
		for i := range n.Sample.Processes.Rows {
			p := &n.Sample.Processes.Rows[i]
			if !ChangesSchema(p) {
				continue
			}
			at := slices.IndexFunc(out, func(c SchemaChange) bool { return c.has(p) })
			if at < 0 {
				at = len(out)
				out = append(out, SchemaChange{What: DescribeDDL(p)})
			}
			out[at].add(Place{n, p}, p == blocked)
		}
	}
	slices.SortStableFunc(out, func(a, b SchemaChange) int { return cmp.Compare(b.Age, a.Age) })
	return out
}

// ChangesSchema reports whether a client or an applier runs a TOI statement. Appliers show it with the command Sleep.
func ChangesSchema(p *model.Process) bool {
	return (p.Active() || p.User == model.SystemUser) && DefinesTables(p.Query)
}

// DefinesTables reports whether a statement changes a schema.
func DefinesTables(query string) bool {
	return Begins(query, ddlVerbs) && !Begins(query, []string{"CREATE TEMPORARY", "DROP TEMPORARY"})
}

func (c *SchemaChange) has(p *model.Process) bool {
	for _, at := range slices.Concat(c.Runs, c.Blocked, []Place{c.author}) {
		if at.Thread != nil && SameStatement(sqlscan.Start(at.Thread.Query), sqlscan.Start(p.Query)) {
			return at.Thread.System() || p.System()
		}
	}
	return false
}

func (c *SchemaChange) add(at Place, blocked bool) {
	c.Age = max(c.Age, at.Thread.Time)
	if !at.Thread.System() {
		c.author, c.What = at, DescribeDDL(at.Thread)
	}
	switch {
	case blocked || WaitsForLock(at.Thread):
		c.Blocked = append(c.Blocked, at)
	case !WaitsForTOI(at.Thread):
		c.Runs = append(c.Runs, at)
	}
}

// objectKinds are what schema changes act on.
var objectKinds = []string{
	"TABLE", "TABLES", "INDEX", "VIEW", "DATABASE", "SCHEMA", "TRIGGER", "PROCEDURE", "FUNCTION", "EVENT", "SEQUENCE",
	"USER", "ROLE",
}

// DescribeDDL shortens a schema change to its verb and object.
func DescribeDDL(p *model.Process) string {
	words := strings.Fields(sqltext.MaskLiterals(sqlscan.Bare(p.Query)))
	if len(words) < 2 || !Begins(p.Query, ddlVerbs) {
		return "a schema change"
	}
	at := slices.IndexFunc(words, func(word string) bool { return slices.Contains(objectKinds, strings.ToUpper(word)) })
	kind, object := "TABLE", first(Tables(p)) // as in TRUNCATE t
	if at > 0 {
		kind = strings.ToUpper(words[at])
	}
	switch kind {
	case "TABLE", "TABLES":
	case "INDEX":
		kind = "INDEX ON"
	case "USER", "ROLE":
		object = ""
	case "DATABASE", "SCHEMA":
		object = first(Tables(&model.Process{Query: asTable(words[at+1:])}))
	default:
		object = first(Tables(&model.Process{DB: p.DB, Query: asTable(words[at+1:])}))
	}
	return strings.TrimSpace(strings.ToUpper(words[0]) + " " + kind + " " + object)
}

// asTable lets the name of any object be read as that of a table.
func asTable(words []string) string { return "TABLE " + strings.Join(words, " ") }
