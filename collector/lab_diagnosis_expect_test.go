package collector

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
)

// incident describes an expected finding.
type incident struct {
	rule    string
	about   string // names of the finding's About, or else of its Nodes: "db3 db4"
	title   string // prefix of the title, where the facts above do not identify the case
	names   string // substring of the title
	level   model.Level
	verdict string           // how the verdict line begins, where it is not the title
	proof   []model.Evidence // required evidence; values match as substrings
	within  uint64           // refreshes, including the rule's confirmation
	// watched explains why only a console that saw the incident begin can detect it. If it is "", a new console must
	// detect it too.
	watched string
}

// rows builds evidence from triples of node, variable and value.
func rows(triples ...string) []model.Evidence {
	var out []model.Evidence
	for t := range slices.Chunk(triples, 3) {
		out = append(out, model.Evidence{Node: t[0], Variable: t[1], Value: t[2]})
	}
	return out
}

// expect waits for the finding and checks its level, evidence and advice, and the verdict line.
func (w *watcher) expect(i incident) *model.Finding {
	w.t.Helper()
	var f *model.Finding
	from := w.newest().Tick
	w.within(i.within, i.String(), func(s *model.Snapshot) bool {
		at := slices.IndexFunc(s.Findings, func(f model.Finding) bool {
			return i.matches(s, &f)
		})
		if at >= 0 {
			f = &s.Findings[at]
		}
		return at >= 0
	})
	w.t.Logf("after %d of at most %d refreshes: %s", w.last.Tick-from, i.within, w.last.Headline.Text)
	if f.Level != i.level || !strings.HasPrefix(afterState(w.last), i.opening(f.Title)) || w.last.Headline.Level < i.level {
		w.t.Errorf("%s is of level %v, verdict %+v", f.Rule, f.Level, w.last.Headline)
	}
	if f.Why == "" || len(f.Do) == 0 || len(f.Nodes) == 0 {
		w.t.Errorf("%s is not explained: %+v", f.Rule, f)
	}
	for _, want := range i.proof {
		if !slices.ContainsFunc(f.Evidence, func(e model.Evidence) bool {
			return e.Node == want.Node && e.Variable == want.Variable && strings.Contains(e.Value, want.Value)
		}) {
			w.t.Errorf("%s is not proved by %+v but by %+v", f.Rule, want, f.Evidence)
		}
	}
	if i.watched == "" {
		w.expectFromNewConsoles(i)
	}
	return f
}

// expectFromNewConsoles starts two consoles, seeded only with the first and the last reachable node, and requires the
// same finding and verdict from both.
func (w *watcher) expectFromNewConsoles(i incident) {
	w.t.Helper()
	up := slices.DeleteFunc(slices.Clone(w.last.Nodes), func(n *model.Node) bool { return !n.Up() })
	if len(up) == 0 {
		return // no seed is available
	}
	// Run both at once, since the incident may end soon.
	var late []*watcher
	for _, n := range slices.Compact([]*model.Node{up[0], up[len(up)-1]}) {
		late = append(late, watch(w.t, Options{Seeds: []string{n.Address}, Driver: w.options.Driver, Log: w.options.Log}))
	}
	told := make([]*model.Finding, len(late))
	for slices.Contains(told, nil) {
		for k, l := range late {
			if told[k] != nil {
				continue
			}
			if told[k] = w.findIncident(l.last, i); told[k] == nil && l.last.Tick > i.within+4+patience() {
				w.t.Fatalf("a console that started from %s does not say within %d refreshes: %s\n%s%s",
					l.options.Seeds[0], l.last.Tick, i.String(), describeNodes(l.last), findings(l.last))
			} else if told[k] == nil {
				l.next()
			}
		}
	}
	for k, l := range late {
		w.t.Logf("a console that started now from %s, after %d refreshes: %s", l.options.Seeds[0], l.last.Tick, l.last.Headline.Text)
		scoreDelay(w.t, l.last.Tick, i.within+4)
		if told[k].Level != i.level {
			w.t.Errorf("%s is of level %v for a console that started now from %s", told[k].Rule, told[k].Level, l.options.Seeds[0])
		}
		l.stop()
	}
}

// findIncident returns another console's finding for the incident, or nil until both finding and verdict match.
func (w *watcher) findIncident(s *model.Snapshot, i incident) *model.Finding {
	named := w.nameReplacer(s)
	at := slices.IndexFunc(s.Findings, func(f model.Finding) bool {
		f.Title = named.Replace(f.Title)
		return i.matches(s, &f)
	})
	if at < 0 || !strings.HasPrefix(named.Replace(afterState(s)), i.opening(named.Replace(s.Findings[at].Title))) {
		return nil
	}
	return &s.Findings[at]
}

// nameReplacer maps addresses to names for the nodes that a new console could not reach, and so cannot name.
func (w *watcher) nameReplacer(late *model.Snapshot) *strings.Replacer {
	var pairs []string
	for _, n := range late.Nodes {
		at := slices.IndexFunc(w.last.Nodes, func(known *model.Node) bool { return known.Address == n.Address })
		if n.Sample == nil && at >= 0 {
			pairs = append(pairs, n.Name, w.last.Nodes[at].Name)
		}
	}
	return strings.NewReplacer(pairs...)
}

func (i *incident) String() string {
	return i.rule + " " + i.about + ": " + i.title + " ... " + i.names
}

func (i *incident) matches(s *model.Snapshot, f *model.Finding) bool {
	var about []string
	for _, n := range s.Nodes {
		if n.ID == f.About || f.About == "" && slices.Contains(f.Nodes, n.ID) {
			about = append(about, n.Name)
		}
	}
	return f.Rule == i.rule && (i.about == "" || i.about == strings.Join(about, " ")) &&
		strings.HasPrefix(f.Title, i.title) && strings.Contains(f.Title, i.names)
}

// opening returns the required prefix of the verdict line, given the matching finding's title.
func (i *incident) opening(title string) string {
	if i.about != "" {
		return title
	}
	return cmp.Or(i.verdict, i.title)
}

// afterState returns the verdict without the state of the nodes, which comes before mere advice.
func afterState(s *model.Snapshot) string {
	if lead := diagnosis.LeadOf(s.Findings); lead.AfterState && strings.HasSuffix(s.Headline.Text, lead.Text()) {
		return lead.Text()
	}
	return s.Headline.Text
}

// sameHistory requires that two Primary nodes differ only in their member lists.
func (w *watcher) sameHistory(a, b string) {
	w.t.Helper()
	x, y := named(w.last, a).Status(), named(w.last, b).Status()
	if !x.InPrimary() || !y.InPrimary() || x.ClusterStateUUID == "" ||
		x.ClusterStateUUID != y.ClusterStateUUID || x.ConfID != y.ConfID || x.LastCommitted != y.LastCommitted {
		w.t.Errorf("%s: %s, view %v, seqno %v; %s: %s, view %v, seqno %v", a, x.ClusterStateUUID, x.ConfID, x.LastCommitted,
			b, y.ClusterStateUUID, y.ConfID, y.LastCommitted)
	}
	if x.IncomingAddrs == y.IncomingAddrs {
		w.t.Errorf("%s and %s see the same members: %s", a, b, x.IncomingAddrs)
	}
}

func TestRowsAreTriples(t *testing.T) {
	if got := rows("db1", "wsrep_ready", "ON", "", "kind", "SST"); len(got) != 2 || got[1].Variable != "kind" {
		t.Errorf("%+v", got)
	}
}
