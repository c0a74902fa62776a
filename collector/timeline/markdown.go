package timeline

import (
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Markdown renders the account for a ticket: the conclusions first, since a reader there begins at the top.
func (a *Account) Markdown() string {
	var out strings.Builder
	out.WriteString("# Error logs\n\n")
	for i := range a.Nodes {
		fmt.Fprintf(&out, "- **%s**: %s\n", Escape(a.Nodes[i].Name), Escape(a.Nodes[i].about()))
	}
	fmt.Fprintf(&out, "\nTimes are %s.\n\n## Conclusions\n\n", Escape(a.Zone))
	for i := range a.Conclusions {
		c := &a.Conclusions[i]
		fmt.Fprintf(&out, "- **%s**: %s\n", c.Level, Escape(c.Text))
		for _, q := range c.Evidence {
			fmt.Fprintf(&out, "  - In %s: %s\n", Escape(q.place()), Escape(q.Text))
		}
		for _, r := range c.Rivals {
			fmt.Fprintf(&out, "  - %s\n", Escape(r.String()))
		}
		if c.Advice != "" {
			fmt.Fprintf(&out, "  - %s\n", Escape(c.Advice))
		}
	}
	out.WriteString("\n## Timeline\n\n| time |")
	for i := range a.Nodes {
		out.WriteString(" " + Escape(a.Nodes[i].Name) + " |")
	}
	out.WriteString("\n|---|" + strings.Repeat("---|", len(a.Nodes)) + "\n")
	for _, r := range a.rows() {
		clock := "-"
		if !r.at.IsZero() {
			clock = r.at.Format(time.DateTime)
		}
		out.WriteString("| " + clock + " |")
		for _, e := range r.cells {
			switch {
			case e == nil:
			case e.Level >= model.LevelWarning:
				fmt.Fprintf(&out, " **%s**: %s", e.Level, Escape(e.label()))
			default:
				out.WriteString(" " + Escape(e.label()))
			}
			out.WriteString(" |")
		}
		out.WriteString("\n")
	}
	return out.String()
}

// Escape makes untrusted text safe within a line or a table cell of Markdown: no markup, and no links or mentions that
// a ticket system would make of it.
func Escape(text string) string { return markup.Replace(model.Printable(text, 2000)) }

var markup = strings.NewReplacer(
	`\`, `\\`, "|", `\|`, "`", "\\`", "*", `\*`, "_", `\_`, "~", `\~`, "$", `\$`, "[", `\[`, "]", `\]`,
	"&", "&amp;", "<", "&lt;", ">", "&gt;", "://", `\://`, "www.", `www\.`, "@", `\@`,
)
