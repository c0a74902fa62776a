package rule

import (
	"fmt"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
)

// HugeRows is how many rows a transaction may have changed before it counts as huge.
const HugeRows = 100_000

// DescribeThread returns a one-line summary of a thread, ending with its statement.
//
// Deprecated: Use DraftThread.
func DescribeThread(p *model.Process) string { return mark.Plain(DraftThread(p)) }

// DraftThread is DescribeThread for a finding; see package mark.
func DraftThread(p *model.Process) string {
	text := fmt.Sprintf("thread %d of %s, %s %s", p.ID, mark.User(p.User), p.Command, humanize.Span(p.Time))
	if p.State != "" {
		text += ", " + mark.Label(p.State)
	}
	if p.Query != "" {
		text += ": " + mark.Statement(model.Printable(p.Query, 200))
	}
	return text
}

// CancelFlush returns the advice to kill a backup's request for its lock, if that waits and writers queue behind it.
func CancelFlush(n *model.Node) (do []string) {
	for _, s := range step.CancelFlush(n) {
		do = append(do, s.Text)
	}
	return do
}
