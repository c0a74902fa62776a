// Package pager decides when the findings of a watched cluster are worth a page and when that is over, and keeps
// each message until the on_finding program has delivered it.
package pager

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Policy has the times that config.toml can set.
type Policy struct {
	After   time.Duration // for how long a warning or a guess must last
	Quiet   time.Duration // for how long a problem must be gone before it is resolved
	Restart time.Duration // for how long a node may be away after an orderly stop
}

// Default pages for a crash within a minute, and leaves time for a reboot.
var Default = Policy{After: 30 * time.Second, Quiet: 2 * time.Minute, Restart: 3 * time.Minute}

// Settings are the parts of config.toml that a running watcher takes over when the file changes.
type Settings struct {
	Policy
	Limits    model.Limits
	OnFinding []string
}

// Change is what has happened to a problem. Its values are part of the input of on_finding.
type Change string

// The changes.
const (
	Began    Change = "began"
	Worsened Change = "worsened"
	Ended    Change = "ended"
)

// Problem is the subject of one page. Its JSON form is stored.
type Problem struct {
	// Key is the rule and the subject with which it began to fire. It stays when the finding changes.
	Key     string        `json:"key"`
	Finding model.Finding `json:"finding"` // with which it began or last changed its level
	First   time.Time     `json:"first"`   // of its trouble
	Last    time.Time     `json:"last"`
	// Latest is the finding that last stood for it, and Earlier are those that did before.
	Latest  model.Finding     `json:"latest"`
	Earlier []model.FindingID `json:"earlier,omitempty"`
	// Worsenings is how often it has become critical since it began to fire.
	Worsenings int `json:"worsenings,omitempty"`
	// Out are the IDs of the nodes whose absence it reports.
	Out []string `json:"out,omitempty"`
}

// Message tells of a change. Its JSON form is stored.
type Message struct {
	Change   Change    `json:"change"`
	Problem  Problem   `json:"problem"`
	At       time.Time `json:"time"`
	Cluster  string    `json:"cluster"`
	Headline string    `json:"headline"`
}
