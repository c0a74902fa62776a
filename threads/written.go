package threads

import (
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

// ChangedTable returns the table that a statement writes to, or "" if it is not obvious.
func ChangedTable(query string) string {
	words := strings.Fields(sqlscan.Start(query))
	skip := map[string]bool{"IGNORE": true, "LOW_PRIORITY": true, "INTO": true, "FROM": true, "QUICK": true, "DELAYED": true, "HIGH_PRIORITY": true}
	if len(words) < 2 || !Begins(query, []string{"UPDATE ", "INSERT ", "REPLACE ", "DELETE "}) {
		return ""
	}
	for _, w := range words[1:] {
		if skip[strings.ToUpper(w)] {
			continue
		}
		name, _, _ := strings.Cut(strings.Trim(w, "`;,"), "(")
		return strings.ReplaceAll(name, "`", "")
	}
	return ""
}
