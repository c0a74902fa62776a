package incident

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
)

// state changes a snapshot of three Synced nodes.
type state func(s *model.Snapshot)

func calm(*model.Snapshot) {}

func finds(f model.Finding) state {
	return func(s *model.Snapshot) { s.Findings = append(s.Findings, f) }
}

var (
	warning = finds(model.Finding{Rule: "lagging", Level: model.LevelWarning})
	proved  = finds(model.Finding{Rule: "split-brain", Level: model.LevelCritical})
	guess   = finds(model.Finding{Rule: "evicted", Level: model.LevelCritical, Grade: model.GradePossible})
)

// away has nodes not answer. While they are listed, nothing commits.
func away(listed bool, ids ...string) state {
	return func(s *model.Snapshot) {
		for _, id := range ids {
			s.Node(id).Link, s.Node(id).Listed = model.LinkDown, listed
			s.Components[0].Nodes = slices.DeleteFunc(s.Components[0].Nodes, func(o string) bool { return o == id })
			s.Findings = append(s.Findings, model.Finding{
				Rule: "silent", About: id, Nodes: []string{id}, Level: model.LevelWarning, Kind: model.KindExposed,
			})
		}
	}
}

func cutOff(s *model.Snapshot) {
	away(false, "db3")(s)
	s.Node("db3").Link = model.LinkUp
	s.Node("db3").Sample.Status.Set("wsrep_cluster_status", "non-Primary")
	s.Findings = []model.Finding{{Rule: "partition", Nodes: []string{"db3"}, Level: model.LevelCritical}}
}

// justBack still has the finding of cutOff, although the node is a member again.
func justBack(s *model.Snapshot) {
	s.Findings = []model.Finding{{Rule: "partition", Nodes: []string{"db3"}, Level: model.LevelCritical}}
	s.Findings[0].Blame.Fading = true
}

type phase struct {
	seconds int
	state
}

// play returns each change with its second.
func play(phases ...phase) (changes []string) {
	var t Tracker
	past := rule.NewPast()
	second := 0
	for _, p := range phases {
		for range p.seconds {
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
			p.state(s)
			past.Add(s)
			if change := t.Next(s, Default); change != "" {
				changes = append(changes, fmt.Sprint(change, " ", second))
			}
			second++
		}
	}
	return changes
}

func TestWhatPages(t *testing.T) {
	start := phase{10, calm}
	for name, c := range map[string]struct {
		phases []phase
		want   []string
	}{
		"a blip each minute":   {slices.Repeat([]phase{{50, calm}, {10, warning}}, 20), nil},
		"cut off for a moment": {[]phase{start, {5, away(true, "db3")}, {10, cutOff}, {200, calm}}, nil},
		"back from a blip":     {[]phase{start, {10, cutOff}, {2, justBack}, {200, calm}}, nil},
		"cut off":              {[]phase{start, {5, away(true, "db3")}, {60, cutOff}}, []string{"began 39"}},
		"a short guess":        {[]phase{start, {10, guess}, {200, calm}}, nil},
		"a warning that lasts": {[]phase{start, {60, warning}, {200, calm}}, []string{"began 39", "ended 189"}},
		"a proof":              {[]phase{start, {1, proved}, {200, calm}}, []string{"began 10", "ended 130"}},
		"it gets worse":        {[]phase{start, {40, warning}, {5, proved}}, []string{"began 39", "worsened 50"}},
		"it flaps":             {slices.Repeat([]phase{{20, calm}, {20, warning}}, 10), []string{"began 79"}},
		"a crash":              {[]phase{start, {5, away(true, "db3")}, {60, away(false, "db3")}}, []string{"began 39"}},
		"a restart":            {[]phase{start, {1, away(true, "db3")}, {170, away(false, "db3")}, {60, calm}}, nil},
		"a stop for good":      {[]phase{start, {300, away(false, "db3")}}, []string{"began 219"}},
		"two of three stop":    {[]phase{start, {60, away(false, "db2", "db3")}}, []string{"began 39"}},
		"a crash after a restart": {
			[]phase{start, {60, away(false, "db3")}, {5, calm}, {5, away(true, "db3")}, {60, away(false, "db3")}},
			[]string{"began 109"},
		},
	} {
		if got := play(c.phases...); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
