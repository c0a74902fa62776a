package ddlimpact

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// This file writes the judgement of a migration for people.

const width = 80

// Text ends with the verdict, so that it stays on the screen after a long file.
func (report *Report) Text() string {
	var b strings.Builder
	for _, r := range report.Statements {
		label := fmt.Sprintf("line %-4d %s  ", r.Line, heading(report, r))
		if brief(report, r) {
			b.WriteString(label + model.Printable(r.Statement, width-len(label)) + "\n")
		} else {
			b.WriteString("\n" + humanize.Hanging(label, model.Printable(r.Statement, 2*width), width))
		}
		for _, f := range facts(report, r) {
			b.WriteString(humanize.Hanging(fmt.Sprintf("  %-11s", f.label), f.text, width))
		}
		if r.Command != "" {
			b.WriteString("    " + r.Command + "\n")
		}
		if !brief(report, r) {
			b.WriteString("\n")
		}
	}
	b.WriteString("\n")
	for _, text := range general(report) {
		b.WriteString(humanize.Hanging("Now: ", text, width))
	}
	if text := assumption(report); text != "" {
		b.WriteString(humanize.Hanging("", text, width))
	}
	b.WriteString(humanize.Hanging("", verdict(report), width))
	return strings.TrimLeft(strings.ReplaceAll(b.String(), "\n\n\n", "\n\n"), "\n")
}

// Markdown begins with the verdict.
func (report *Report) Markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "## %s\n\n", timeline.Escape(verdict(report)))
	for _, text := range general(report) {
		fmt.Fprintf(&b, "**Now:** %s\n\n", timeline.Escape(text))
	}
	if text := assumption(report); text != "" {
		fmt.Fprintf(&b, "%s\n\n", timeline.Escape(text))
	}
	for _, r := range report.Statements {
		fmt.Fprintf(&b, "- Line %d, **%s**: %s\n", r.Line, heading(report, r), timeline.Escape(r.Statement))
		for _, f := range facts(report, r) {
			fmt.Fprintf(&b, "  - %s: %s\n", f.label, timeline.Escape(f.text))
		}
		if r.Command != "" { // one line that begins with a word, so it cannot close the fence
			fmt.Fprintf(&b, "    ```sh\n    %s\n    ```\n", r.Command)
		}
	}
	return b.String()
}

func heading(report *Report, r *Result) string {
	text := r.Verdict.String()
	if r.Verdict != Harmless {
		text = strings.ToUpper(text)
	}
	if brief(report, r) && r.Algorithm != ddl.Unknown {
		text += ", " + r.Algorithm.String()
	}
	return text
}

// brief reports whether a statement of a longer file has nothing against it but the state of the cluster.
func brief(report *Report, r *Result) bool {
	return len(report.Statements) > 3 && r.Way == AsItIs && Worst(ownBlockers(r)) == Harmless
}

func ownBlockers(r *Result) []Note {
	return slices.DeleteFunc(slices.Clone(r.Blockers), Note.General)
}

type fact struct{ label, text string }

var noteLabels = map[Verdict]string{Harmless: "note", Unknown: "unknown", Dangerous: "danger"}

func facts(report *Report, r *Result) []fact {
	var all []fact
	for _, n := range r.Notes {
		all = append(all, fact{noteLabels[n.Verdict], about(n.Node, n.Text)})
	}
	for _, n := range ownBlockers(r) {
		all = append(all, fact{"in the way", about(n.Node, n.Text)})
	}
	if brief(report, r) {
		return all
	}
	if r.Algorithm != ddl.Unknown {
		all = append(all, fact{"algorithm", r.Algorithm.String() + ": " + r.Reason})
	}
	if r.Time.High > r.Stall.High {
		all = append(all, fact{"takes", r.Time.String()})
	}
	if r.Stall.High > 0 {
		who := "writes to the table"
		if report.Galera {
			who = "all writes of the cluster"
		}
		all = append(all, fact{"stall", who + " stand still for " + r.Stall.String()}, fact{"based on", r.Basis})
	}
	if r.DiskBytes > 0 {
		all = append(all, fact{"disk", disk(report, r.DiskBytes)})
	}
	if r.Way != "" {
		all = append(all, fact{"best way", r.Advice})
	}
	return all
}

func disk(report *Report, need int64) string {
	text := "about " + humanize.Bytes(need)
	if report.Galera {
		text += " on each node"
	}
	if len(report.FreeBytes) == 0 {
		return text + "; the free space is not known"
	}
	free := slices.Sorted(maps.Keys(report.FreeBytes))
	for i, name := range free {
		free[i] = fmt.Sprintf("%s has %s free", name, humanize.Bytes(report.FreeBytes[name]))
	}
	return text + "; " + strings.Join(free, ", ")
}

func about(node, text string) string {
	if node == "" {
		return text
	}
	return node + ": " + text
}

// general says once what is in the way of every schema change.
func general(report *Report) []string {
	nodes := map[string][]string{}
	for _, r := range report.Statements {
		for _, n := range r.Blockers {
			if n.General() && !slices.Contains(nodes[n.Text], n.Node) {
				nodes[n.Text] = append(nodes[n.Text], n.Node)
			}
		}
	}
	texts := slices.Sorted(maps.Keys(nodes))
	for i, text := range texts {
		texts[i] = about(humanize.And(nodes[text]), text)
	}
	return texts
}

func assumption(report *Report) string {
	if report.Account != "" || len(report.Statements) == 0 {
		return ""
	}
	return "Judged for an account with all privileges on these databases; see --account."
}

func verdict(report *Report) string {
	lines := map[Verdict][]string{}
	for _, r := range report.Statements {
		lines[r.Verdict] = append(lines[r.Verdict], strconv.Itoa(r.Line))
	}
	parts := []string{humanize.Count(len(report.Statements), "statement")}
	for v := Dangerous; v > Harmless && len(report.Statements) > 1; v-- {
		if at := slices.Compact(lines[v]); len(at) > 0 {
			parts = append(parts, fmt.Sprintf("%s in %s %s", v, humanize.Agree(len(at), "line", "lines"), humanize.Some(at)))
		}
	}
	return fmt.Sprintf("%s: %s: %s", report.Cluster, strings.ToUpper(report.Verdict.String()), strings.Join(parts, "; "))
}
