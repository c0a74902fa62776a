// Package repair knows the damage in an error log that can be fixed in place.
package repair

import (
	"strings"

	"github.com/galeratop/galeratop/internal/process/lazy"
	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/model"
)

// indexFile matches only plain names, which are the same on disk and in SQL.
var indexFile = lazy.Regexp(
	`(?:Index for table|key file for table|Got error .* for) '(?:[^']*/)?(\w+)/(\w+)(?:#P#\w+)?\.M[AY]I'`,
)

// For returns the statement that fixes the damage of a log line on that node alone. It is empty unless the line names
// the index file of a MyISAM or Aria table. That does not prove that the rows are sound: Aria names this file for
// every error, and the statement drops the rows that it cannot read. So people are only ever given the steps of On.
func For(line string) string {
	if !strings.Contains(line, "I'") { // nearly all lines
		return ""
	}
	if m := indexFile().FindStringSubmatch(line); m != nil {
		return "REPAIR LOCAL TABLE " + quote.Name(m[1], m[2])
	}
	return ""
}

// Steps repair a table, in the order of the fields.
type Steps struct {
	Flush  string // is the statement that writes the table to its files.
	Copy   string // is the shell command that keeps these files in a new folder beside the data directory.
	Repair string // has the statements that count the rows, repair the table, and count them again.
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
	m := indexFile().FindStringSubmatch(line)
	table, files := quote.Name(m[1], m[2]), m[1]+"/"+m[2]+"[.#]*"
	count := "SELECT COUNT(*) FROM " + table
	return &Steps{
		Flush:  "FLUSH LOCAL TABLES " + table,
		Copy:   "cd " + dir + ` && kept=$(mktemp -d "$PWD.table.XXXXXX") && cp -aLv ` + files + ` "$kept"`,
		Repair: count + "; " + sql + "; " + count,
	}
}

// Echoes reports whether a line only repeats one that names an index file. The server logs the error again for the
// client, with the bare name of the table, and in the same words for any engine.
func Echoes(line, earlier string) bool {
	m := indexFile().FindStringSubmatch(earlier)
	return m != nil && strings.Contains(line, "Index for table '"+m[2]+"' is corrupt")
}
