package diagnosis

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

// phase is what one simulated server is doing.
type phase uint8

const (
	phaseSynced phase = iota
	phaseDonor
	phaseDown
	phaseStarting // answers, but has not reached the group yet
	phaseTransfer // a member, its SQL port closed while it receives an SST
	phaseJoining  // a member that says non-Primary
	phaseJoined
)

// healthy simulates a cluster in routine operation, with restarts and survivable crashes.
type healthy struct {
	rng       *rand.Rand
	garbd     bool
	phases    map[string]phase
	since     map[string]time.Time
	started   map[string]time.Time
	exposedAt map[string]time.Time
	members   []string // of the view, servers only
	conf      int64
	forget    int // rounds until the group notices a crash
	now       time.Time
	shown     map[string]*model.Node // what each node shows now
	before    map[string]*model.Node // and showed in the round before
}

func newHealthy(rng *rand.Rand) *healthy {
	h := &healthy{rng: rng, garbd: rng.IntN(3) == 0, phases: map[string]phase{}, since: map[string]time.Time{}, started: map[string]time.Time{}, exposedAt: map[string]time.Time{}, conf: 5, now: modeltest.Noon}
	for i := range 3 + rng.IntN(3) {
		name := fmt.Sprint("db", i+1)
		h.members = append(h.members, name)
		h.enter(name, phaseSynced)
	}
	h.shown = h.sampleNodes()
	return h
}

func (h *healthy) enter(name string, p phase) { h.phases[name], h.since[name] = p, h.now }

func (h *healthy) names() []string {
	var names []string
	for name := range h.phases {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// serving counts the nodes that carry the cluster.
func (h *healthy) serving() (n int) {
	for _, p := range h.phases {
		if p == phaseSynced || p == phaseDonor || p == phaseJoined {
			n++
		}
	}
	return n
}

func (h *healthy) view(members []string) {
	h.members = slices.Clone(members)
	slices.Sort(h.members)
	h.conf++
}

func (h *healthy) without(name string) []string {
	return slices.DeleteFunc(slices.Clone(h.members), func(m string) bool { return m == name })
}

// step lets a second pass, in which something may happen to a node.
func (h *healthy) step() {
	h.now = h.now.Add(time.Second)
	if h.forget > 0 {
		if h.forget--; h.forget == 0 {
			h.view(slices.DeleteFunc(slices.Clone(h.members), func(m string) bool { return h.phases[m] == phaseDown }))
		}
	}
	for _, name := range h.names() {
		if h.rng.IntN(6) == 0 {
			h.nextPhase(name)
		}
	}
	h.markExposed()
	h.before, h.shown = h.shown, h.sampleNodes()
}

func (h *healthy) nextPhase(name string) {
	switch h.phases[name] {
	case phaseSynced:
		h.disturb(name)
	case phaseDonor, phaseJoined:
		h.enter(name, phaseSynced)
	case phaseDown:
		if h.forget == 0 && h.rng.IntN(3) == 0 {
			h.enter(name, phaseStarting)
			h.started[name] = h.now
		}
	case phaseStarting:
		h.view(append(h.without(name), name))
		h.enter(name, []phase{phaseTransfer, phaseJoining}[h.rng.IntN(2)])
	case phaseTransfer:
		h.enter(name, phaseJoining)
	case phaseJoining:
		h.enter(name, phaseJoined)
	}
}

func (h *healthy) disturb(name string) {
	switch h.rng.IntN(4) {
	case 0:
		if h.serving() > 2 && h.forget == 0 { // a clean stop
			h.enter(name, phaseDown)
			h.view(h.without(name))
		}
	case 1: // a crash that the rest survives
		if h.forget == 0 && h.serving() > 2 && 2*(len(h.members)-1) > len(h.members) {
			h.enter(name, phaseDown)
			h.forget = 5
		}
	default:
		h.enter(name, phaseDonor)
	}
}

// sampleNodes returns the current sample of every node.
func (h *healthy) sampleNodes() map[string]*model.Node {
	out := make(map[string]*model.Node)
	for _, name := range h.names() {
		view := slices.Clone(h.members)
		if h.garbd {
			view = append(view, "")
		}
		var n *model.Node
		switch h.phases[name] {
		case phaseDown, phaseTransfer:
			n = failing(name, model.LinkDown, model.FailRefused, 0)
			n.Since = h.since[name]
		case phaseStarting:
			n = modeltest.Answering(name, model.NonPrimary, model.StateInitialized, name)
			if h.rng.IntN(2) == 0 {
				n = modeltest.Answering(name, model.Disconnected, model.StateInitialized)
				n.Sample.Server.WsrepOn, n.Sample.Server.Provider = model.On, "libgalera_smm.so"
			}
		case phaseJoining:
			n = joinerOf(name, view...)
		case phaseJoined:
			n = modeltest.Answering(name, model.Primary, model.StateJoined, view...)
		case phaseDonor:
			n = modeltest.Answering(name, model.Primary, model.StateDonor, view...)
		default:
			n = modeltest.Answering(name, model.Primary, model.StateSynced, view...)
		}
		if n.Sample != nil && !n.Status().ConfID.Undefined() {
			n.Sample.Status.ConfID = model.N(h.conf)
		}
		if h.forget > 0 && n.Sample != nil && h.forget < 3 {
			n.Sample.Status.EVSState = "GATHER"
		}
		if from := h.started[name]; n.Sample != nil && !from.IsZero() {
			n.Restart, n.Sample.Status.Uptime = from, model.N(int64(h.now.Sub(from).Seconds()))
		}
		out[name] = n
	}
	return out
}

// diagnose runs d on a snapshot in which some samples are one round old.
func (h *healthy) diagnose(d *Diagnosis) *model.Snapshot {
	s := &model.Snapshot{At: h.now}
	for _, name := range h.names() {
		n := h.shown[name]
		if h.before[name] != nil && h.rng.IntN(2) == 0 {
			n = h.before[name]
		}
		copied := *n
		s.Nodes = append(s.Nodes, &copied)
	}
	modeltest.MarkListed(s)
	galera.Complete(s)
	d.Next(s)
	return s
}

// markExposed records the nodes that are long gone while the rest cannot survive a crash, the only critical state in
// this simulation.
func (h *healthy) markExposed() {
	weight := len(h.members)
	if h.garbd {
		weight++
	}
	for name, p := range h.phases {
		if p == phaseDown && h.now.Sub(h.since[name]) >= rule.RestartGrace && weight <= 2 {
			h.exposedAt[name] = h.now
		}
	}
}

// isTrue checks a critical finding against the simulation, allowing one round of skew and two for clearing.
func (h *healthy) isTrue(f *model.Finding) bool {
	return f.Rule == "silent" && h.now.Sub(h.exposedAt[strings.TrimSuffix(f.About, ":3306")]) <= 3*time.Second
}

func TestRoutineOperationRaisesNoFalseAlarm(t *testing.T) {
	testkit.SkipIfShort(t)
	raised := map[string]int{}
	for round := range randomRounds {
		h := newHealthy(rand.New(rand.NewPCG(uint64(round), 77)))
		d := newDiagnosis(membership.Rules)
		for range 150 {
			h.step()
			s := h.diagnose(d)
			for i := range s.Findings {
				f := &s.Findings[i]
				raised[f.Level.String()+" "+f.Rule]++
				if f.Level == model.LevelCritical && !h.isTrue(f) {
					t.Fatalf("round %d, %s: %s\nphases %v, members %v", round, h.now.Sub(modeltest.Noon), f.Title, h.phases, h.members)
				}
			}
		}
	}
	t.Log(raised)
}

// The same cluster, until a member is cut off and bootstrapped: the alarm must
// come through the same skew, and within seconds.
func TestASplitIsFoundDuringRoutineOperation(t *testing.T) {
	testkit.SkipIfShort(t)
	for round := range randomRounds {
		h := newHealthy(rand.New(rand.NewPCG(uint64(round), 78)))
		h.garbd = false
		d := newDiagnosis(membership.Rules)
		for range 10 + h.rng.IntN(60) {
			h.step()
			h.diagnose(d)
		}
		found := 0
		for i := 1; i <= 12 && found == 0; i++ {
			h.step()
			h.shown["x"] = modeltest.Answering("x", model.Primary, model.StateSynced, "x")
			h.phases["x"] = phaseSynced
			s := h.diagnose(d)
			delete(h.phases, "x")
			if len(s.Findings) > 0 && s.Findings[0].Rule == "split-brain" {
				found = i
			}
		}
		if found == 0 || found > 6 {
			t.Fatalf("round %d: found after %d looks", round, found)
		}
	}
}
