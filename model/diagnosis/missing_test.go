package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// twoOfThree returns two members whose cluster address lists a third node that never answered; since is the age of
// their view.
func twoOfThree(since time.Duration, third func(*model.Node)) []*model.Node {
	one, two := modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2")
	for _, n := range []*model.Node{one, two} {
		n.Sample.Slow.View = &model.GroupView{Reading: model.Reading{At: modeltest.Noon}, Age: since, Known: since > 0}
	}
	gone := failing("db3", model.LinkDown, model.FailRefused, time.Second)
	gone.Named = true
	third(gone)
	return []*model.Node{one, two, gone}
}

func TestANodeThatNeverAnsweredIsRatedByItsMembershipEvidence(t *testing.T) {
	for name, c := range map[string]struct {
		since time.Duration
		third func(*model.Node)
		level model.Level
		rule  string
	}{
		"it just crashed":                    {5 * time.Second, func(*model.Node) {}, model.LevelWarning, "silent"},
		"it crashed minutes ago":             {5 * time.Minute, func(*model.Node) {}, model.LevelCritical, "silent"},
		"the servers do not tell since when": {0, func(n *model.Node) { n.Since = modeltest.Noon.Add(-time.Hour) }, model.LevelWarning, "silent"},
		"nobody has left for weeks":          {500 * time.Hour, func(*model.Node) {}, model.LevelWarning, "silent"},
		"but it was seen from here": {
			500 * time.Hour, func(n *model.Node) { n.Member = modeltest.Noon.Add(-501 * time.Hour) },
			model.LevelCritical, "silent",
		},
		"but the configuration expects it": {500 * time.Hour, func(n *model.Node) { n.Expected = true }, model.LevelCritical, "silent"},
		"its name is unknown": {
			5 * time.Minute, func(n *model.Node) { n.Failure.Kind = model.FailHost },
			model.LevelNotice, "unreadable",
		},
		"its name is unknown, and it was seen": {
			5 * time.Minute,
			func(n *model.Node) { n.Failure.Kind, n.Member = model.FailHost, modeltest.Noon }, model.LevelWarning, "unreadable",
		},
		"its name is unknown and was configured": {
			5 * time.Minute,
			func(n *model.Node) { n.Failure.Kind, n.Expected = model.FailHost, true }, model.LevelWarning, "unreadable",
		},
	} {
		s := diagnoseGroup(3, twoOfThree(c.since, c.third)...)
		found := false
		for _, f := range s.Findings {
			if f.Rule != c.rule || f.About != "db3:3306" {
				continue
			}
			found = true
			if f.Level != c.level {
				t.Errorf("%s: %v, %s", name, f.Level, f.Title)
			}
			if advised := strings.Contains(strings.Join(f.Do, " "), "galeratop forget db3"); advised == (strings.Contains(name, "configur") || name == "its name is unknown, and it was seen") {
				t.Errorf("%s: advised %q", name, f.Do)
			}
		}
		if !found {
			t.Errorf("%s: only %v", name, ids(s))
		}
	}
}

func TestAnUnresolvableAddressChangesNoVerdict(t *testing.T) {
	nodes := twoOfThree(time.Minute, func(n *model.Node) { n.Failure.Kind = model.FailHost })
	if s := diagnoseGroup(3, nodes...); s.Headline.Level > model.LevelNotice {
		t.Errorf("%+v", s.Headline)
	}
	stray := nodes[2]
	if s := diagnoseGroup(3, modeltest.NonPrimary("db1", "db1"), modeltest.NonPrimary("db2", "db2"), stray); !strings.HasPrefix(ids(s), "critical no-primary") {
		t.Errorf("%+v", s.Headline)
	}
}

func TestWhileMembersAreBeingLookedForNobodyIsToldToBootstrap(t *testing.T) {
	d := NewDiagnosis()
	for range 4 {
		s := &model.Snapshot{At: modeltest.Noon, Nodes: []*model.Node{modeltest.NonPrimary("db1", "db1")}, Looking: true}
		galera.Complete(s)
		if d.Next(s); len(s.Findings) > 0 {
			t.Fatalf("%v", ids(s))
		}
	}
}

func TestLostQuorumIsToldWhileHostsAreStillBeingRead(t *testing.T) {
	dead := modeltest.NonPrimary("db2", "db2")
	dead.Link, dead.Failure = model.LinkDown, &model.Failure{Kind: model.FailTimeout}
	for want, other := range map[string]*model.Node{
		"primary-unknown": dead, "no-primary": modeltest.NonPrimary("db2", "db2"),
	} {
		d := NewDiagnosis()
		var s *model.Snapshot
		for range 2 {
			nodes := []*model.Node{modeltest.NonPrimary("db1", "db1"), other}
			s = &model.Snapshot{At: modeltest.Noon, Nodes: nodes, Looking: true, MembersFound: true}
			galera.Complete(s)
			d.Next(s)
		}
		f := findingOf(s, want)
		if f == nil || s.Headline.Level != model.LevelCritical {
			t.Fatalf("got %s, want a critical %s", ids(s), want)
		}
		for _, step := range f.Steps {
			if step.Effect == model.EffectBootstrap {
				t.Errorf("%s advises a bootstrap, want none before the hosts are read", want)
			}
		}
	}
}

func TestAnOldAddressThatLeadsToAnotherClusterIsNoSplitBrain(t *testing.T) {
	ours, theirs := []string{"db1", "db2"}, []string{"x1", "x2"}
	var nodes []*model.Node
	for _, name := range ours {
		nodes = append(nodes, modeltest.With(modeltest.Synced(name, ours...), "wsrep_cluster_address", "gcomm://db1,db2,x1"))
	}
	for _, name := range theirs {
		n := modeltest.With(modeltest.Synced(name, theirs...), "wsrep_cluster_address", "gcomm://x1,x2")
		n.Sample.Status.ClusterStateUUID = "u2"
		nodes = append(nodes, n)
	}
	if s := diagnoseGroup(3, nodes...); s.Headline.Level != model.LevelWarning || !strings.HasPrefix(ids(s), "warning two-clusters") {
		t.Errorf("%+v", s.Headline)
	}
}

func TestASilentNameServerHereProvesNothingAboutANode(t *testing.T) {
	s := diagnoseGroup(3, twoOfThree(time.Minute, func(n *model.Node) { n.Failure.Kind = model.FailLookup })...)
	f := findingOf(s, "unreadable")
	if f == nil || f.Level != model.LevelWarning || findingOf(s, "silent") != nil {
		t.Fatalf("%v", ids(s))
	}
	checkTitle(t, "no name server", f, "db3 DNS")
}

func TestALoginThatWorksOnlyLocallyIsOneFinding(t *testing.T) {
	for address, local := range map[string]bool{"/run/mysqld/mysqld.sock": true, "127.0.0.1:3306": true, "db1:3306": false} {
		nodes := []*model.Node{modeltest.Synced("db1", "db1", "db2", "db3")}
		nodes[0].Address = address
		for _, name := range []string{"db2", "db3"} {
			n := failing(name, model.LinkDown, model.FailAccess, time.Second)
			n.Listed = true
			nodes = append(nodes, n)
		}
		s := diagnoseGroup(3, nodes...)
		f := findingOf(s, "local-account")
		if (f != nil) != local || (findingOf(s, "unreadable") != nil) == local || s.Headline.Level != model.LevelWarning {
			t.Errorf("%s: %v, %+v", address, ids(s), s.Headline)
		}
		if f != nil {
			checkTitle(t, "root on the socket", f, "db2 db3 db1 Synced 3")
		}
	}
}

func TestAMemberThatRunsBehindAClosedPortIsNotSaidToHaveCrashed(t *testing.T) {
	for ready, facts := range map[bool]string{true: "db3 runs firewall bind-address", false: "db3 crashed firewall"} {
		three := []string{"db1", "db2", "db3"}
		closed := failing("db3", model.LinkDown, model.FailRefused, time.Second)
		f := findingOf(diagnoseHosts(model.Snapshot{
			Nodes:   []*model.Node{modeltest.Synced("db1", three...), modeltest.Synced("db2", three...), closed},
			Outages: []model.Outage{{Node: closed.ID, State: model.OutageRunning, Ready: ready}},
		}), "silent")
		if f == nil || f.Grade != model.GradePossible {
			t.Fatalf("%+v", f)
		}
		checkTitle(t, "a closed port", f, facts)
	}
}

func TestAJoinerThatHasJustOpenedItsPortIsNotBehindAFirewall(t *testing.T) {
	three := []string{"db1", "db2", "db3"}
	joiner := failing("db3", model.LinkDown, model.FailRefused, time.Second)
	f := findingOf(diagnoseHosts(model.Snapshot{
		Nodes:   []*model.Node{modeltest.Synced("db1", three...), modeltest.Synced("db2", three...), joiner},
		Outages: []model.Outage{{Node: joiner.ID, State: model.OutageRunning, Ready: true, Opened: modeltest.Noon}},
	}), "silent")
	checkTitle(t, "a port that has just opened", f, "db3 starting SST")
}
