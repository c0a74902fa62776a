package statements

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

func TestTheThreadCountsHaveNoTrailingComma(t *testing.T) {
	q := NewQueries(&console.Env{Kit: draw.Kit{St: &draw.Styles{}, G: &draw.Glyphs{Rule: "-"}}, Snap: &model.Snapshot{}})
	q.counts.queued, q.counts.asleep = 2, 3
	if head := q.head(160); strings.Count(head, ",") != strings.Count(q.Title(), ",")+1 {
		t.Error(head)
	}
}
