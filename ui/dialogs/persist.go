package dialogs

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/ui/console"
)

// persistText returns the lines that make settings persistent, ready to paste.
func persistText(all []variables.ConfigLines) string {
	parts := make([]string, len(all))
	for i := range all {
		parts[i] = all[i].Text()
	}
	return strings.Join(parts, "\n")
}

// PersistLines renders the lines that make settings persistent.
func PersistLines(e *console.Env, all []variables.ConfigLines, width int) []string {
	if len(all) == 0 {
		return nil
	}
	p := e.PlanPage(width, true).Rule("To persist it", "add this to the files", "y copies", e.St.Dim)
	for text := range strings.Lines(persistText(all)) {
		text = strings.TrimRight(text, "\n")
		st := e.St.Text
		if strings.HasPrefix(text, "#") {
			st = e.St.Dim
		}
		p.Verbatim(e.Line(1), st, text)
	}
	return p.Lines()
}

// CopyPersistLines copies the lines that make settings persistent to the clipboard.
func CopyPersistLines(s *console.Console, all []variables.ConfigLines) tea.Cmd {
	if len(all) == 0 {
		s.Notify("y: there is nothing to copy")
		return nil
	}
	return s.CopyText("the lines for the option file, Hiera and Ansible", persistText(all))
}
