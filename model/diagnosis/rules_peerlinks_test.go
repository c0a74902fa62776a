package diagnosis

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/sockets"
)

func watchSockets(change func(nodes []*model.Node), cut ...[2]int) (s *model.Snapshot) {
	d := NewDiagnosis()
	for second := range 6 {
		s = &model.Snapshot{At: modeltest.HealthyStart.Add(time.Duration(second) * time.Second)}
		s.Nodes = modeltest.Healthy(second)
		modeltest.Connect(s.Nodes, 3, cut...)
		change(s.Nodes)
		galera.Complete(s)
		d.Next(s)
	}
	return s
}

func TestALinkThatIsDownIsTheOnlyFinding(t *testing.T) {
	s := watchSockets(func([]*model.Node) {}, [2]int{0, 2})
	if len(s.Findings) != 1 || s.Findings[0].Rule != "peer-link-down" {
		t.Fatalf("%+v", s.Findings)
	}
	if got := s.Findings[0].Nodes; !slices.Equal(got, []string{"db1:3306", "db3:3306"}) {
		t.Errorf("about %v", got)
	}
}

func TestBothMissingLinksOfARingAreNamed(t *testing.T) {
	d, names := NewDiagnosis(), []string{"db1", "db2", "db3", "db4"}
	var s *model.Snapshot
	for second := range 6 {
		s = &model.Snapshot{At: modeltest.HealthyStart.Add(time.Duration(second) * time.Second)}
		for _, name := range names {
			n := modeltest.Answering(name, model.Primary, model.StateSynced, slices.Clone(names)...)
			n.Listed, n.Sample.At = true, s.At
			s.Nodes = append(s.Nodes, n)
		}
		modeltest.Connect(s.Nodes, len(names), [2]int{0, 2}, [2]int{1, 3})
		galera.Complete(s)
		d.Next(s)
	}
	f := findingOf(s, "peer-link-down")
	if f == nil {
		t.Fatalf("%+v", s.Findings)
	}
	named := regexp.MustCompile(`db\d`).FindAllString(f.Title, -1)
	if !slices.Equal(named, []string{"db1", "db3", "db2", "db4"}) {
		t.Errorf("%q names %v", f.Title, named)
	}
}

func TestTheNodeThatTroubledLinksShareComesFirst(t *testing.T) {
	s := watchSockets(func(nodes []*model.Node) {
		for _, n := range nodes[:2] {
			toThird := &n.Host.Sockets.Sockets[1]
			toThird.Retries, toThird.Overtaken, toThird.MSS, toThird.Resent, toThird.ResentBytes = 3, 1, 1448, 4, 4*1448
		}
	})
	if f := findingOf(s, "peer-link-troubled"); f == nil || f.Nodes[0] != "db3:3306" || len(f.Evidence) != 2 {
		t.Errorf("%+v", s.Findings)
	}
}

func TestAHostWithoutPowerIsNoBadLink(t *testing.T) {
	s := watchSockets(func(nodes []*model.Node) {
		for _, n := range nodes[:2] {
			n.Host.Sockets.Sockets[1].Retries = 3
		}
		nodes[1].Host.Sockets.Sockets[1].State = sockets.Closing
		nodes[2].Link, nodes[2].Host = model.LinkStale, nil
	})
	if findingOf(s, "peer-link-troubled") != nil || findingOf(s, "peer-link-down") != nil {
		t.Errorf("%+v", s.Findings)
	}
}
