package step

import (
	"fmt"
	"regexp"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

var globalLock = regexp.MustCompile(`(?i)^FLUSH (\w+ |/\*.*?\*/ )?TABLES? WITH READ LOCK|^BACKUP STAGE`)

// CancelFlush returns the advice to kill a FLUSH or a request for a lock, if that waits and others queue behind it.
// One that waits for a table flush has closed tables already, and its kill would free nobody.
func CancelFlush(n *model.Node) []Step {
	const text = "Kill the query of thread %d on %s: it waits for %s, and others queue behind it. " +
		"Nothing is rolled back%s."
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		forServer := p.State == "Waiting for backup lock" || p.State == "Waiting for global read lock"
		forTable := p.State == "Waiting for table metadata lock" && threads.Begins(p.Query, []string{"FLUSH ", "LOCK TABLE"})
		switch {
		case !forServer && !forTable, threads.Protected(p, n.Sample) != "", threads.Behind(n, p.ID) == 0:
		case forTable:
			return []Step{Kill(n.ID, p.ID, fmt.Sprintf(text, p.ID, n.Name, "a table", ""))}
		case globalLock.MatchString(p.Query):
			return []Step{Kill(n.ID, p.ID, fmt.Sprintf(text, p.ID, n.Name, "a backup's lock", ", but that backup is lost"))}
		}
	}
	return nil
}
