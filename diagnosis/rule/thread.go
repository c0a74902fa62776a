package rule

import (
	"fmt"
	"regexp"

	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
)

// HugeRows is how many rows a transaction may have changed before it counts as huge.
const HugeRows = 100_000

// DescribeThread returns a one-line summary of a thread, ending with its statement.
func DescribeThread(p *model.Process) string { return mark.Plain(DraftThread(p)) }

// DraftThread is DescribeThread for a finding; see package mark.
func DraftThread(p *model.Process) string {
	text := fmt.Sprintf("thread %d of %s, %s %s", p.ID, mark.User(p.User), p.Command, phrase.Span(p.Time))
	if p.State != "" {
		text += ", " + mark.Label(p.State)
	}
	if p.Query != "" {
		text += ": " + mark.Statement(model.Printable(p.Query, 200))
	}
	return text
}

var globalLock = regexp.MustCompile(`(?i)^FLUSH (\w+ |/\*.*?\*/ )?TABLES? WITH READ LOCK|^BACKUP STAGE`)

// CancelFlush returns the advice to kill a backup's request for its lock, if that waits and writers queue behind it.
// Past that state it has closed tables, and a kill would free nobody.
func CancelFlush(n *model.Node) []string {
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		waits := p.State == "Waiting for backup lock" || p.State == "Waiting for global read lock"
		if waits && globalLock.MatchString(p.Query) && threads.Protected(p, n.Sample) == "" {
			const text = "Kill the query of thread %d on %s: it waits for a backup's lock, and writers queue behind it. " +
				"Nothing is rolled back, but the backup has to start over."
			return []string{step.Kill(n.ID, p.ID, fmt.Sprintf(text, p.ID, n.Name))}
		}
	}
	return nil
}
