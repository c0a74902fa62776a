// Package repair knows the damage in an error log that can be fixed in place.
package repair

import (
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// These match only plain names, which are the same on disk and in SQL.
var (
	indexFile = lazy.Regexp(
		`(?:Index for table|key file for table|Got error .* for) '(?:[^']*/)?(\w+)/(\w+)(?:#P#\w+)?\.M[AY]I'`,
	)
	notRecovered = lazy.Regexp(`Couldn't repair table: (\w+)\.(\w+)$`)
)

// tableOf returns the MyISAM or Aria table whose index file a line names, or whose automatic repair has failed.
func tableOf(line string) (schema, name string, found bool) {
	var m []string
	switch { // nearly all lines have neither text
	case strings.Contains(line, "I'"):
		m = indexFile().FindStringSubmatch(line)
	case strings.Contains(line, "repair table"):
		m = notRecovered().FindStringSubmatch(line)
	}
	if m == nil {
		return "", "", false
	}
	return m[1], m[2], true
}

// For returns the statement that fixes the damage of a log line on that node alone. It is empty unless the line names
// a MyISAM or Aria table. An index file in it does not prove that the rows are sound: Aria names this file for every
// error, and the statement drops the rows that it cannot read. So people are only ever given the steps of On.
func For(line string) string {
	if schema, name, found := tableOf(line); found {
		return "REPAIR LOCAL TABLE " + quote.Name(schema, name)
	}
	return ""
}

// Compare says how a person finds out whether the repair has dropped rows.
const Compare = `If the second count is lower, or the repair says "Number of rows changed", keep the copy, ` +
	"and get the missing rows from a backup."

// Steps repair a table, in the order of the fields.
type Steps struct {
	Flush  string // is the statement that writes the table to its files.
	Copy   string // is the shell command that keeps these files in a new folder beside the data directory.
	Count  string // is the statement that counts the rows. It can fail, so it must not keep Repair from running.
	Repair string // has the statements that repair the table, and count its rows again.
}

var plainPath = lazy.Regexp(`^/[\w./-]*$`)

// On returns the steps that run the repair of For on a node, or nil. PXC's strict mode refuses to repair a MyISAM
// table, and can be lowered only globally.
func On(n *model.Node, line string) *Steps {
	const set = "SET GLOBAL pxc_strict_mode="
	sql := For(line)
	if sql == "" {
		return nil
	}
	if mode := strings.ToUpper(n.Setting("pxc_strict_mode")); mode == "ENFORCING" || mode == "MASTER" {
		sql = set + "PERMISSIVE; " + sql + "; " + set + mode
	}
	dir := n.Setting("datadir")
	if !plainPath().MatchString(dir) {
		dir = "ITS_DATA_DIRECTORY"
	}
	schema, name, _ := tableOf(line)
	if schema == "mysql" { // the server has skipped the grants that it could not read
		sql += "; FLUSH LOCAL PRIVILEGES"
	}
	table, files := quote.Name(schema, name), schema+"/"+name+"[.#]*"
	count := "SELECT COUNT(*) FROM " + table
	return &Steps{
		Flush:  "FLUSH LOCAL TABLES " + table,
		Copy:   "cd " + dir + ` && kept=$(mktemp -d "$PWD.table.XXXXXX") && cp -aLv ` + files + ` "$kept"`,
		Count:  count,
		Repair: sql + "; " + count,
	}
}

// Echoes reports whether a line only repeats one that names an index file. The server logs the error again for the
// client, with the bare name of the table, and in the same words for any engine.
func Echoes(line, earlier string) bool {
	m := indexFile().FindStringSubmatch(earlier)
	return m != nil && strings.Contains(line, "Index for table '"+m[2]+"' is corrupt")
}
