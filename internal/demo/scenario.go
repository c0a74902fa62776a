package demo

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

// Scenario is a script of incidents. Repeating scenarios heal by themselves; exercises stay broken until the user acts.
type Scenario struct {
	Name     string
	About    string
	Practise string        // the task of an exercise; "" for other scenarios
	Every    time.Duration // repeat interval; 0: runs once
	// RestartAfter is the delay before a service manager restarts a stopped server; 0: never. An earlier Launch takes
	// precedence.
	RestartAfter time.Duration
	Nodes        int               // minimum; raised to include the nodes that the steps name
	Arbitrator   bool              // requires a garbd
	Config       map[string]string // in every my.cnf
	SST          time.Duration     // duration of an SST; 0: default
	// Probe puts the nodes into pods whose startup probe waits that long.
	Probe time.Duration
	// ResetConfID counts wsrep_cluster_conf_id from 0, as in a group recently restored from gvwstate.dat.
	ResetConfID bool
	Steps       []Step
	brief       bool // see group.Setup
	group.Balancing
}

// Step is a timed action, and the line that narrates it if it succeeds.
type Step struct {
	At time.Duration
	Action
	Narration string
}

const second = time.Second

var scenarios = slices.Concat(
	loadScenarios, diskScenarios, groupScenarios, transferScenarios, lockScenarios, settingScenarios, replicationScenarios, recoveryScenarios,
	balancerScenarios,
)

// Scenarios lists all scenarios; the first is the calm one.
func Scenarios() []Scenario { return slices.Clone(scenarios) }

type player struct {
	scenario *Scenario
	next     int
	began    time.Duration
}

// minNodes returns how many nodes the scenario requires.
func (s *Scenario) minNodes() int {
	least := s.Nodes
	for _, step := range s.Steps {
		for _, name := range append([]string{step.Node}, step.Nodes...) {
			if number, ok := strings.CutPrefix(name, "db"); ok {
				n, _ := strconv.Atoi(number)
				least = max(least, n)
			}
		}
	}
	return least
}

// simulate builds the engine for the options.
func (o *Options) simulate(birth time.Time, address func(*group.Node) string) *group.Engine {
	made := group.Setup{
		Nodes: o.Nodes, Threads: o.Threads, Arbitrator: o.Arbitrator, Flavour: o.Flavour, Seed: o.Seed, Speed: o.Speed,
		SST: o.SST, Respawn: o.Respawn, Ledger: o.Ledger, NodeName: o.NodeName, Release: o.Release, Balancing: o.Balancing,
	}
	if s := findScenario(o.Scenario); s != nil {
		made.SST = cmp.Or(o.SST, s.SST)
		made.RestartAfter, made.ResetConfID, made.Config = s.RestartAfter, s.ResetConfID, s.Config
		made.Brief = s.brief
		made.Script = (&player{scenario: s}).play
	}
	return group.New(made, birth, address)
}

func findScenario(name string) *Scenario {
	for i := range scenarios {
		if scenarios[i].Name == name {
			return &scenarios[i]
		}
	}
	return nil
}

// play runs the steps that are due. It silently skips those that no longer apply, say because the user stopped the
// node.
func (p *player) play(e *group.Engine) {
	if e.Now < e.ScriptResumes {
		p.began += group.StepTime
		return
	}
	at := e.Now - p.began
	for p.next < len(p.scenario.Steps) && p.scenario.Steps[p.next].At <= at {
		step := p.scenario.Steps[p.next]
		p.next++
		if act(e, step.Action) == nil {
			e.Narrate(step.Narration)
		}
	}
	if p.scenario.Every > 0 && at >= p.scenario.Every {
		p.next, p.began = 0, e.Now
	}
}
