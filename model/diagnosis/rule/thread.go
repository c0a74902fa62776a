package rule

import (
	"fmt"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// HugeRows is how many rows a transaction may have changed before it counts as huge.
const HugeRows = 100_000

// DraftThread returns a one-line summary of a thread, ending with its statement; see package mark.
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
