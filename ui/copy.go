package ui

import (
	"fmt"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// maxClipboard is the clipboard size, in bytes, that most terminals accept.
const maxClipboard = 64 << 10

// copyRow copies the selected row as text, a line for each column.
func copyRow(s *console.Console) tea.Cmd {
	_, list := s.Pane().Columns()
	rows := list.Cells(false)
	if len(rows) < 2 {
		s.Notify("y: no row selected; Y copies the whole list")
		return nil
	}
	var lines []string
	for i, cell := range rows[1] {
		if cell != "" && rows[0][i] != "" {
			lines = append(lines, model.Printable(rows[0][i]+": "+cell, 0))
		}
	}
	return s.CopyText("the row", strings.Join(lines, "\n"))
}

// markdownCell escapes client text so that it cannot become a link, an image or another cell.
var markdownCell = strings.NewReplacer(`\`, `\\`, "|", `\|`, "<", "&lt;", "[", `\[`, "*", `\*`, "`", "\\`")

// copyList copies the list as a Markdown table, filtered and sorted as it is.
func copyList(s *console.Console) tea.Cmd {
	of, list := s.Pane().Columns()
	rows, copied := list.Cells(true), 0
	if len(rows) < 2 {
		s.Notify("Y: there are no " + of)
		return nil
	}
	var b strings.Builder
	for i, row := range rows {
		if b.Len() > maxClipboard {
			break
		}
		for _, cell := range row {
			b.WriteString("| " + markdownCell.Replace(model.Printable(cell, 0)) + " ")
		}
		if b.WriteString("|\n"); i == 0 {
			b.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
		copied = i
	}
	return s.CopyText(fmt.Sprintf("the %s as Markdown: %d of %s", of, copied, humanize.Count(len(rows)-1, "row")),
		b.String())
}
