package rule

import "github.com/galeratop/galeratop/model"

// Rule detects one kind of problem. Rules are table entries whose Find depends only on the View.
type Rule struct {
	ID    string
	Level model.Level // default for its findings
	Kind  model.Kind  // likewise
	// Confirm is how many consecutive snapshots must show a finding before it is reported, and Clear how many must lack
	// it before it is withdrawn; 0 counts as 1.
	Confirm, Clear int
	Recover        bool // copied to its findings
	// Covers lists less specific rules that are suppressed while this one has a finding.
	Covers []string
	// Source is where the rule comes from: documentation, source code, an incident.
	Source string
	Find   func(*View) []model.Finding
}
