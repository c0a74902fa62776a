package ui

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func (f *fakeFeed) Accept(id string) { f.accepted = append(f.accepted, id) }

func TestAMemberThatOnlyTheGroupNamesIsAskedForAYesOnly(t *testing.T) {
	w := cluster(3)
	w.on("db3", 0, func(n *model.Node) {
		n.Link, n.Sample, n.Failure = model.LinkDown, nil, &model.Failure{Kind: model.FailStranger, Text: "10.0.0.13:3306: only the group names it", Since: noon}
	})
	watch(t, w, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Press("j", "j", "j", "Enter").Has("Connect to 10.0.0.13:3306?", "gets your account's password", "y connects")
		s.Press("n").Row(-1).Has("nothing was sent to 10.0.0.13:3306")
		if len(s.feed.accepted) > 0 {
			t.Errorf("accepted %q", s.feed.accepted)
		}
		s.Press("Enter", "y").Row(-1).Has("connecting to 10.0.0.13:3306")
		if len(s.feed.accepted) != 1 {
			t.Errorf("accepted %q", s.feed.accepted)
		}
	})
	// Accepting affects all consoles, so read-only mode refuses it.
	watch(t, w, console.Options{ReadOnly: true}, 80, 24, func(s *screen) {
		s.Tick(2).Press("j", "j", "j", "Enter").Row(-1).Has("read-only mode")
		if s.Press("y"); len(s.feed.accepted) > 0 {
			t.Errorf("accepted %q", s.feed.accepted)
		}
	})
}

func TestAReplicaThatOnlyItsSourceNamesIsAskedForToo(t *testing.T) {
	w := cluster(3)
	w.on("db3", 0, func(n *model.Node) {
		n.Link, n.Sample, n.Failure, n.FedBy = model.LinkDown, nil, &model.Failure{Kind: model.FailStranger, Text: "known only from its source", Since: noon}, "db1"
	})
	watch(t, w, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Has("db1 ──▶ db3  not accepted")
		s.Press("j", "j", "j", "Enter").Has("Unknown replica", "Connect to 10.0.0.13:3306?", "db1 lists it as its replica", "y connects")
	})
}
