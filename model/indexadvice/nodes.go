package indexadvice

import "slices"

// Peer is what another node has for the same statement.
type Peer struct {
	Node   string
	Plan   *Plan    // nil if it could not be read
	Tables []*Table // nil likewise
}

// Outcome is how a node's plan compares.
type Outcome string

// The outcomes.
const (
	Same            Outcome = "same"
	NotCompared     Outcome = "not-compared"
	ExtraIndex      Outcome = "extra-index"   // it uses an index that this node lacks
	MissingIndex    Outcome = "missing-index" // it lacks an index that this node uses
	OtherStatistics Outcome = "statistics"    // or settings, or another release: the indexes do not explain it
)

// Comparison is the outcome for some nodes.
type Comparison struct {
	Nodes   []string `json:"nodes"`
	Outcome Outcome  `json:"outcome"`
	Index   string   `json:"index,omitempty"`
}

func (a *Analysis) compareAll(peers []Peer) (all []Comparison) {
	for _, p := range peers {
		outcome, index := a.compare(p)
		i := slices.IndexFunc(all, func(c Comparison) bool { return c.Outcome == outcome && c.Index == index })
		if i < 0 {
			i, all = len(all), append(all, Comparison{Outcome: outcome, Index: index})
		}
		all[i].Nodes = append(all[i].Nodes, p.Node)
	}
	return all
}

func (a *Analysis) compare(p Peer) (outcome Outcome, index string) {
	if p.Plan == nil {
		return NotCompared, ""
	}
	same := func(x, y *step) bool { return x.alias == y.alias && x.access == y.access && x.key == y.key }
	switch {
	case slices.EqualFunc(a.plan.steps(), p.Plan.steps(), same):
		return Same, ""
	case p.Tables == nil || a.tables == nil:
		return NotCompared, ""
	}
	if name, ok := a.lackedIndex(p.Plan, p.Tables, a.tables); ok {
		return ExtraIndex, name
	}
	if name, ok := a.lackedIndex(a.plan, a.tables, p.Tables); ok {
		return MissingIndex, name
	}
	return OtherStatistics, ""
}

// lackedIndex returns an index that a plan uses on its own node, and that the other node cannot use.
func (a *Analysis) lackedIndex(p *Plan, own, others []*Table) (name string, ok bool) {
	for _, s := range p.steps() {
		t := tableOf(a.text, s.alias, a.schema, own)
		if t == nil {
			continue
		}
		if x, other := t.Definition.Index(s.key), tableNamed(others, t.Name); x != nil && other != nil {
			if equal := other.covering(*x); x.Name != "PRIMARY" && (equal == nil || equal.Hidden) {
				return x.Name, true
			}
		}
	}
	return "", false
}

// existing returns why a cure is not advised after all: the index is hidden here, or other nodes have it.
func (a *Analysis) existing(c *Cure, peers []Peer) (r Reason, exists bool) {
	r.Table = c.Change.Table.Table
	if x := tableNamed(a.tables, c.Change.Table).covering(c.Change.Index); x != nil {
		r.Code, r.Index = HiddenIndex, x.Name
		return r, true
	}
	for _, p := range peers {
		if t := tableNamed(p.Tables, c.Change.Table); t != nil && t.covering(c.Change.Index) != nil {
			r.Code, r.Index, r.Nodes = OtherNodes, t.covering(c.Change.Index).Name, append(r.Nodes, p.Node)
		}
	}
	return r, r.Nodes != nil
}
