package threads

import "github.com/galeratop/galeratop/model"

// ChangedTable returns the table that a statement writes to, or "" if it is not obvious.
func ChangedTable(query string) string {
	if !Begins(query, []string{"UPDATE ", "INSERT ", "REPLACE ", "DELETE "}) {
		return ""
	}
	return first(Tables(&model.Process{Query: query}))
}
