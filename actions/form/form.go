package form

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
)

// Kind is what a line of the form is about.
type Kind uint8

// The kinds of lines, in the order in which they are shown.
const (
	NoLoss Kind = iota
	Lost        // what the procedure says of its step
	Risk
	Failed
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
	NoLoss: "LOST", Lost: "LOST", Risk: "RISK",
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
	Risks    []Line // what is lost or at risk; no renderer leaves one out
	Summary  []Line // the checks that block the plan, and what it does
	Commands []Line
	Details  []Line
}

// Of lays out a plan that stands alone.
func Of(p *actions.Plan) Form { return OfStep(p, &steps.Move{}) }

// OfStep lays out the plan of a procedure's step.
func OfStep(p *actions.Plan, step *steps.Move) Form {
	var f Form
	f.addChecks(p)
	if len(p.Steps) > 0 {
		f.addPredictions(p, step)
		f.Details = append(f.Details, Line{Kind: Undo, Text: cmp.Or(p.Undo, "This cannot be undone.")})
		add(&f.Details, Verify, p.Verify)
	}
	isImplied := func(words string) bool { return slices.Contains(step.Implied, words) }
	if typed := slices.DeleteFunc(slices.Clone(p.Declared), isImplied); len(typed) > 0 {
		add(&f.Summary, Effect, `You have declared "`+strings.Join(typed, `" and "`)+`".`)
	}
	f.addExclusions(p)
	add(&f.Commands, Route, p.Route)
	for i := range p.Steps {
		f.Commands = append(f.Commands, Line{Kind: Command, Text: p.Steps[i].Text, Step: &p.Steps[i]})
	}
	byKind := func(a, b Line) int { return cmp.Compare(a.Kind, b.Kind) }
	slices.SortStableFunc(f.Summary, byKind)
	slices.SortStableFunc(f.Details, byKind)
	return f
}

// addChecks puts those that block the plan into the summary, except the one that the refusal has named.
func (f *Form) addChecks(p *actions.Plan) {
	refusing := p.RefusingCheck()
	for i, c := range p.Checks {
		line := Line{Kind: kinds[c.Verdict], Text: c.Summary()}
		blocks := line.Kind == Failed || line.Kind == Unproven
		if blocks && i != refusing {
			f.Summary = append(f.Summary, line)
		} else {
			f.Details = append(f.Details, line)
		}
	}
}

// addPredictions counts among the risks the harm that the person has accepted on the way to this question.
func (f *Form) addPredictions(p *actions.Plan, step *steps.Move) {
	f.Risks = Losses(step)
	if step.LosesNothing() && p.Replaces { // "no data is lost" would seem to contradict "all data is replaced"
		f.Risks = nil
	}
	for _, x := range p.Predictions {
		switch {
		case x.Harm == actions.LosesData && len(step.Lost) > 0: // the procedure knows more
		case x.Harm != actions.Harmless:
			f.addRisk(x.Text)
		case x.Unknown:
			add(&f.Details, Unknown, x.Text)
		default:
			add(&f.Summary, Effect, x.Text)
		}
	}
	for _, c := range p.Checks {
		for _, w := range c.Waivers {
			if c.Verdict == actions.Waived && w.Deliberate {
				f.addRisk(w.Risk)
			}
		}
	}
}

// addRisk shows a risk once, although the step, its plan and several waivers may all name it.
func (f *Form) addRisk(text string) {
	if !slices.ContainsFunc(f.Risks, func(l Line) bool { return l.Text == text }) {
		add(&f.Risks, Risk, text)
	}
}

func (f *Form) addExclusions(p *actions.Plan) {
	isTheRefusal := len(p.Excluded) == 1 && p.Refused != "" && p.RefusalCode() == p.Excluded[0].Code
	if !isTheRefusal {
		for _, text := range ByReason(p.Excluded) {
			add(&f.Summary, LeftOut, text)
		}
	}
	for _, x := range p.Excluded {
		add(&f.Details, LeftOut, x.What+": "+x.Reason)
	}
}

// Losses returns what a procedure says that its step loses, or else the line that it loses nothing.
func Losses(step *steps.Move) (lines []Line) {
	if step.LosesNothing() {
		return []Line{{Kind: NoLoss, Text: steps.NoLoss}}
	}
	for _, text := range step.Lost {
		add(&lines, Lost, text)
	}
	return lines
}

func add(lines *[]Line, kind Kind, text string) {
	if text != "" {
		*lines = append(*lines, Line{Kind: kind, Text: text})
	}
}

// ByReason says each reason for an exclusion once. Nodes are named, and threads are counted.
func ByReason(all []actions.Exclusion) (texts []string) {
	var groups lists.Groups[string, actions.Exclusion]
	for _, x := range all {
		groups.Add(x.Reason, x)
	}
	for _, reason := range groups.Keys {
		texts = append(texts, who(groups.Of[reason])+": "+reason)
	}
	return texts
}

func who(group []actions.Exclusion) string {
	if len(group) > 1 && !group[0].IsNode {
		return humanize.Count(len(group), "thread")
	}
	names := make([]string, len(group))
	for i, x := range group {
		names[i] = x.What
	}
	return humanize.And(names)
}
