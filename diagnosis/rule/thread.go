package rule

import (
	"fmt"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// HugeRows is how many rows a transaction may have changed before it counts as huge.
const HugeRows = 100_000

// DescribeThread returns a one-line summary of a thread, ending with its statement.
func DescribeThread(p *model.Process) string {
	text := fmt.Sprintf("thread %d of %s, %s %s", p.ID, p.User, p.Command, phrase.Span(p.Time))
	if p.State != "" {
		text += ", " + p.State
	}
	if p.Query != "" {
		text += ": " + model.Printable(p.Query, 200)
	}
	return text
}
