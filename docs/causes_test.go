package docs

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/testkit/docpage"
)

func TestReferenceOfCauses(t *testing.T) {
	var text strings.Builder
	// The cure stays, because help prints this row for a pasted log line.
	text.WriteString(docpage.Head("id", "meaning", "cure"))
	for _, c := range errorlog.Causes() {
		meaning := docpage.Plain(c.Meaning)
		if len(c.Rivals) > 0 {
			meaning += " (" + docpage.Code(string(c.Grade())) + ")"
		}
		text.WriteString(docpage.Row(docpage.Code(c.ID), meaning, docpage.Plain(c.Cure)))
	}
	docpage.Keep(t, "reference/causes.md", "causes", text.String(), *update)
}
