package model

import (
	"strings"
	"time"
)

// Finding is a current or potential problem, with its evidence.
type Finding struct {
	Rule     string     `json:"rule"`              // the ID of the rule that found it
	About    string     `json:"about,omitempty"`   // its subject, usually a node ID
	Cluster  string     `json:"cluster,omitempty"` // set if it concerns a linked cluster
	Level    Level      `json:"level"`
	Kind     Kind       `json:"kind"`
	Title    string     `json:"title"` // one line that a tired person understands, names included
	Evidence []Evidence `json:"evidence"`
	Why      string     `json:"why"`             // why it matters: what happens if nothing is done
	Do       []string   `json:"do"`              // recommended steps, in order
	Steps    []Step     `json:"steps,omitempty"` // those of them that can hurt
	Cause    Cause      `json:"cause,omitempty"` // the bottleneck, if it is about a slow node
	// Advice follows Do in the draft of a rule whose advice can hurt. The diagnosis judges it, and moves it to Do and
	// Steps: no published finding has any.
	Advice []DraftStep `json:"-"`
	// Grade is GradePossible if the evidence leaves the cause open. Rivals then has the causes that fit it, the likeliest
	// first. A rule sets only Rivals, and they quote no client or server.
	Grade  Grade   `json:"grade,omitempty"`
	Rivals []Rival `json:"rivals,omitempty"`
	// SQL is a statement that fixes it, for copying; only ddl --run runs it. Cost is its impact while it runs.
	SQL  string `json:"sql,omitempty"`
	Cost string `json:"cost,omitempty"`
	// Action names the action that fixes it, if any. It targets the node in About, or else the first of Nodes; Thread
	// is the thread to kill there. A rule offers an action only for a node in its evidence.
	Action string `json:"action,omitempty"`
	Thread uint64 `json:"thread,omitempty"`
	// Blame orders the findings of a level, and aims an action at a statement or an account. It is not recorded.
	Blame Blame `json:"-"`
	// Recover is true if the guided recovery can resolve it.
	Recover bool      `json:"recover,omitempty"`
	Nodes   []string  `json:"nodes,omitempty"` // IDs of the nodes concerned
	Since   time.Time `json:"since"`           // when it began where that is known, else when it was first seen
	Timed   bool      `json:"timed,omitempty"` // the title includes a duration
	// Acknowledged is when its acknowledgement expires; zero if there is none.
	Acknowledged   time.Time `json:"acknowledged_until,omitzero"`
	AcknowledgedBy string    `json:"acknowledged_by,omitempty"` // user@machine
	// Lowered is set if config.toml lowers or silences its rule. Level is then the lower one: LevelOK if it is silenced.
	Lowered *Lowering `json:"lowered,omitempty"`
	// Marks are the parts of Texts that come from clients and servers. Whoever changes a text must set it to nil.
	Marks []Mark `json:"marks,omitzero"`
}

// Acknowledger returns the name of the user who has acknowledged it, or "".
func (f *Finding) Acknowledger() string {
	name, _, _ := strings.Cut(f.AcknowledgedBy, "@")
	return name
}

// FindingID identifies a finding across snapshots.
type FindingID struct{ Rule, About, Cluster string }

// ID identifies the finding.
func (f *Finding) ID() FindingID { return FindingID{f.Rule, f.About, f.Cluster} }

// Evidence is a verifiable fact behind a finding.
type Evidence struct {
	Node     string `json:"node"`     // name; empty for a cluster-wide value
	Variable string `json:"variable"` // the server's variable name, or a label for a derived value
	Value    string `json:"value"`
}

// Headline is a one-line summary of the cluster's state.
type Headline struct {
	Level Level  `json:"level"`
	Text  string `json:"text"`
	// Suffix is what follows the first finding's title in Text, as in " (+2 more)"; "" if Text is not made that way.
	Suffix string `json:"suffix,omitempty"`
}

// Kind classifies a finding by its current impact on clients. It orders findings of the same level.
type Kind string

// The kinds, the most pressing first.
const (
	// KindFault affects clients now: they wait or are refused, or data is wrong or stale.
	KindFault Kind = "fault"
	// KindExposed affects nobody yet, but a safety margin is gone: the next failure will hurt, or go unnoticed.
	KindExposed Kind = "exposed"
	// KindForecast is a prediction, or advice that is not urgent.
	KindForecast Kind = "forecast"
	// KindStanding describes the setup, which is usually intentional. It is listed but does not take the headline.
	KindStanding Kind = "standing"
)
