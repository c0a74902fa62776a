package judge

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Objection is why a step of advice must not be taken.
type Objection struct {
	Effect model.Effect
	Node   string // name
	Why    string
}

var verbs = map[model.Effect]string{model.EffectPowerOff: "power off the host of"}

func (o *Objection) String() string {
	return "Do not " + cmp.Or(verbs[o.Effect], string(o.Effect)) + " " + o.Node + " now: " + o.Why + "."
}

// Removes reports whether an effect takes a member out of its group.
func Removes(e model.Effect) bool {
	return e == model.EffectStop || e == model.EffectRestart || e == model.EffectPowerOff
}

// Advice returns nil if a step may be advised. failing reports whether a node holds up the writers by itself.
func Advice(s *model.Snapshot, step *model.Step, failing func(id string) bool) *Objection {
	s = s.Members()
	for _, n := range s.Nodes {
		if !slices.Contains(step.Nodes, n.ID) || n.WithoutGalera() {
			continue
		}
		objection := &Objection{Effect: step.Effect, Node: n.Name}
		other := slices.IndexFunc(s.Nodes, func(o *model.Node) bool { return o != n && step.Cures && failing(o.ID) })
		switch {
		case step.Effect == model.EffectDesync && len(Of(s).Without(n.ID).To) == 0:
			objection.Why = "no other node could take its clients"
		case !Removes(step.Effect):
			continue
		case !quorumStays(s, n, step.Effect):
			objection.Why = "the others could lose quorum, and would then refuse reads too"
		case other >= 0:
			objection.Why = s.Nodes[other].Name + " holds up the writes too, so they would not resume"
		default:
			continue
		}
		return objection
	}
	return nil
}

// quorumStays counts the members that do not answer as lost too.
func quorumStays(s *model.Snapshot, n *model.Node, effect model.Effect) bool {
	primary, orderly := s.SolePrimary(), effect != model.EffectPowerOff
	if primary == nil || primary.Quorum == nil || primary.Quorum.Vote(n.ID) == nil {
		return orderly
	}
	var silent []string
	for _, o := range s.Nodes {
		if o != n && !o.Up() {
			silent = append(silent, o.ID)
		}
	}
	if !orderly {
		return primary.Quorum.AfterCrash(append(silent, n.ID)...)
	}
	alone := effect == model.EffectRestart && n.Status().ClusterSize.V == 1
	return alone || primary.Quorum.AfterLeave(n.ID, silent...)
}
