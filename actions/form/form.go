package form

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
)

// Kind is what a line of the form is about.
type Kind uint8

// The kinds of lines, in the order in which they are shown.
const (
	Failed Kind = iota
	Unproven
	Effect
	LeftOut
	Declared
	Route
	Command
	Passed
	Unknown
	Verify
	Undo
)

var kinds = map[actions.Verdict]Kind{
	actions.Failed: Failed, actions.Unknown: Unproven, actions.Waived: Declared, actions.Met: Passed,
}

var labels = [...]string{
	Effect: "effect", LeftOut: "left out", Failed: "FAILED", Unproven: "UNKNOWN", Route: "runs", Command: "",
	Declared: "declared", Passed: "passed", Unknown: "unknown", Verify: "verify", Undo: "undo",
}

// Line is one entry of the form.
type Line struct {
	Kind Kind
	Text string
	Step *actions.Step // of a Command
}

// Label returns the word in front of the line. For a command, that is where it is sent.
func (l *Line) Label() string {
	if l.Kind == Command {
		return l.Step.Where()
	}
	return labels[l.Kind]
}

// Form has the parts of a plan in the order in which they are read, between its title and its question.
type Form struct {
	Risks    []string // what is lost or at risk; no renderer leaves one out
	Summary  []Line   // the checks that block the plan, and what it does
	Commands []Line
	Details  []Line
}

// Of lays out a plan. lost is what the procedure of the plan says about this step.
func Of(p *actions.Plan, lost ...string) Form {
	var f Form
	for _, c := range p.Checks {
		line := Line{Kind: kinds[c.Verdict], Text: c.Summary()}
		blocks, isTheRefusal := line.Kind == Failed || line.Kind == Unproven, c.Evidence == p.ShortRefusal()
		if blocks && !isTheRefusal {
			f.Summary = append(f.Summary, line)
		} else {
			f.Details = append(f.Details, line)
		}
	}
	if len(p.Steps) > 0 {
		f.Risks = risks(p, lost)
		f.Summary = append(f.Summary, linesOf(Effect, p.Effects, slices.Concat(f.Risks, p.Risks))...)
	}
	if len(p.Declared) > 0 {
		text := `You have declared "` + strings.Join(p.Declared, `" and "`) + `".`
		f.Summary = append(f.Summary, Line{Kind: Effect, Text: text})
	}
	f.Summary = append(f.Summary, linesOf(LeftOut, ByReason(p.Excluded), []string{p.Refused})...)
	f.Commands = linesOf(Route, []string{p.Route}, nil)
	for i := range p.Steps {
		f.Commands = append(f.Commands, Line{Kind: Command, Text: p.Steps[i].Text, Step: &p.Steps[i]})
	}
	for _, x := range p.Excluded {
		f.Details = append(f.Details, Line{Kind: LeftOut, Text: x.What + ": " + x.Reason})
	}
	if len(p.Steps) > 0 {
		f.Details = slices.Concat(f.Details, linesOf(Unknown, p.Unknowns, f.Risks), linesOf(Verify, []string{p.Verify}, nil),
			[]Line{{Kind: Undo, Text: cmp.Or(p.Undo, "This cannot be undone.")}})
	}
	byKind := func(a, b Line) int { return cmp.Compare(a.Kind, b.Kind) }
	slices.SortStableFunc(f.Summary, byKind)
	slices.SortStableFunc(f.Details, byKind)
	return f
}

// risks includes the harm that the person has accepted on the way to this question. A loss is said once.
func risks(p *actions.Plan, lost []string) (all []string) {
	saysLoss := len(lost) > 0 && !slices.Contains(lost, actions.NoLoss)
	isRepeated := func(text string) bool { return saysLoss && text == p.Loss }
	texts := slices.Concat(lost, slices.DeleteFunc(slices.Clone(p.Risks), isRepeated))
	for _, c := range p.Checks {
		for _, w := range c.Waivers {
			if c.Verdict == actions.Waived && w.Deliberate {
				texts = append(texts, w.Risk)
			}
		}
	}
	for _, text := range texts {
		if text != actions.NoLoss || !p.Replaces { // beside "all data is replaced", that would read as a contradiction
			all = lists.AppendNew(all, text)
		}
	}
	return all
}

func linesOf(kind Kind, texts, except []string) (lines []Line) {
	for _, text := range texts {
		if text != "" && !slices.Contains(except, text) {
			lines = append(lines, Line{Kind: kind, Text: text})
		}
	}
	return lines
}

// ByReason says each reason for an exclusion once.
func ByReason(all []actions.Exclusion) (texts []string) {
	var groups lists.Groups[string, string]
	for _, x := range all {
		groups.Add(x.Reason, x.What)
	}
	for _, reason := range groups.Keys {
		who := groups.Of[reason][0]
		if count := len(groups.Of[reason]); count > 1 {
			who = humanize.Count(count, "thread")
		}
		texts = append(texts, who+": "+reason)
	}
	return texts
}
