package pager

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// state changes a snapshot of three Synced nodes.
type state func(s *model.Snapshot)

func calm(*model.Snapshot) {}

func finds(f model.Finding) state {
	return func(s *model.Snapshot) { s.Findings = append(s.Findings, f) }
}

func fault(id string, level model.Level, nodes ...string) model.Finding {
	return model.Finding{Rule: id, Level: level, Kind: model.KindFault, Nodes: nodes}
}

func together(states ...state) state {
	return func(s *model.Snapshot) {
		for _, change := range states {
			change(s)
		}
	}
}

var (
	warning  = finds(fault("lagging", model.LevelWarning, "db2"))
	proved   = finds(fault("misrouted", model.LevelCritical))
	guess    = finds(model.Finding{Rule: "evicted", Level: model.LevelCritical, Grade: model.GradePossible})
	waiting  = finds(fault("clients-wait", model.LevelWarning, "db1"))
	locked   = finds(fault("idle-transaction", model.LevelWarning, "db1"))
	standing = finds(model.Finding{
		Rule: "no-writes", Level: model.LevelCritical, Kind: model.KindFault, Nodes: []string{"db1"}, Cause: model.CauseLock,
	})
	shortOfIDs = finds(model.Finding{
		Rule: "running-out", About: "app.orders", Level: model.LevelWarning, Kind: model.KindExposed, Nodes: []string{"db3"},
	})
)

// noQuorum hides every other finding, as the real one does.
func noQuorum(s *model.Snapshot) {
	s.Components[0].Primary = false
	for _, n := range s.Nodes {
		n.Sample.Status.Set("wsrep_cluster_status", "non-Primary")
	}
	s.Findings = []model.Finding{fault("no-primary", model.LevelCritical), fault("no-node-left", model.LevelCritical)}
	s.Findings[0].Recover = true
}

func splitBrain(s *model.Snapshot) {
	s.Findings = []model.Finding{fault("split-brain", model.LevelCritical)}
	s.Findings[0].Recover = true
}

// inWindow has config.toml accept the absence of the first node that is away.
func inWindow(s *model.Snapshot) {
	s.Findings[0].Level, s.Findings[0].Lowered = model.LevelOK, &model.Lowering{From: model.LevelWarning}
}

// away has nodes not answer. While they are listed, nothing commits.
func away(listed bool, ids ...string) state {
	return func(s *model.Snapshot) {
		for _, id := range ids {
			s.Node(id).Link, s.Node(id).Listed = model.LinkDown, listed
			s.Components[0].Nodes = slices.DeleteFunc(s.Components[0].Nodes, func(o string) bool { return o == id })
			s.Findings = append(s.Findings, model.Finding{
				Rule: "silent", About: id, Nodes: []string{id}, Level: model.LevelWarning, Kind: model.KindExposed,
				Recover: true,
			})
		}
		if !listed {
			s.Findings = append(s.Findings, model.Finding{
				Rule: "no-crash-survived", Nodes: s.Components[0].Nodes, Level: model.LevelWarning, Kind: model.KindExposed,
			})
		}
	}
}

func cutOff(s *model.Snapshot) {
	away(false, "db3")(s)
	s.Node("db3").Link = model.LinkUp
	s.Node("db3").Sample.Status.Set("wsrep_cluster_status", "non-Primary")
	s.Findings = []model.Finding{fault("partition", model.LevelCritical, "db3")}
	s.Findings[0].Recover = true
}

// justBack still has the finding of cutOff, although the node is a member again.
func justBack(s *model.Snapshot) {
	s.Findings = []model.Finding{fault("partition", model.LevelCritical, "db3")}
	s.Findings[0].Recover = true
	s.Findings[0].Blame.Fading = true
}

type phase struct {
	seconds int
	state
}

// snapshotAt returns one of three Synced nodes, as a state changes it.
func snapshotAt(second int, change state) *model.Snapshot {
	s := &model.Snapshot{At: time.Unix(int64(1e9+second), 0), Interval: time.Second}
	s.Components = []model.Component{{Primary: true, Nodes: []string{"db1", "db2", "db3"}}}
	for _, id := range s.Components[0].Nodes {
		n := &model.Node{ID: id, Link: model.LinkUp, Listed: true, Sample: &model.Sample{}}
		for _, pair := range [][2]string{
			{"wsrep_cluster_status", "Primary"}, {"wsrep_local_state", "4"}, {"wsrep_ready", "ON"},
		} {
			n.Sample.Status.Set(pair[0], pair[1])
		}
		s.Nodes = append(s.Nodes, n)
	}
	change(s)
	return s
}

// play returns each change with its problem and its second.
func play(phases ...phase) string {
	var t Tracker
	var changes []string
	past, second := rule.NewPast(), 0
	for _, p := range phases {
		for range p.seconds {
			s := snapshotAt(second, p.state)
			past.Add(s)
			for _, m := range t.Next(s, Default) {
				changes = append(changes, fmt.Sprint(m.Problem.Key, " ", m.Change, " ", second))
			}
			second++
		}
	}
	return strings.Join(changes, ", ")
}

func TestWhatPages(t *testing.T) {
	start, hangs, gone := phase{10, calm}, phase{5, away(true, "db3")}, away(false, "db3")
	for name, c := range map[string]struct {
		phases []phase
		want   string
	}{
		"one blip":             {[]phase{start, {25, warning}, {200, calm}}, ""},
		"a blip now and then":  {slices.Repeat([]phase{{200, calm}, {20, warning}}, 10), ""},
		"it keeps coming back": {slices.Repeat([]phase{{53, calm}, {7, warning}}, 10), "lagging began 173"},
		"cut off for a moment": {[]phase{start, hangs, {10, cutOff}, {200, calm}}, ""},
		"back from a blip":     {[]phase{start, {10, cutOff}, {2, justBack}, {200, calm}}, ""},
		"cut off":              {[]phase{start, hangs, {60, cutOff}}, "partition began 39"},
		"a short guess":        {[]phase{start, {10, guess}, {200, calm}}, ""},
		"a warning that lasts": {[]phase{start, {60, warning}, {200, calm}}, "lagging began 39, lagging ended 189"},
		"a proof":              {[]phase{start, {1, proved}, {200, calm}}, "misrouted began 10, misrouted ended 130"},
		"a crash":              {[]phase{start, hangs, {60, gone}}, "silent/db3 began 39"},
		"a restart":            {[]phase{start, {1, hangs.state}, {170, gone}, {60, calm}}, ""},
		"a stop for good":      {[]phase{start, {300, gone}}, "silent/db3 began 219"},
		"two of three stop": {
			[]phase{start, {60, away(false, "db2", "db3")}}, "silent/db2 began 39, silent/db3 began 39",
		},
		"a warning whose node dies": {
			[]phase{start, {60, shortOfIDs}, hangs, {300, gone}}, "running-out/app.orders began 39, silent/db3 began 99",
		},
		"a crash after a restart": {[]phase{start, {60, gone}, {5, calm}, hangs, {60, gone}}, "silent/db3 began 109"},
		"a member that takes no clients after a restart": {
			[]phase{start, {20, gone}, {300, hangs.state}}, "silent/db3 began 219",
		},
		"a lock during a restart": {[]phase{start, {60, together(gone, locked)}}, "idle-transaction began 39"},
		"a window":                {[]phase{start, hangs, {600, together(gone, inWindow)}, {60, calm}}, ""},
		"a window that ends":      {[]phase{start, {600, together(gone, inWindow)}, {60, gone}}, "silent/db3 began 639"},
		"a member that takes no clients in a window": {
			[]phase{start, {60, together(gone, inWindow)}, {300, together(hangs.state, inWindow)}}, "silent/db3 began 278",
		},
		"a node that rejects queries after a restart": {
			[]phase{start, {20, gone}, {60, finds(fault("rejects-queries", model.LevelWarning, "db3"))}},
			"rejects-queries began 59",
		},
		"a blip after a crash": {
			[]phase{start, hangs, {60, gone}, {130, calm}, hangs, {5, gone}}, "silent/db3 began 39, silent/db3 ended 194",
		},
		"a blip of the headline that a later outage gets": {
			[]phase{start, {3, finds(fault("no-writes", model.LevelCritical, "db1"))}, {40, calm}, {40, locked}, {9, standing}},
			"idle-transaction began 82, idle-transaction worsened 93",
		},
		"a split brain after a stall": {
			[]phase{start, {20, standing}, {5, splitBrain}}, "no-writes began 24, split-brain began 30",
		},
		"one short stall with a known cause": {[]phase{start, {14, standing}, {200, calm}}, ""},
		"a short stall in each minute": {
			slices.Repeat([]phase{{50, calm}, {10, standing}}, 5), "no-writes began 114",
		},
		"a split brain after a lost quorum": {
			[]phase{start, {5, noQuorum}, {5, splitBrain}}, "no-primary began 10, split-brain began 15",
		},
		"a crash during a window": {
			[]phase{start, {60, together(gone, inWindow)}, {60, together(gone, inWindow, away(true, "db2"))}},
			"silent/db2 began 99",
		},
		"one outage under three headlines": {
			[]phase{start, {20, waiting}, {20, locked}, {20, standing}, {200, calm}},
			"idle-transaction began 39, idle-transaction worsened 50, idle-transaction ended 189",
		},
		"a lock while a node is down": {
			[]phase{start, hangs, {60, gone}, {60, together(gone, locked)}, {200, gone}},
			"silent/db3 began 39, idle-transaction began 104, idle-transaction ended 254",
		},
		"a crash that hides a warning": {
			[]phase{start, {50, shortOfIDs}, hangs, {60, gone}}, "running-out/app.orders began 39, silent/db3 began 89",
		},
		"two outages beside a warning": {
			[]phase{start, {50, shortOfIDs}, {200, noQuorum}, {200, shortOfIDs}, {5, noQuorum}},
			"running-out/app.orders began 39, no-primary began 60, no-primary ended 379, no-primary began 460",
		},
		"two outages while a node is down": {
			[]phase{start, hangs, {60, gone}, {20, noQuorum}, {200, gone}, {5, noQuorum}},
			"silent/db3 began 39, no-primary began 75, no-primary ended 214, no-primary began 295",
		},
	} {
		if got := play(c.phases...); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
