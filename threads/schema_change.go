package threads

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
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

// changedObject matches the verb, object type and name of a DDL statement.
var changedObject = regexp.MustCompile("(?is)^(ALTER|CREATE|DROP|TRUNCATE|RENAME|OPTIMIZE|REPAIR|ANALYZE)\\s+" +
	"(?:(?:OR\\s+REPLACE|ONLINE|OFFLINE|IGNORE|LOCAL|NO_WRITE_TO_BINLOG|UNIQUE|FULLTEXT|SPATIAL|DEFINER\\s*=\\s*\\S+|SQL\\s+SECURITY\\s+\\w+)\\s+)*" +
	"(TABLES?|INDEX|VIEW|DATABASE|SCHEMA|TRIGGER|PROCEDURE|FUNCTION|EVENT|SEQUENCE|USER|ROLE)?\\s*" +
	"(?:IF\\s+(?:NOT\\s+)?EXISTS\\s+)?" +
	"(`[^`]+`|[\\w$]+)(?:\\s*\\.\\s*(`[^`]+`|[\\w$]+))?")

// indexedTable matches the table of CREATE INDEX and DROP INDEX.
var indexedTable = regexp.MustCompile("(?is)\\sON\\s+(`[^`]+`|[\\w$]+)(?:\\s*\\.\\s*(`[^`]+`|[\\w$]+))?")

// DescribeDDL shortens a schema change to its verb and object.
func DescribeDDL(p *model.Process) string {
	verb, kind, object := parseDDL(p)
	if verb == "" {
		return "a schema change"
	}
	return strings.TrimSpace(verb + " " + kind + " " + object)
}

// ddlTable returns the table of a schema change, also where no TABLE precedes it; "" if there is none.
func ddlTable(p *model.Process) string {
	if _, kind, object := parseDDL(p); kind == "TABLE" || kind == "INDEX ON" {
		return object
	}
	return ""
}

// parseDDL splits a schema change into ALTER, TABLE and shop.orders. Parts that it cannot read are empty.
func parseDDL(p *model.Process) (verb, kind, object string) {
	query := sqlscan.Start(p.Query)
	m := changedObject.FindStringSubmatch(query)
	if m == nil {
		return "", "", ""
	}
	verb, kind = strings.ToUpper(m[1]), cmp.Or(strings.ToUpper(m[2]), "TABLE") // TRUNCATE t
	if kind == "DATABASE" || kind == "SCHEMA" {
		return verb, kind, qualified("", m[3], m[4])
	}
	if kind != "INDEX" {
		return verb, kind, qualified(p.DB, m[3], m[4])
	}
	on := indexedTable.FindStringSubmatch(query)
	if on == nil {
		return verb, kind, ""
	}
	return verb, "INDEX ON", qualified(p.DB, on[1], on[2])
}

// qualified returns schema.table, defaulting to the thread's schema.
func qualified(db, first, second string) string {
	name := strings.Trim(first, "`")
	switch {
	case second != "":
		return name + "." + strings.Trim(second, "`")
	case db != "":
		return db + "." + name
	}
	return name
}
