package diagnosis

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// unclustered returns a server without Galera with the given replication status.
func unclustered(name string, replication *model.Replication, variables ...string) *model.Node {
	n := &model.Node{ID: name, Name: name, Address: name + ":3306", Link: model.LinkUp, Sample: &model.Sample{Server: model.Server{Flavour: model.FlavourMariaDB, WsrepOn: model.Off, Provider: "none"}}}
	n.Sample.Status.ClusterStatus = model.Disconnected // as MariaDB says
	n.Sample.Slow.Replication = replication
	return modeltest.With(n, variables...)
}

func follows(host string, runs model.Flag) *model.Replication {
	return &model.Replication{Sources: []model.Source{{Host: host, Port: model.N(3306), Receives: runs, Applies: runs}}}
}

func replicationDenied() *model.Replication {
	return &model.Replication{Reading: model.Reading{Error: "the account lacks SLAVE MONITOR", Grant: "SLAVE MONITOR"}}
}

// besideACluster are servers without Galera beside three members.
func besideACluster() []situation {
	three := []string{"db1", "db2", "db3"}
	beside := func(n *model.Node) []*model.Node {
		return []*model.Node{modeltest.Synced("db1", three...), modeltest.Synced("db2", three...), modeltest.Synced("db3", three...), n}
	}
	members := "gcomm://db1,db2,db3"
	running := replicationDenied()
	running.Applies = model.On
	threads := unclustered("db4", replicationDenied())
	threads.Sample.Server = model.Server{Flavour: model.FlavourPlain}
	threads.Sample.Status = model.Status{}
	threads.Sample.Processes.Rows = []model.Process{{User: model.SystemUser, Command: "Connect", State: "Waiting for source to send event"}}
	missed := beside(unclustered("db3", &model.Replication{}))
	modeltest.With(missed[0], "wsrep_cluster_address", members)
	live := modeltest.Synced("db3", three...)
	live.Sample.Status.LocalState, live.Sample.Status.IncomingAddrs, live.Sample.Status.Ready = model.Num{}, "", model.On
	modeltest.With(live, "wsrep_on", "OFF")
	return []situation{
		{"a replica", beside(unclustered("db4", follows("db1", model.On))), "", ""},
		{"a replica that is stopped", beside(unclustered("db4", follows("db1", model.Off))), "", ""},
		{"a replica of another cluster", beside(unclustered("db4", follows("elsewhere", model.On))), "", ""},
		{"a replica that tells this account only that it applies", beside(unclustered("db4", running)), "", ""},
		{"a replica of MySQL, by its threads", beside(threads), "", ""},
		{"a replica with the option file of a member", beside(unclustered("db4", follows("db2", model.On), "wsrep_cluster_address", members)), "", ""},
		{
			"a replica of others with the option file of a member", beside(unclustered("db4", follows("elsewhere", model.On), "wsrep_cluster_address", members)),
			"warning no-member", "db4",
		},
		{"who will not tell", beside(unclustered("db4", replicationDenied())), "warning no-member", "db4"},
		{"a server of its own", beside(unclustered("db4", &model.Replication{})), "warning no-member", "db4"},
		{"a member that was started without Galera", beside(unclustered("db4", &model.Replication{}, "wsrep_cluster_address", members)), "critical unreplicated", "db4"},
		{"a member that lost its option file", []*model.Node{missed[0], missed[1], missed[3]}, "critical unreplicated", "db3"},
		{"a member switched off at runtime", []*model.Node{modeltest.Synced("db1", three...), modeltest.Synced("db2", three...), live}, "critical unreplicated", "db3 wsrep_on=OFF"},
	}
}

func TestAReplicaIsDistinguishedFromAMemberWithoutGalera(t *testing.T) {
	for _, c := range besideACluster() {
		s := diagnoseGroup(4, c.nodes...)
		c.check(t, s)
		if c.want == "" && (s.Headline.Level != model.LevelOK || !strings.Contains(s.Headline.Text, "3 of 3 nodes Synced, Primary, with 1 asynchronous replica")) {
			t.Errorf("%s: %+v", c.name, s.Headline)
		}
	}
}

func TestNothingThatWouldHurtAReplicaIsAdvisedWhereItMayBeOne(t *testing.T) {
	for _, c := range besideACluster() {
		for _, f := range diagnoseGroup(4, c.nodes...).Findings {
			if f.Rule != "no-member" {
				continue
			}
			if f.Action != "" || f.Recover {
				t.Errorf("%s offers %q", c.name, f.Action)
			}
			for _, step := range f.Do {
				if strings.Contains(step, "grastate") && !strings.HasPrefix(step, "If it is a replica, leave it as it is") {
					t.Errorf("%s advises %q", c.name, step)
				}
			}
		}
	}
}

func TestAReplicaIsNoMemberWhenTheClusterIsDown(t *testing.T) {
	s := diagnoseGroup(4, failing("db1", model.LinkDown, model.FailRefused, 0), failing("db2", model.LinkDown, model.FailRefused, 0), unclustered("db4", follows("db1", model.Off)))
	if ids(s) != "critical nobody-answers" {
		t.Errorf("%s: %s", ids(s), s.Headline.Text)
	}
}

func TestASilentReplicaIsNotMissedInTheGroup(t *testing.T) {
	gone := unclustered("db4", follows("db1", model.On))
	gone.Link, gone.Failure = model.LinkDown, &model.Failure{Kind: model.FailRefused}
	three := []string{"db1", "db2", "db3"}
	s := diagnoseGroup(4, modeltest.Synced("db1", three...), modeltest.Synced("db2", three...), modeltest.Synced("db3", three...), gone)
	if ids(s) != "" {
		t.Errorf("%s: %s", ids(s), s.Headline.Text)
	}
}
