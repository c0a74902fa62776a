package docs

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/testkit/docpage"
)

func TestReferenceOfCauses(t *testing.T) {
	var text strings.Builder
	text.WriteString(docpage.Head("id", "grade", "meaning", "cure"))
	for _, c := range errorlog.Causes() {
		meanings := []string{c.Meaning}
		for _, r := range c.Rivals {
			meanings = append(meanings, r.Cause+" ("+r.Check+")")
		}
		meaning := docpage.Plain(strings.Join(meanings, "; or "))
		text.WriteString(docpage.Row(docpage.Code(c.ID), string(c.Grade()), meaning, docpage.Plain(c.Cure)))
	}
	docpage.Keep(t, "reference/causes.md", "causes", text.String(), *update)
}
