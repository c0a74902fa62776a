package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// detailsWidth lets a chat show the text without breaking its lines again.
const detailsWidth = 100

// writeDetails writes the gaps, and the findings with evidence and advice, each after the prefix. JSON has them.
// section is the name of the cluster in config.toml, or "".
func writeDetails(out io.Writer, format, prefix, section string, s *model.Snapshot) error {
	if format == "json" {
		return nil
	}
	var b strings.Builder
	line := func(label, text string) {
		b.WriteString(humanize.Hanging(label, model.Printable(text, 2000), detailsWidth))
	}
	for _, gap := range s.GapsByReason() {
		line(prefix+"not seen: ", gap.What+" ("+gap.Why+")")
	}
	for i := range s.Findings {
		f := &s.Findings[i]
		if f.Silenced() {
			continue
		}
		b.WriteString("\n")
		line(prefix+f.LevelName()+": ", f.Title+" ["+f.Rule+"]")
		line("  why:  ", f.Why)
		for _, e := range f.Evidence {
			line("  seen: ", e.Node+" "+e.Variable+": "+e.Value)
		}
		for step, do := range f.Do {
			line(fmt.Sprintf("  do %d: ", step+1), do)
		}
		if lines := model.AcceptLines(section, f); lines != nil {
			b.WriteString("  if this is intended, add to config.toml:\n    " + strings.Join(lines, "\n    ") + "\n")
		}
	}
	text := b.String()
	if format == "nagios" {
		text = strings.ReplaceAll(text, "|", "/") // a bar would start performance data
	}
	_, err := io.WriteString(out, text)
	return err
}
