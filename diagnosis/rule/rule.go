package rule

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// Rule detects one kind of problem. Rules are table entries whose Find depends only on the View.
type Rule struct {
	ID    string
	Level model.Level // default for its findings
	Kind  model.Kind  // likewise
	// Confirm is how many consecutive snapshots must show a finding before it is reported, and Clear how many must lack
	// it before it is withdrawn; 0 counts as 1.
	Confirm, Clear int
	// Gap is how many snapshots in a row may lack an unconfirmed finding that comes in bursts.
	Gap     int
	Recover bool // copied to its findings
	// Covers lists less specific rules that are suppressed while this one has a finding.
	Covers []string
	// Causes makes the rule a symptom: what clients experience, whatever the reason. A finding of one of these rules
	// takes the place of the symptom, and at least its level.
	Causes Causes
	// Source is where the rule comes from: documentation, source code, an incident.
	Source string
	Find   func(*View) []model.Finding
}

// Table joins lists of rules for export. Their Find returns plain text with its marks, unless the view asks for drafts.
func Table(lists ...[]Rule) []Rule {
	rules := slices.Concat(lists...)
	for i := range rules {
		draft := rules[i].Find
		rules[i].Find = func(v *View) []model.Finding {
			found := draft(v)
			if v.Drafts {
				return found
			}
			plain := slices.Clone(found) // rules share what they find
			for i := range plain {
				plain[i] = mark.Finding(plain[i])
			}
			return plain
		}
	}
	return rules
}

// Causes lists the rules that explain a symptom.
type Causes struct {
	Local []string // on the nodes that their finding names
	Group []string // on all nodes
}
