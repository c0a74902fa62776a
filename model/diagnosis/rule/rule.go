package rule

import (
	"slices"
	"sync"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/step"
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
	Gap int
	// LooksBack is true if its findings tell of the past, so that the end of a notice is no event.
	LooksBack bool
	Recover   bool // copied to its findings
	// HealthOnly is true if its standing findings are usual in a healthy cluster. They are no event, and the verdict does
	// not count them.
	HealthOnly bool
	// Covers lists less specific rules that are suppressed while this one has a finding.
	Covers []string
	// Causes makes the rule a symptom: what clients experience, whatever the reason. A finding of one of these rules
	// takes the place of the symptom, and at least its level.
	Causes Causes
	// Source is where the rule comes from: documentation, source code, an incident.
	Source string
	// Reads has the IDs of the sources that it needs beside the samples. They are read more often while it has a finding.
	Reads []string
	Find  func(*View) []model.Finding

	Label   string // for the row of a node that has the finding
	Refuses bool   // that node refuses some or all clients
	Stalls  bool   // the clients' writes wait for the cluster
	Fixed   Stake  // if set, it can be neither lowered nor silenced
	Routes  Routes // what the balancers add to its findings
	// Remedy is what its advice comes to, where that is left to recover or to a cause in a log, and so is no step.
	Remedy model.Effect
}

// Stake is what a rule reports that nobody may miss.
type Stake string

// The stakes.
const (
	SplitBrain    Stake = "a split brain, in which every further write may be lost"
	DifferentData Stake = "that the nodes may hold different data"
	Outage        Stake = "that the whole cluster may be out of service"
)

// Routes is what the routes of the load balancers mean for a finding.
type Routes uint8

// What they can mean.
const (
	RoutesAreEvidence Routes = iota + 1
	RoutesHarmClients        // clients should not get to its nodes
	RoutesChooseSide
	RoutesSpreadWrites
	RoutesLogIn // the balancers' checks may be the clients in question
	RoutesMimic // two writers give clients the same error
)

var declared sync.Map

// ByID returns a rule of any Table, or one without traits.
func ByID(id string) *Rule {
	if r, known := declared.Load(id); known {
		return r.(*Rule) //nolint:forcetypeassert // only Table stores
	}
	return &Rule{ID: id}
}

// Table joins lists of rules for export. Their Find returns plain text with its marks, unless the view asks for drafts.
func Table(lists ...[]Rule) []Rule {
	rules := slices.Concat(lists...)
	for i := range rules {
		declared.Store(rules[i].ID, &rules[i])
		draft := rules[i].Find
		rules[i].Find = func(v *View) []model.Finding {
			found := draft(v)
			if v.Drafts {
				return found
			}
			plain := slices.Clone(found) // rules share what they find
			for i := range plain {
				plain[i] = mark.Finding(step.Render(plain[i], step.Allowed(&plain[i])))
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
