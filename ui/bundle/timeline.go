package bundle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// entry is a row of the timeline.
type entry struct {
	at     time.Time
	level  model.Level
	source string
	logs   []string // the nodes that logged it, in place of a source
	what   string
	// For a repeated message: how many more times it occurred, and when last.
	repeats int
	until   time.Time
}

// sourceSelf labels what galeratop observed itself.
const sourceSelf = "galeratop"

func events(s *model.Snapshot) (out []entry) {
	for i := range s.Events {
		e := &s.Events[i]
		// That finding only repeats an error log, and takes a kill by galeratop for a crash.
		if e.Rule != "crashed" {
			out = append(out, entry{at: e.At, level: e.Level, source: sourceSelf, what: e.Text})
		}
	}
	return out
}

// verdict is the headline without its notices, which look back on what the timeline tells better.
func verdict(s *model.Snapshot) string {
	if s.Headline.Level != model.LevelNotice {
		return s.Headline.Text
	}
	members := s.Members().Nodes
	return fmt.Sprintf("%d of %d nodes Synced", len(model.NodesWhere(members, (*model.Node).Synced)), len(members))
}

func (e *entry) origin() string {
	if e.logs == nil {
		return e.source
	}
	return "log of " + strings.Join(slices.SortedFunc(slices.Values(e.logs), humanize.CompareNatural), ", ")
}

// folded makes one row of what several logs say at the same moment, and of what a source says again and again.
func folded(entries []entry) (out []entry) {
	const sameMoment = 2 * time.Second
	first, previous := map[string]int{}, map[string]int{} // The newest row by its text, and by its origin.
	for _, e := range entries {
		i, seen := first[e.what]
		if seen && e.logs != nil && out[i].logs != nil && e.at.Sub(out[i].at) <= sameMoment {
			out[i].logs = lists.AppendNew(slices.Clone(out[i].logs), e.logs[0])
			out[i].repeats, out[i].until = max(out[i].repeats, e.repeats), latest(out[i].until, e.until)
			delete(previous, e.origin())
			continue
		}
		if i, seen := previous[e.origin()]; seen && out[i].what == e.what && out[i].origin() == e.origin() {
			out[i].repeats, out[i].until = out[i].repeats+e.repeats+1, latest(e.at, e.until)
			continue
		}
		first[e.what], previous[e.origin()] = len(out), len(out)
		out = append(out, e)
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
	out.WriteString(b.summary())
	fmt.Fprintf(&out, "## At the end\n\n%s: %s\n", b.last.Headline.Level, escapeMarkdown(verdict(b.last)))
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
	for _, e := range folded(b.entries) {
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
		fmt.Fprintf(&out, "| %s | %s | %s%s%s |\n",
			e.at.Local().Format(form), escapeMarkdown(e.origin()), level, escapeMarkdown(e.what), again)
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
