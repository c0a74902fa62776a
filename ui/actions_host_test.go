package ui

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
)

// stoppedDB2 is a cluster whose db2 has stopped and left the group.
func stoppedDB2() *world {
	w := settledCluster()
	w.with(func(_ uint64, n *model.Node) {
		n.Sample.Status.ClusterSize, n.Sample.Status.ClusterWeight = model.N(2), model.N(2)
		n.Sample.Status.IncomingAddrs = "10.0.0.11:3306,10.0.0.13:3306"
		n.Sample.Status.CachedDownto = model.N(1)
	})
	return w.on("db2", 1, func(n *model.Node) {
		n.Link, n.Rates = model.LinkDown, model.Rates{}
		n.Failure = &model.Failure{Kind: model.FailRefused, Text: "dial tcp 10.0.0.12:3306: connection refused", Since: noon}
	})
}

// hostReading returns a node's host reading at the second tick.
func hostReading(w *world, id string, runs bool) *inventory.Reading {
	w.tick = 1
	s := w.Next()
	n := s.Node(id)
	r := &inventory.Reading{
		Node: id, At: s.At, Flavour: model.FlavourMariaDB, Service: &operations.Service{Flavour: model.FlavourMariaDB, Init: operations.Systemd, Unit: "mariadb"},
		State: &host.State{
			DataDir:  host.Part[host.DataDir]{Value: host.DataDir{Path: "/var/lib/mysql"}},
			Server:   host.Part[host.Server]{Value: host.Server{Running: runs, PID: "4711"}},
			Grastate: host.Part[*host.Grastate]{Value: grastateOf(n)},
			Options:  host.Part[host.Options]{Value: host.Options{Values: map[string]string{"wsrep_cluster_address": "gcomm://10.0.0.11,10.0.0.12,10.0.0.13"}}},
			Disk:     host.Part[host.Disk]{Value: host.Disk{Size: 100 << 30, Free: 60 << 30}},
			Data:     host.Part[host.Data]{Value: host.Data{Dir: "/var/lib/mysql", Owner: "mysql:mysql 755", Size: 20 << 30, ParentDisk: host.Disk{Size: 100 << 30, Free: 60 << 30}}},
		},
	}
	if !runs {
		r.State.Server.Value.PID = ""
		r.State.Grastate.Value.Seqno = n.Status().LastCommitted.V
	}
	return r
}

// withHosts runs a test on a console with host access and db2 selected.
func withHosts(t *testing.T, w *world, opt console.Options, width, height int, test func(*screen, *fakeRunner)) {
	t.Helper()
	r := &fakeRunner{hosts: inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}}}
	r.order = func(node string, all bool) (actions.HostOrder, error) {
		o := actions.HostOrder{Node: node, Hosts: &r.hosts, Readings: []*inventory.Reading{hostReading(stoppedDB2(), node, node != "db2")}}
		for _, other := range []string{"db1", "db2", "db3"} {
			if all && other != node {
				o.Readings = append(o.Readings, hostReading(stoppedDB2(), other, other != "db2"))
			}
		}
		return o, nil
	}
	opt.FakeRunner = r
	withActions(t, w, opt, width, height, func(s *screen, _ *fakeRunner) { test(s, r) })
}

func TestScreensOfOperationsOnHostsLookAsTheyDid(t *testing.T) {
	for name, c := range map[string]struct {
		opt  console.Options
		keys []string
	}{
		"menu":    {console.Options{}, []string{"a", "End", "Up", "Up"}},
		"typed":   {console.Options{}, []string{"a", "start"}},
		"start":   {console.Options{}, []string{"a", "starts the service", "Enter"}},
		"sst":     {console.Options{}, []string{"a", "copies the data, moves", "Enter"}},
		"refused": {console.Options{}, []string{"a", "leftovers", "Enter"}},
		"reading": {console.Options{ReadOnly: true}, []string{"a", "starts the service"}},
	} {
		for _, size := range actionSizes {
			t.Run(fmt.Sprintf("%s %dx%d", name, size[0], size[1]), func(t *testing.T) {
				withHosts(t, stoppedDB2(), c.opt, size[0], size[1], func(s *screen, _ *fakeRunner) {
					s.Press(c.keys...).Golden(fmt.Sprintf("host-%s-%dx%d", name, size[0], size[1]), size[0] == 80)
				})
			})
		}
	}
}

func TestAStoppedNodeIsStartedFromItsMenuAfterItsHostWasRead(t *testing.T) {
	withHosts(t, stoppedDB2(), console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("a").Has("Actions on db2").Press("starts the service").Has("Shows the plan; confirm by typing db2").Press("Enter")
		s.Has("Start the server of db2", "1 command", "Type db2 and Enter").Press("Tab").Has("systemctl start mariadb")
		s.Press("db2", "Enter").Has("── Running  ")
		if got := r.ran(); len(got) != 1 || got[0] != "db2: ssh 10.0.0.12 systemctl start mariadb" && got[0] != "db2: systemctl start mariadb" {
			t.Errorf("ran %q", got)
		}
		for _, text := range []string{"starting", "InnoDB recovers", "its server runs, and does not answer yet"} {
			r.jobs[0].news <- actions.Progress{Step: 0, Stage: actions.Running, Text: text}
			s.settle()
		}
		s.Has("Output", "InnoDB recovers", "does not answer yet")
	})
}

func TestAPlanOnAHostIsShownOnceTheHostWasRead(t *testing.T) {
	withHosts(t, stoppedDB2(), console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		answer, tell := r.order, make(chan struct{})
		r.order = func(node string, all bool) (actions.HostOrder, error) {
			<-tell
			return answer(node, all)
		}
		s.Press(":", "start db2", "Enter").Has("── Reading", "reading the host of db2; this changes nothing").Press("y", "Enter", "db2").Has("── Reading")
		if r.asked != 1 {
			t.Fatalf("asked %d times", r.asked)
		}
		tell <- struct{}{}
		s.settle().Has("── Confirm", "1 command", "Type db2 and Enter")
		if len(r.ran()) > 0 || r.asked != 1 {
			t.Errorf("ran %v, asked %d times", r.ran(), r.asked)
		}
	})
}

func TestHostsThatCannotBeReadSayWhy(t *testing.T) {
	withHosts(t, stoppedDB2(), console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		r.order = func(node string, _ bool) (actions.HostOrder, error) {
			o := actions.HostOrder{Node: node, Hosts: &r.hosts, Readings: []*inventory.Reading{hostReading(stoppedDB2(), node, false)}}
			o.Readings[0].Err = errors.New("ssh to db2: permission denied (publickey)")
			return o, nil
		}
		s.Press("a", "starts the service").Has("Refused now", "ssh to db2: permission")
	})
	withHosts(t, stoppedDB2(), console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		r.hosts = inventory.Hosts{}
		s.Press("a", "starts the service").Has("no host access", "host_command in config.toml").Press("Enter")
		s.Has("── Refused", "host_command")
		if r.asked > 0 {
			t.Error("a host was read without a way to it")
		}
	})
}

func TestHostsAreReadAgainWhileAMenuIsOpenAndNotTwiceAtOnce(t *testing.T) {
	withHosts(t, stoppedDB2(), console.Options{}, 120, 40, func(s *screen, r *fakeRunner) {
		s.Press("a").Tick(1)
		time.Sleep(dialogs.MenuPollInterval)
		s.Tick(1).Tick(1)
		if r.asked != 2 {
			t.Errorf("asked %d times", r.asked)
		}
	})
}

func TestOperationsOnHostsAreInThePalette(t *testing.T) {
	withHosts(t, stoppedDB2(), console.Options{}, 120, 40, func(s *screen, _ *fakeRunner) {
		s.Press(":", "start db2").Has("start db2: starts the service on its host", "restart db2:").Press("Esc")
		s.Press(":", "sst db2").Has("force-sst db2:", "force-sst-copy db2:").Press("Esc")
	})
	var ids []string
	for _, a := range service.Actions() {
		ids = append(ids, a.ID)
	}
	for _, n := range nodes.Actions(settledCluster().Next().Nodes[0]) {
		if slices.Contains(ids, n.ID) {
			t.Errorf("%s is two actions", n.ID)
		}
	}
}

func TestTheActionsOnAStoppedServerOpenOnItsStart(t *testing.T) {
	withHosts(t, stoppedDB2(), console.Options{}, 120, 40, func(s *screen, _ *fakeRunner) {
		s.Press("a").Tick(2).Has("Actions on db2").Has("── Start").Lacks("Refused now").Press("Home").Tick(2).Has("Refused now")
	})
}

func secondClusterVerdict(_ context.Context, _ *model.Snapshot, n *model.Node) *preflight.Verdict {
	return &preflight.Verdict{
		Kind: preflight.SecondCluster, Code: preflight.CodeHarm, Harm: true,
		Text:      "wsrep_cluster_address is an empty gcomm://, while others are alive (db1, db3)",
		Do:        []string{"Do not start or restart this node.", "Write the full list of members into wsrep_cluster_address of " + n.Name + "."},
		Unchecked: []string{"10.0.0.9:4567: no answer"},
		Evidence:  []model.Evidence{{Node: n.Name, Variable: "wsrep_cluster_address", Value: "gcomm://"}, {Node: n.Name, Variable: "server", Value: "runs"}},
	}
}

func TestTheConsoleTellsWhatAStartOfTheChosenNodeWouldDo(t *testing.T) {
	for _, size := range [][2]int{{160, 50}, {80, 24}} {
		watch(t, cluster(3), console.Options{Preflight: secondClusterVerdict, NoColor: true}, size[0], size[1], func(s *screen) {
			s.Tick(2).Press("2", "Right", "p").Has("BOOTSTRAP A SECOND CLUSTER", "do not start it", "10.0.0.9:4567: no answer")
			s.Golden(map[int]string{160: "preflight-160x50", 80: "preflight-80x24"}[size[0]], false)
			s.Press("Esc").Lacks("BOOTSTRAP A SECOND CLUSTER")
		})
	}
}

func TestPreflightSaysWhatItNeeds(t *testing.T) {
	watch(t, cluster(3), console.Options{Demo: "calm"}, 120, 30, func(s *screen) {
		s.Tick(2).Press("2", "p").Notice().Has("--ssh HOST")
	})
	watch(t, cluster(3), console.Options{Preflight: secondClusterVerdict}, 120, 30, func(s *screen) {
		s.Tick(2).Press("p").Notice().Has("no node selected")
	})
}

func TestPrivacyHidesWhatAServerQuotesInAPreflight(t *testing.T) {
	const fault = "unknown variable 'init_conect=SET @tenant=4111'"
	rejected := func(context.Context, *model.Snapshot, *model.Node) *preflight.Verdict {
		return &preflight.Verdict{Kind: preflight.Fails, Code: preflight.CodeDown, Text: fault, Evidence: []model.Evidence{{Value: fault}}}
	}
	watch(t, cluster(3), console.Options{Preflight: rejected, Privacy: true}, 120, 30, func(s *screen) {
		s.Tick(2).Press("2", "Right", "p").Has("unknown variable").Lacks("4111")
	})
}

func grastateOf(n *model.Node) *host.Grastate {
	return &host.Grastate{Position: history.Position{UUID: n.Status().ClusterStateUUID, Seqno: -1}}
}
