package bundle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// entry is a row of the timeline.
type entry struct {
	at     time.Time
	level  model.Level
	source string
	what   string
	// For a repeated message: how many more times it occurred, and when last.
	repeats int
	until   time.Time
}

// sourceSelf labels what galeratop observed itself.
const sourceSelf = "galeratop"

func events(s *model.Snapshot) []entry {
	out := make([]entry, len(s.Events))
	for i := range s.Events {
		e := &s.Events[i]
		out[i] = entry{at: e.At, level: e.Level, source: sourceSelf, what: e.Text}
	}
	return out
}

// escapeMarkdown makes untrusted text safe for a Markdown table cell: one line, no markup.
func escapeMarkdown(text string) string {
	return markup.Replace(model.Printable(text, 1000))
}

var markup = strings.NewReplacer(`\`, `\\`, "|", `\|`, "`", "\\`", "*", `\*`, "[", `\[`, "]", `\]`, "<", "&lt;", ">", "&gt;")

// timeline renders timeline.md.
func (b *bundle) timeline() string {
	var out strings.Builder
	fmt.Fprintf(&out, "# %s, %s to %s\n\n", escapeMarkdown(cmp.Or(b.Cluster, b.last.Cluster)), b.From.Local().Format("2 January 2006, 15:04"), b.To.Local().Format("15:04"))
	fmt.Fprintf(&out, "At the end: %s: %s\n", b.last.Headline.Level, escapeMarkdown(b.last.Headline.Text))
	begun := "\n"
	for i := range b.last.Findings {
		if f := &b.last.Findings[i]; f.Level >= model.LevelWarning {
			fmt.Fprintf(&out, "%s- **%s**, since %s: %s. %s\n", begun, f.Level, f.Since.Local().Format(time.TimeOnly), escapeMarkdown(f.Title), escapeMarkdown(f.Why))
			begun = ""
		}
		if f := &b.last.Findings[i]; f.Lowered != nil {
			fmt.Fprintf(&out, "%s- %s (%s)\n", begun, escapeMarkdown(f.Title), escapeMarkdown(f.WhyLowered()))
			begun = ""
		}
	}
	fmt.Fprintf(&out, "\n## Timeline\n\nTimes are %s. Error log lines use their host's clock.\n\n| time | source | what |\n|---|---|---|\n",
		b.To.Local().Format("UTC-07:00"))
	slices.SortStableFunc(b.entries, func(a, b entry) int { return a.at.Compare(b.at) })
	day := b.From.Local().Format(time.DateOnly)
	for _, e := range b.entries {
		form, level := time.TimeOnly, ""
		if e.at.Local().Format(time.DateOnly) != day {
			form = time.DateTime
		}
		if e.level >= model.LevelWarning {
			level = "**" + e.level.String() + "**: "
		}
		again := ""
		if e.repeats > 0 {
			again = fmt.Sprintf(" (and %s until %s)", humanize.Count(e.repeats, "more time"), e.until.Local().Format(time.TimeOnly))
		}
		fmt.Fprintf(&out, "| %s | %s | %s%s%s |\n", e.at.Local().Format(form), escapeMarkdown(e.source), level, escapeMarkdown(e.what), again)
	}
	b.writeContents(&out)
	return out.String()
}

// writeContents lists the other files in the archive, and what is missing.
func (b *bundle) writeContents(out *strings.Builder) {
	fmt.Fprintf(out, "\n## In the archive\n\n- `recording.gtr`: %s; `galeratop replay recording.gtr` plays them\n", humanize.Count(b.Snapshots, "snapshot"))
	out.WriteString("- `findings.json`: what is wrong at the end, with evidence\n- `variables.md`: the settings that differ, matter or were changed\n")
	for _, f := range b.files {
		fmt.Fprintf(out, "- `%s`: %s\n", f.name, f.about)
	}
	if b.redactor != nil {
		out.WriteString("\nLiterals of statements are masked; users and clients have pseudonyms.\n")
	}
	if len(b.Missing) > 0 {
		out.WriteString("\nMissing:\n\n")
	}
	for _, what := range b.Missing {
		out.WriteString("- " + escapeMarkdown(what) + "\n")
	}
}
