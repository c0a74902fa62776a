package bundle

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/settings"
)

// variables renders the settings that differ, are dangerous or are not at their defaults, one column per node.
func variables(s *model.Snapshot) string {
	m := configuration.SideBySide(s)
	var out strings.Builder
	out.WriteString("| setting |")
	for _, n := range m.Nodes {
		out.WriteString(" " + escapeMarkdown(n.Name) + " |")
	}
	out.WriteString(" |\n|---|" + strings.Repeat("---|", len(m.Nodes)) + "---|\n")
	for i := range m.Rows {
		r := &m.Rows[i]
		if !r.Notable() && (r.AllDefault || r.Class == settings.ConfigLocal) {
			continue
		}
		out.WriteString("| " + escapeMarkdown(r.Name) + " |")
		for j := range r.Cells {
			value := "?"
			if r.Cells[j].Known {
				value = escapeMarkdown(r.Cells[j].Value)
			}
			out.WriteString(" " + value + " |")
		}
		why := r.Wrong
		if len(r.Findings) > 0 {
			why = r.Findings[0].Title
		}
		out.WriteString(" " + escapeMarkdown(why) + " |\n")
	}
	return out.String()
}
