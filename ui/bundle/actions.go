package bundle

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

// readAudit adds the actions that were run from this machine.
func (b *bundle) readAudit() error {
	if b.Audit == nil {
		return nil
	}
	history, err := b.Audit.ReadLog(cmp.Or(b.Cluster, b.last.Cluster))
	if err != nil {
		return err
	}
	b.runs = history.Runs
	var out strings.Builder
	for i := range history.Runs {
		if r := &history.Runs[i]; !r.Last.Before(b.From) && !r.Began.After(b.To) {
			b.addRun(&out, r)
		}
	}
	if out.Len() > 0 {
		b.files = append(b.files, file{"actions.md", "actions run from this machine", out.String()})
	}
	return nil
}

// addRun adds one action to the timeline and writes its steps to out.
func (b *bundle) addRun(out *strings.Builder, r *actions.PastRun) {
	title, who := b.planned(r, r.Title), b.person(r.User)
	source := "action by " + who
	b.entries = append(b.entries, entry{at: r.Began, source: source, what: title})
	how := "outcome unknown"
	if r.Ended {
		how = r.Stage + ": " + b.outcome(r, r.Text)
		b.entries = append(b.entries, entry{at: r.Last, source: source, what: title + ": " + how})
	}
	fmt.Fprintf(out, "## %s %s\n\nBy %s. %s\n\n", r.Began.Local().Format(time.DateTime),
		escapeMarkdown(title), escapeMarkdown(who), escapeMarkdown(how))
	for _, s := range r.Steps {
		fmt.Fprintf(out, "- %s, %s: `%s` %s\n", escapeMarkdown(s.Node), s.Stage,
			strings.ReplaceAll(model.Printable(b.planned(r, s.Text), 2000), "`", "'"),
			escapeMarkdown(b.outcome(r, s.Words)))
	}
	out.WriteString("\n")
}
