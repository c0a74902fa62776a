package docs

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/errorlog"
	"github.com/galeratop/galeratop/internal/testkit/docpage"
)

func TestReferenceOfCauses(t *testing.T) {
	var text strings.Builder
	text.WriteString(docpage.Head("id", "meaning", "cure"))
	for _, c := range errorlog.Causes() {
		text.WriteString(docpage.Row(docpage.Code(c.ID), docpage.Plain(c.Meaning), docpage.Plain(c.Cure)))
	}
	docpage.Keep(t, "not-joining.md", "causes", text.String(), *update)
}
