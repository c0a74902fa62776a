package symptom

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// StrayRemembered is how long after its last write a table that is not replicated is still reported.
const StrayRemembered = time.Minute

var (
	loggedOnly   = &measure{what: "commits in the binary log without a write-set", share: 0.05, counts: countLoggedOnly}
	myISAMWrites = &measure{what: "writes to MyISAM", counts: countMyISAM}
	nothingSent  = &measure{what: "writes, and no write-set", counts: countUnsent}
	// refusedInserts holds only while no table of another engine gains a row.
	refusedInserts = &measure{what: "INSERTs that stored no row", counts: countUnsentInserts}
)

// countLoggedOnly uses that whatever a session or an engine keeps from Galera still goes into the binary log.
// MariaDB's appliers log what they apply, even without log_slave_updates.
func countLoggedOnly(_ *model.Sample, c *model.Counts) (bad, all int64) {
	return c.Of[model.CountLogged] - c.Of[model.CountOrdered], c.Of[model.CountLogged]
}

func countMyISAM(s *model.Sample, c *model.Counts) (bad, all int64) {
	if c.Of[model.CountTemporaries] > 0 || replicatesOtherEngines(s) {
		return 0, 0
	}
	return min(c.Of[model.CountKeyWrites], ownWrites(s, c)), 0
}

// countUnsent counts the writes of a node that sends no write-set at all. Whatever else explains that ends the trend.
func countUnsent(s *model.Sample, c *model.Counts) (bad, all int64) {
	if c.Of[model.CountSent]+c.Of[model.CountRollbacks]+c.Of[model.CountTemporaries] > 0 || s.Status.OpenTransactions.V > 0 {
		return -1, 0
	}
	writes := min(ownWrites(s, c), c.Of[model.CountRows]-applied(c))
	if reachedEngine := c.Of[model.CountRedo] > 0 || c.Of[model.CountTableLocks] >= writes; !reachedEngine {
		return 0, 0
	}
	return max(writes, 0), 0
}

// countUnsentInserts counts the unsent writes that only tried to add a row to a table of another engine. An INSERT
// beside an UPDATE or a DELETE can succeed and leave the number of rows as it was.
func countUnsentInserts(s *model.Sample, c *model.Counts) (bad, all int64) {
	unsent, _ := countUnsent(s, c)
	if unsent <= 0 || c.Of[model.CountTableLocks] < unsent {
		return min(unsent, 0), 0
	}
	rewritten := c.Of[model.CountRows] - c.RowsInserted
	return max(min(unsent, c.RowsInserted-rewritten-applied(c)), 0), 0
}

// storesNothing returns the trend of a node's INSERTs if its tables show that they store no row.
func storesNothing(v *rule.View, n *model.Node) trends {
	if !n.Found.Stored.Nothing() {
		return nil
	}
	return measures{refusedInserts}.proven(v, n)
}

// mayAllFail reports whether trends rest on nothing but attempts to write to a table of another engine.
func mayAllFail(v *rule.View, n *model.Node, found trends) bool {
	if len(found) == 0 || found[0].measure != nothingSent {
		return false
	}
	c := total(v, n)
	rewrites := applied(c) == 0 && c.Of[model.CountRows] > c.RowsInserted
	return c.Of[model.CountTableLocks] >= found[0].bad && !rewrites
}

// strayTrends leaves out what the node's tables refute, and what they may yet refute. That wait is bounded, because
// the reading can fail.
func strayTrends(v *rule.View, n *model.Node) trends {
	const patience = 6 * time.Second
	found := strayMeasures(v, n).proven(v, n)
	if storesNothing(v, n) != nil {
		return slices.DeleteFunc(found, func(t trend) bool { return t.measure != loggedOnly })
	}
	awaited := n.Found.Stored == nil && otherEngines(n) != nil
	if awaited && mayAllFail(v, n, found) && found[0].span < patience {
		v.Suspect(model.LevelWarning)
		return nil
	}
	return found
}

// KeepsWrites reports whether the sample's newest counts show writes that may not have been replicated.
func KeepsWrites(s *model.Sample) bool {
	return mariaDB(s) && s.Status.InPrimary() && measures{loggedOnly, myISAMWrites, nothingSent}.showIn(s)
}

func replicatesOtherEngines(s *model.Sample) bool {
	mode := strings.ToUpper(variable(s, "wsrep_mode"))
	return strings.Contains(mode, "REPLICATE_") || model.ParseFlag(variable(s, "wsrep_replicate_myisam")) == model.On
}

// strayMeasures returns those that can be trusted on a node.
func strayMeasures(v *rule.View, n *model.Node) measures {
	switch {
	case !mariaDB(n.Sample):
		return nil
	case changesMoreRows(v, n):
		return measures{loggedOnly, myISAMWrites, nothingSent}
	}
	return measures{loggedOnly, myISAMWrites}
}

// changesMoreRows reports whether a node changes clearly more rows than the group's write-sets explain, going by another
// member. Otherwise its own writes may just have matched no row.
func changesMoreRows(v *rule.View, n *model.Node) bool {
	const clearly = 1.25
	here := total(v, n)
	if here.Of[model.CountOrdered] == 0 {
		return true
	}
	rowsEach := func(c *model.Counts) float64 {
		return float64(c.Of[model.CountRows]) / float64(c.Of[model.CountOrdered])
	}
	return here.Of[model.CountSent] == 0 && slices.ContainsFunc(v.Nodes, func(other *model.Node) bool {
		there := total(v, other)
		return other.Synced() && there.Of[model.CountOrdered] > 0 && rowsEach(here) > clearly*rowsEach(there)
	})
}

// strayTables returns the tables of other engines that were written on a node lately.
func strayTables(v *rule.View, n *model.Node) []string {
	if replicatesOtherEngines(n.Sample) {
		return nil
	}
	written := maps.Clone(v.Past.Node(n.ID).Counted.Written)
	if written == nil {
		written = make(map[string]time.Time)
	}
	for _, t := range otherEngines(n) {
		if t.Written.After(written[t.Name]) {
			written[t.Name] = t.Written
		}
	}
	for _, name := range cmp.Or(n.Found.Stored, &model.StoredRows{}).Changed {
		written[name] = v.At
	}
	maps.DeleteFunc(written, func(_ string, at time.Time) bool { return v.At.Sub(at) > StrayRemembered })
	return slices.Sorted(maps.Keys(written))
}

func otherEngines(n *model.Node) []model.UnreplicatedTable {
	if t := n.Sample.Slow.Tallies; t != nil {
		return t.Unreplicated
	}
	return nil
}

// strayWrites are those of one finding.
type strayWrites struct {
	model.Finding
	tables []string
	rate   float64
	proven bool // that rows were written, on some node
}

func (w *strayWrites) add(n *model.Node, found trends, tables []string) {
	w.rate, w.tables, w.Nodes = w.rate+found.rate(), append(w.tables, tables...), append(w.Nodes, n.ID)
	w.Evidence = slices.Concat(w.Evidence, found.evidence(n), tableEvidence(n, tables))
}

// findStrayWrites gives each table that config.toml accepts a finding of its own, so that it hides no other.
func findStrayWrites(v *rule.View) (out []model.Finding) {
	var all lists.Groups[string, *model.Node] // by the accepted table
	var rest strayWrites
	for _, n := range v.Nodes {
		if !n.Up() || !n.Status().InPrimary() || n.Status().ClusterSize.V < 2 {
			continue
		}
		found, written := strayTrends(v, n), strayTables(v, n)
		var others []string
		for _, table := range written {
			if slices.Contains(n.Found.OwnTables, table) {
				all.Add(table, n)
			} else {
				others = append(others, table)
			}
		}
		if others != nil || (len(found) > 0 && len(written) == 0) {
			rest.add(n, found, others)
			rest.proven = rest.proven || !mayAllFail(v, n, found)
		}
	}
	if rest.Nodes != nil {
		out = append(out, rest.finding(v))
	}
	for _, table := range all.Keys {
		own := strayWrites{Finding: model.Finding{About: table}}
		for _, n := range all.Of[table] {
			own.add(n, nil, []string{table})
		}
		out = append(out, own.finding(v))
	}
	return out
}

func (w *strayWrites) finding(v *rule.View) model.Finding {
	f, tables, rate := w.Finding, w.tables, w.rate
	f.Why = "The nodes stay Synced while their rows differ, and the next SST or failover loses these writes."
	f.Do = []string{"Compare the nodes with galeratop verify. Until they agree, send this application to one node, and allow no SST."}
	if len(tables) == 0 {
		f.Title = "Writes on " + names(v, f.Nodes) + " reach no other node, " + perSecond(rate)
		f.Rivals = strayRivals(v.NodesOf(f.Nodes))
		if !w.proven {
			f.Title = "Writes on " + names(v, f.Nodes) + " either fail or reach no other node, " + perSecond(rate)
			f.Why = "They go to a table that is not InnoDB, and the server does not count whether it stores them."
			f.Rivals = append(f.Rivals,
				model.Rival{Cause: "the table is full, or has these keys", Check: "the application gets errors"})
		}
		return f
	}
	slices.Sort(tables)
	tables = slices.Compact(tables)
	f.Title = "Writes to " + humanize.Some(tables) + " on " + names(v, f.Nodes) + " reach no other node: not InnoDB"
	f.Do = append(f.Do, "Plan to move the rows into an InnoDB table. Converting the table alone leaves each node with its own rows.")
	f.Blame.Tables = tables
	return f
}

func strayRivals(nodes []*model.Node) []model.Rival {
	rivals := []model.Rival{
		{Cause: "a table is not InnoDB", Check: "galeratop report lists it"},
		{Cause: "a session has wsrep_on=OFF", Check: "the account that writes has the SUPER privilege: see the Queries pane"},
	}
	mayFilter := func(n *model.Node) bool {
		only, known := n.Running("binlog_do_db")
		ignored, _ := n.Running("binlog_ignore_db")
		return !known || only+ignored != ""
	}
	if slices.ContainsFunc(nodes, mayFilter) {
		rivals = append(rivals, model.Rival{
			Cause: "the filter binlog_do_db or binlog_ignore_db leaves the schema out",
			Check: "the option files have it: galeratop preflight reads them",
		})
	}
	return rivals
}

// tableEvidence names the written tables, or else those that come into question.
func tableEvidence(n *model.Node, written []string) []model.Evidence {
	if len(written) > 0 {
		return []model.Evidence{rule.Reported(n, "written, and not InnoDB", humanize.Some(written))}
	}
	var others []string
	for _, t := range otherEngines(n) {
		others = append(others, t.Name+" ("+t.Engine+")")
	}
	switch {
	case len(others) > 0:
		return []model.Evidence{rule.Reported(n, "tables of other engines", humanize.Some(others))}
	case n.Sample.Server.PerfSchema != model.On:
		return []model.Evidence{rule.Reported(n, "tables", "to name them takes performance_schema, or a privilege on them")}
	}
	return nil
}
