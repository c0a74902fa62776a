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

// For returns the statement that fixes the damage of a log line on that node alone, and keeps the rows. It is
// empty unless the line names the index file of a MyISAM or Aria table. InnoDB does not say whether a page has rows.
func For(line string) string {
	if !strings.Contains(line, "I'") { // nearly all lines
		return ""
	}
	if m := indexFile().FindStringSubmatch(line); m != nil {
		return "REPAIR LOCAL TABLE " + quote.Name(m[1], m[2])
	}
	return ""
}

// On returns the statements that run the repair of For on a node. PXC's strict mode refuses to repair a MyISAM table,
// and can be lowered only globally.
func On(n *model.Node, line string) string {
	const set = "SET GLOBAL pxc_strict_mode="
	sql, mode := For(line), strings.ToUpper(n.Setting("pxc_strict_mode"))
	if sql == "" || (mode != "ENFORCING" && mode != "MASTER") {
		return sql
	}
	return set + "PERMISSIVE; " + sql + "; " + set + mode
}

// Echoes reports whether a line only repeats one that names an index file. The server logs the error again for the
// client, with the bare name of the table, and in the same words for any engine.
func Echoes(line, earlier string) bool {
	m := indexFile().FindStringSubmatch(earlier)
	return m != nil && strings.Contains(line, "Index for table '"+m[2]+"' is corrupt")
}
