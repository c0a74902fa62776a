package collector

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/model"
)

// answering returns a reachable node whose variables have been read.
func answering(address string, port int64, variables map[string]string) *node {
	s := &model.Sample{At: time.Now()}
	s.Server.Port, s.Server.ClusterName = model.N(port), "shop"
	s.Status.ClusterStatus, s.Status.ClusterStateUUID = model.Primary, "u1"
	n := &node{id: address, address: address, link: model.LinkUp, since: time.Now(), sample: s}
	n.slow.Variables = &model.Variables{Values: variables}
	return n
}

func TestClientPortIsInferredFromOtherMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, c := range map[string]struct {
			nodes []*node
			peer  model.Peer
			want  string
		}{
			"as the others":       {[]*node{answering("10.0.0.1:13306", 13306, nil)}, model.Peer{Host: "10.0.0.2", Port: 4567}, "10.0.0.2:13306"},
			"nobody answers":      {nil, model.Peer{Host: "10.0.0.2", Port: 4567}, "10.0.0.2:3306"},
			"the host's second":   {[]*node{answering("10.0.0.1:3306", 3306, nil), answering("10.0.0.1:3307", 3307, map[string]string{"wsrep_provider_options": "base_port = 5567;"})}, model.Peer{Host: "10.0.0.2", Port: 5567}, "10.0.0.2:3307"},
			"no port comes of it": {[]*node{answering("10.0.0.1:3306", 3306, nil)}, model.Peer{Host: "fd00::2", Port: 80}, "[fd00::2]:3306"},
		} {
			var views []*model.Node
			for _, n := range c.nodes {
				views = append(views, n.view(time.Now()))
			}
			if got := clientAddress(views, c.peer); got != c.want {
				t.Errorf("%s: %s", name, got)
			}
		}
	})
}

func TestAMembersGreetingTellsItsInstance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// As garbd 26.4 sends it to whoever connects.
		message := []byte("\x24\x00\x00\x02\xe8\xb4\x19\xce\x00\x01\x10\x00\x08\xc6\xb7\x61\xfa\x11\x11\xf1\x94\xd6\xdb\xb1\xcd\x9e\xb5\x1e")
		if got := instanceOf(message); got != "08c6b761-fa11-11f1-94d6-dbb1cd9eb51e" {
			t.Error(got)
		}
		message[9] = 7
		if got := instanceOf(message); got != "" {
			t.Error(got)
		}
	})
}

func TestSocketPathsFromServersAreIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := &assembler{}
		if n := a.addMember("/run/mysqld/mysqld.sock"); n != nil || len(a.nodes) > 0 {
			t.Errorf("%+v", n)
		}
	})
}

func TestWithTheOnlyAddressDownTheOthersAreRemembered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		driver, address := simulated(t, model.FlavourMariaDB)
		file := roster.File{Path: filepath.Join(t.TempDir(), "members.json")}
		first := watch(t, Options{Seeds: []string{address}, Driver: driver, Roster: file})
		first.within(3, "a cluster", synced(1))
		first.within(3, "all are found", func(s *model.Snapshot) bool { return !s.Looking })
		first.next()
		first.stop()
		known, err := file.Read()
		if err != nil || len(known) != 1 || known[0].Node(address) == nil {
			t.Fatalf("%+v, %v", known, err)
		}
		const down = "127.0.0.1:9"
		_, err = file.Update(func(c *roster.Clusters) bool {
			(*c)[0].Nodes = append((*c)[0].Nodes, roster.Node{Name: "db7", Address: down, Member: time.Now()})
			return true
		})
		must(t, err)
		late := watch(t, Options{Seeds: []string{down}, Driver: driver, Roster: file})
		late.within(4, "the node that answers, and the name of the one that does not", func(s *model.Snapshot) bool {
			return len(s.Nodes) == 2 && slices.ContainsFunc(s.Nodes, (*model.Node).Up) && named(s, "db7").Address == down
		})
	})
}

func TestAnUnwritableRosterIsReportedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		driver, address := simulated(t, model.FlavourMariaDB)
		w := watch(t, Options{Seeds: []string{address}, Driver: driver, Interval: 200 * time.Millisecond, Roster: roster.File{Path: "/dev/null/members.json"}})
		w.within(3, "a cluster", synced(1))
		for range 5 {
			w.next()
		}
		told := 0
		for _, e := range w.last.Events {
			if e.Kind == model.EventConsole && strings.Contains(e.Text, "cannot be saved") {
				told++
			}
		}
		if told != 1 {
			t.Errorf("told %d times", told)
		}
	})
}
