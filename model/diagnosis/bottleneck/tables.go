package bottleneck

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/threads"
)

// expensiveExpires is a little more than the longest time between two readings of an expensive subject.
const expensiveExpires = 70 * time.Second

// searched returns the table in which the appliers spend their time, reading many rows for each that they change; or "".
func (c *comparison) searched() string {
	const often, rowsEach = 0.4, 20
	if table, _ := threads.KeylessTable(c.own.Node); table != "" && c.kind == ofAppliers {
		return table
	}
	table, share := c.own.soughtIn(c.kind)
	if share < often || c.value(rowsRead) < rowsEach*max(c.value(rowsChanged), 1) {
		return ""
	}
	return table
}

// indexesOf returns those of a table on one node, and asks for them.
func (c *comparison) indexesOf(t *trail, table string) (model.TableIndexes, bool) {
	c.Want(t.Node, model.SubjectIndexes)
	all := t.Sample.Slow.Indexes
	if all == nil || t.Sample.At.Sub(all.At) > expensiveExpires {
		c.incomplete = true
		return model.TableIndexes{}, false
	}
	indexes, known := all.Of[table]
	return indexes, known
}

// lacking returns the indexes of a table that a peer has beyond the node's own. An index under another name is not missing.
func (c *comparison) lacking(table string) (names []string, peer string) {
	own, known := c.indexesOf(c.own, table)
	for _, p := range c.peers {
		if theirs, _ := c.indexesOf(p, table); known && peer == "" && len(theirs.Names) > len(own.Names) {
			names = slices.DeleteFunc(slices.Clone(theirs.Names), func(name string) bool { return slices.Contains(own.Names, name) })
			peer = p.Name
		}
	}
	return names, peer
}

// scanned returns the tables that the node scans where an index could help.
func (c *comparison) scanned() []string {
	if table := c.searched(); table != "" {
		if own, _ := c.indexesOf(c.own, table); !own.Unique { // with a unique key, appliers use no other index
			return []string{table}
		}
	}
	if c.value(working) < 1 || !c.standsOut(rowsScanned, manyRows) || c.kind != ofClients && !c.busyWithClients() {
		return nil
	}
	top, ok := rule.Heaviest(c.View, c.own.Node)
	if !ok {
		return nil
	}
	return threads.Tables(&model.Process{DB: top.Schema, Query: top.Form})
}

func missingIndex(c *comparison) *rule.Bottleneck {
	for _, table := range c.scanned() {
		names, peer := c.lacking(table)
		if len(names) == 0 {
			continue
		}
		name := c.own.Name
		return &rule.Bottleneck{
			Table: table,
			Says:  "lacks the " + humanize.Agree(len(names), "index ", "indexes ") + humanize.Some(names) + " of " + table + " that " + peer + " has",
			Why:   "It scans the table, where its peers can look rows up. A schema change probably ran on some nodes only.",
			Do: []string{
				"Compare SHOW CREATE TABLE " + table + " on " + name + " and " + peer + ".",
				"Add what is missing on " + name + " alone, in a session with wsrep_OSU_method=RSU; send its clients elsewhere first.",
			},
			Evidence: []model.Evidence{rule.Reported(c.own.Node, "indexes missing from "+table, strings.Join(names, ", "))},
		}
	}
	return nil
}

func keyless(c *comparison) *rule.Bottleneck {
	table := c.searched()
	if table == "" {
		return nil
	}
	if own, known := c.indexesOf(c.own, table); !known || own.Unique {
		return nil
	}
	return &rule.Bottleneck{
		Table: table, Says: "searches " + table + " for each changed row, as it has no primary key",
		Why:      "Replication carries rows, not statements. Without a key, each of them has to be found by reading the table.",
		Do:       []string{"Stop or slow down what changes " + table + ".", "Off-peak, give " + table + " a primary key."},
		Evidence: []model.Evidence{rule.Fact("", "primary or unique key", "none on "+table)},
	}
}
