package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// feeding makes a source that lists these replicas.
func feeding(n *model.Node, replicas ...*model.Node) []*model.Node {
	n.Sample.Slow.Registry = &model.Registry{}
	for i, r := range replicas {
		modeltest.AddThreads(n, model.Process{ID: uint64(100 + i), User: "repl", Host: r.Name + ":41000", Command: "Binlog Dump"})
		n.Sample.Slow.Registry.Rows = append(n.Sample.Slow.Registry.Rows, model.Registered{ServerID: model.N(int64(10 + i)), Host: r.Name, Port: model.N(3306)})
	}
	return append([]*model.Node{n}, replicas...)
}

// registeredReplica returns a replica known only from its source.
func registeredReplica(name string, why model.FailureKind) *model.Node {
	n := modeltest.Silent(name)
	n.FedBy, n.Failure = "db1:3306", &model.Failure{Kind: why, Text: name + ":3306: no answer in time"}
	return n
}

func TestReplicasKnownOnlyFromTheirSourceRaiseNoAlarm(t *testing.T) {
	many := make([]*model.Node, 20)
	for i := range many {
		many[i] = registeredReplica(fmt.Sprintf("r%02d", i), model.FailNotAccepted)
	}
	large := feeding(plain("db1"), many...)
	for i := range 30 {
		large[0].Sample.Slow.Registry.Rows = append(large[0].Sample.Slow.Registry.Rows, model.Registered{ServerID: model.N(int64(500 + i)), Host: fmt.Sprint("s", i), Port: model.N(3306)})
	}
	denied := dumping(plain("db1"))
	denied.Sample.Slow.Registry = &model.Registry{Reading: model.Reading{Error: "the account lacks REPLICATION SLAVE", Grant: "REPLICATION SLAVE"}}
	for name, c := range map[string]struct {
		nodes                       []*model.Node
		headline, rule, facts, step string
	}{
		"not accepted": {
			feeding(plain("db1"), registeredReplica("db2", model.FailNotAccepted), registeredReplica("db3", model.FailNotAccepted)),
			"db1 feeds 2 replicas that are not watched here", "replicas-unwatched", "2 db1 db2 db3", "galeratop accept db2:3306",
		},
		"one of two": {
			feeding(plain("db1"), plain("db2", from("db1")), registeredReplica("db3", model.FailNotAccepted)),
			"db1 feeds 1 replica, no lag; 1 more is not watched here", "replicas-unwatched", "1 db1 db3", "galeratop accept db3:3306",
		},
		"large":        {large, "db1 feeds 50 replicas that are not watched here", "replicas-unwatched", "50 db1 r00 r01 r02 47", "addresses of the others"},
		"no right":     {[]*model.Node{denied}, "db1 feeds 1 replica that is not watched here", "replicas-unwatched", "1 db1", "grant its account REPLICATION SLAVE on db1"},
		"out of reach": {feeding(plain("db1"), registeredReplica("db2", model.FailTimeout)), "db1 feeds 1 replica that is not watched here", "replica-unreached", "db2 db1", "Check the network"},
	} {
		s := diagnoseLinks(4, c.nodes...)
		i := slices.IndexFunc(s.Findings, func(f model.Finding) bool {
			return f.Rule == c.rule && strings.Contains(strings.Join(f.Do, " "), c.step)
		})
		if i < 0 || s.Findings[i].Level != model.LevelNotice || s.Headline.Level != model.LevelOK || s.Headline.Text != c.headline+" (+1 notice)" {
			t.Errorf("%s: %+v\n%+v", name, s.Headline, s.Findings)
			continue
		}
		checkTitle(t, name, &s.Findings[i], c.facts)
	}
}

func TestAReplicaThatOnlyAMemberNamesIsNoMember(t *testing.T) {
	s := &model.Snapshot{At: modeltest.Noon, Nodes: feeding(modeltest.Synced("db1", "db1"), registeredReplica("db2", model.FailNotAccepted))}
	galera.Complete(s)
	if h := headline(s); h.Text != "1 of 1 node Synced, Primary, with 1 asynchronous replica that was not checked" ||
		h.Level != model.LevelOK || len(s.Members().Nodes) != 1 {
		t.Errorf("%+v, %d members", h, len(s.Members().Nodes))
	}
}

func TestMembersOfGroupReplicationAreCalledThat(t *testing.T) {
	member := func(state string) *model.Node {
		n := plain("db1")
		n.Sample.Slow.Replication.Group = []model.GroupMember{
			{Host: "db1", Port: model.N(3306), State: "ONLINE", Role: "PRIMARY", Own: true}, {Host: "db2", Port: model.N(3306), State: state, Role: "SECONDARY"},
		}
		return n
	}
	for state, want := range map[string]model.Headline{
		"ONLINE":      {Level: model.LevelOK, Text: "MySQL Group Replication: 2 of 2 members ONLINE"},
		"UNREACHABLE": {Level: model.LevelWarning, Text: "MySQL Group Replication: 1 of 2 members ONLINE; db2 is UNREACHABLE"},
	} {
		if s := diagnoseLinks(3, member(state)); s.Headline.Level != want.Level || s.Headline.Text != want.Text {
			t.Errorf("%s: %+v", state, s.Headline)
		}
	}
}
