package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// largest is how many tables are listed by size.
const largest = 20

// Markdown writes the report for wikis and tickets.
func (r *Report) Markdown(out io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "# Health of %s\n\n%s. %s.\n\n**%s**\n", cell(r.Cluster), r.At.Format(time.DateTime), r.Summary(), cell(r.Headline.Text))
	r.markdownFirst(&b)
	b.WriteString("\n| node | version | state | up |\n|---|---|---|---|\n")
	for _, n := range r.Nodes {
		row(&b, n.Name, n.Version, n.State, humanize.Roughly(n.Uptime))
	}
	bullets(&b, r.Topology)
	bullets(&b, r.Backups)
	r.Period.markdown(&b)
	if now := r.ClusterItems(); len(now) > 0 {
		b.WriteString("\n## The cluster\n")
		for i := range now {
			now[i].markdown(&b, "###")
		}
	}
	groups, fine := r.Groups()
	b.WriteString("\n## Schemas and servers\n")
	if r.hasFixes() {
		b.WriteString("\n" + howToFix + "\n")
	}
	for i := range groups {
		g := &groups[i]
		fmt.Fprintf(&b, "\n### %s (%d)\n\n%s\n\n| level | what | proof | to do | statement | cost |\n|---|---|---|---|---|---|\n", g.Name, len(g.Items), g.Why)
		shown, rest := g.Fold()
		for _, item := range shown {
			row(&b, strings.TrimSpace(item.LevelName()+" "+item.Mark), item.heading(), evidenceText(&item.Finding),
				strings.Join(item.Do, " "), code(item.SQL), item.Cost)
		}
		markdownRest(&b, rest)
	}
	if len(fine) > 0 {
		fmt.Fprintf(&b, "\n%s: %s.\n", r.NotFoundLabel(), strings.Join(fine, "; "))
	}
	r.headroom(&b)
	r.capacity(&b)
	if sizes := r.Largest(largest); len(sizes) > 0 {
		b.WriteString("\n## Largest tables\n\n| table | size | est. rows |\n|---|--:|--:|\n")
		for _, s := range sizes {
			row(&b, s.Table, humanize.Bytes(s.Bytes), humanize.Int(s.Rows))
		}
	}
	if len(r.Checked.Queries) > 0 {
		b.WriteString("\n## Costliest statements\n\n| time | calls | average | rows read/call | statement | plan |\n|--:|--:|--:|--:|---|---|\n")
		for i := range r.Checked.Queries {
			q := &r.Checked.Queries[i]
			row(&b, humanize.Percent(q.Share), humanize.Int(q.Calls), humanize.Millis(q.Average().Seconds()), humanize.Int(q.Examined/max(q.Calls, 1)), code(q.Text), strings.Join(q.Plan, "; "))
		}
		r.advice(&b)
	}
	r.since(&b)
	if len(r.Checked.Gaps) > 0 {
		b.WriteString("\n## Not checked\n\n| what | why | needs |\n|---|---|---|\n")
		for _, g := range r.Checked.Gaps {
			row(&b, g.What, g.Why, code(g.Grant))
		}
	}
	_, err := io.WriteString(out, b.String())
	return err
}

func (r *Report) markdownFirst(b *strings.Builder) {
	first := r.First()
	if len(first) == 0 {
		return
	}
	b.WriteString("\n## Do first\n\n")
	for i, t := range first {
		fmt.Fprintf(b, "%d. **%s**: %s. %s\n", i+1, t.Level, cell(t.Heading()), cell(strings.Join(t.Do, " ")))
	}
	b.WriteString("\n## Nodes\n")
}

// maxNames is about how many bytes the names of a group's folded findings may take.
const maxNames = 600

// markdownRest names the first folded findings of a group.
func markdownRest(b *strings.Builder, rest []Item) {
	if len(rest) == 0 {
		return
	}
	names := rest[0].About
	for i := 1; i < len(rest); i++ {
		if len(names) > maxNames {
			names += " and others"
			break
		}
		names += ", " + rest[i].About
	}
	fmt.Fprintf(b, "\nAnd %d more, which HTML and JSON have in full: %s.\n", len(rest), cell(names))
}

func (i *Item) markdown(b *strings.Builder, heading string) {
	fmt.Fprintf(b, "\n%s %s: %s\n\n", heading, strings.TrimSpace(i.LevelName()+" "+i.Mark), cell(i.heading()))
	for _, e := range i.Evidence {
		fmt.Fprintf(b, "- %s\n", cell(strings.TrimSpace(e.Node+" "+e.Variable)+": "+e.Value))
	}
	fmt.Fprintf(b, "\n%s\n\n", cell(i.Why))
	for n, do := range i.Do {
		fmt.Fprintf(b, "%d. %s\n", n+1, cell(do))
	}
}

// since writes the changes since the earlier report.
func (r *Report) since(b *strings.Builder) {
	if r.Since == nil {
		return
	}
	fmt.Fprintf(b, "\n## Since %s\n\n%d new, %d worse, %d gone.\n", r.Since.At.Format(time.DateTime), len(r.Since.New), len(r.Since.Worse), len(r.Since.Gone))
	for i := range r.Since.Gone {
		fmt.Fprintf(b, "- gone: %s\n", cell(r.Since.Gone[i].Title))
	}
	for _, g := range r.Since.Growth {
		fmt.Fprintf(b, "- %s grew by %s to %s\n", cell(g.Table), humanize.Bytes(g.Bytes), humanize.Bytes(g.Now))
	}
	for _, t := range r.Since.Trends {
		fmt.Fprintf(b, "- %s: %s\n", t.Summary(), code(t.Text))
	}
}

func (r *Report) capacity(b *strings.Builder) {
	if len(r.Checked.Figures) == 0 {
		return
	}
	b.WriteString("\n## Capacity\n\n")
	markdownTable(b, r.Figures())
	bullets(b, r.Caveats())
}

func (r *Report) headroom(b *strings.Builder) {
	if r.Headroom == nil {
		return
	}
	b.WriteString("\n## Headroom\n\n" + cell(r.Headroom.Summary()) + "\n\n")
	markdownTable(b, r.Headroom.Table())
	bullets(b, slices.Concat(r.Headroom.Notes(), r.Headroom.Outlook()))
	if len(r.Headroom.Weeks) > 0 {
		b.WriteString("\n")
		markdownTable(b, r.Headroom.GrowthTable())
	}
}

// markdownTable takes the first row for the header.
func markdownTable(b *strings.Builder, rows [][]string) {
	for i, cells := range rows {
		for _, c := range cells {
			b.WriteString("| " + cell(c) + " ")
		}
		if b.WriteString("|\n"); i == 0 {
			b.WriteString(strings.Repeat("|---", len(cells)) + "|\n")
		}
	}
}

func bullets(b *strings.Builder, lines []string) {
	b.WriteString("\n")
	for _, line := range lines {
		b.WriteString("- " + cell(line) + "\n")
	}
}

func evidenceText(f *model.Finding) string {
	out := make([]string, len(f.Evidence))
	for i, e := range f.Evidence {
		out[i] = strings.TrimSpace(e.Node+" "+e.Variable) + ": " + e.Value
	}
	return strings.Join(out, "; ")
}

func row(b *strings.Builder, cells ...any) {
	for _, c := range cells {
		switch c := c.(type) {
		case code:
			b.WriteString("| " + c.String() + " ")
		case string:
			b.WriteString("| " + cell(c) + " ")
		}
	}
	b.WriteString("|\n")
}

// advice lists the index advice. Its lines are indented as code, because they hold names and SQL.
func (r *Report) advice(b *strings.Builder) {
	for i := range r.Checked.Queries {
		if q := &r.Checked.Queries[i]; len(q.Advice) > 0 {
			b.WriteString("\nAdvice for " + code(q.Text).String() + ":\n\n    " + strings.Join(q.Advice, "\n    ") + "\n")
		}
	}
}

// cell escapes text for Markdown.
func cell(text string) string {
	return strings.NewReplacer("|", "\\|", "<", "&lt;", "[", "\\[", "\n", " ").Replace(strings.TrimSpace(text))
}

// code is rendered as a code span, in which only the cell separator needs escaping.
type code string

func (c code) String() string {
	if c == "" {
		return ""
	}
	fence := "``"
	for strings.Contains(string(c), fence) {
		fence += "`"
	}
	return fence + " " + strings.NewReplacer("|", "\\|", "\n", " ").Replace(string(c)) + " " + fence
}
