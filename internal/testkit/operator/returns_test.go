package operator

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
)

// These tests change the cluster while a person recovers it.

// returnLimit is how long after the start of a recovery the clients may still be without a node.
const returnLimit = 2 * time.Minute

func TestANodeReturnsAtAnyMoment(t *testing.T) {
	testkit.SkipIfShort(t)
	for _, text := range []string{
		"crash db2, crash db3",
		"crash db2, write db1, crash db3",
		"stop db2, write db1, crash db3",
		"cut db1, write db2, crash db2, crash db3, heal", // the node that returns is ahead
		"crash",
	} {
		// A negative moment is before the recovery. At the first one, the log of the node has long moved on.
		for _, ms := range []int{-300_000, -5000, 0, 700, 1500, 2500, 4000, 6000, 9000, 13_000} {
			at := time.Duration(ms) * time.Millisecond
			t.Run(fmt.Sprint(text, " at ", at), func(t *testing.T) {
				t.Parallel()
				afterHistory(t, parseHistory(text), func(s *staged) { s.recoverWithReturn("db2", at) })
			})
		}
	}
}

func (s *staged) recoverWithReturn(node string, at time.Duration) {
	before := s.withRows(&state{})
	timer := time.AfterFunc(max(at, 0), func() { s.run(node, "systemctl", "start", "--no-block", "mariadb") })
	defer timer.Stop()
	pause(max(-at, 0))
	p := s.newPerson("")
	p.leaves = func(*Console) bool {
		serves := func(n string) bool { return s.status(n)["wsrep_cluster_status"] == string(primary) }
		return time.Since(p.began) > returnLimit && !slices.ContainsFunc(threeNodes, serves)
	}
	stuck := p.recover(s.t.Context())
	s.t.Log("\n" + p.transcript())
	if why := s.Unhealthy(threeNodes); stuck != recovered || why != "" {
		s.t.Fatalf("want a healthy cluster, got %q and %q", stuck, why)
	}
	for i, name := range threeNodes {
		if !before.nodes[i].rows.within(s.rows("db1")) || !s.rows(name).equal(s.rows("db1")) {
			s.t.Errorf("want all rows of %s on all nodes", name)
		}
	}
}

func TestANodeThatOnlyWaitsIsNotStopped(t *testing.T) {
	afterHistory(t, parseHistory("crash db2, write db1, crash db3, start db2"), func(s *staged) {
		p := s.newPerson("")
		p.leaves = func(*Console) bool { return len(p.acted) > 0 }
		p.recover(s.t.Context())
		if got := s.status("db1")["wsrep_cluster_status"]; got != string(primary) {
			s.t.Errorf("want db1 Primary after the first step, got %q\n%s", got, p.transcript())
		}
	})
}

func TestAnISTGoesBeforeAnSST(t *testing.T) {
	for _, text := range []string{
		"stop db2, wipe db2, stop db3, write db1",
		"cut db2, bootstrap db2, stop db2, heal, stop db3, write db1", // db2 has diverged
	} {
		afterHistory(t, parseHistory(text), func(s *staged) {
			serves := func(node string) bool { return s.status(node)["wsrep_cluster_status"] == string(primary) }
			p := s.newPerson("db1")
			p.leaves = func(*Console) bool { return serves("db2") || serves("db3") }
			if p.recover(s.t.Context()); serves("db2") || !serves("db3") {
				s.t.Errorf("%s: want db3 back before db2\n%s", text, p.transcript())
			}
		})
	}
}

// flap is a link to a lost site that works for a while, again and again.
type flap struct {
	far      farSite
	up, down time.Duration
	phase    time.Duration // from its first loss to the start of the recovery
}

// farSite is what the servers of the lost site do.
type farSite string

const (
	farStopped farSite = "stopped"
	farWaiting farSite = "waiting"     // they have booted, and wait for their cluster
	farApart   farSite = "non-Primary" // they have lost each other too
)

func TestALostSiteIsRecoveredWhileItsLinkFlaps(t *testing.T) {
	testkit.SkipIfShort(t)
	flaps := []flap{ // at these rhythms, the link changes while each step is being confirmed
		{farApart, 9 * time.Second, 9 * time.Second, 16 * time.Second},
		{farWaiting, 24 * time.Second, 22 * time.Second, 27 * time.Second},
	}
	for _, far := range []farSite{farStopped, farWaiting, farApart} {
		for _, up := range []time.Duration{0, time.Second, 3 * time.Second, 8 * time.Second} {
			for _, down := range []time.Duration{4 * time.Second, 11 * time.Second, 25 * time.Second} {
				flaps = append(flaps, flap{far: far, up: up, down: down})
			}
		}
	}
	for _, f := range flaps {
		t.Run(fmt.Sprint(f.far, " up ", f.up, " down ", f.down), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, f.play)
		})
	}
}

const thinkingTime = 5 * time.Second

// play has a person recover two of five nodes. The person has blocked the group's port, as advised.
func (f flap) play(t *testing.T) {
	far := []string{"db3", "db4", "db5"}
	s := &staged{simulated: simulateWith(t, &Incident{Seed: 1}, demo.Options{Nodes: 5}), t: t}
	toFar := func(verb demo.Verb) {
		for _, node := range far {
			s.act(demo.Action{Do: verb, Node: node})
			if verb == demo.Regain {
				s.act(demo.Action{Do: demo.Partition, Nodes: []string{node}})
			}
		}
	}
	s.act(demo.Action{Do: demo.Load, Value: 0})
	pause(time.Second)
	toFar(demo.Lose)
	if f.far != farApart {
		toFar(demo.Crash)
	}
	if f.far == farWaiting {
		toFar(demo.Launch)
	}
	pause(regroupTime)
	ended := make(chan struct{})
	go func() {
		for next, wait := demo.Regain, f.down; f.up > 0; {
			select {
			case <-ended:
				return
			case <-time.After(wait):
			}
			toFar(next)
			if next == demo.Regain {
				next, wait = demo.Lose, f.up
			} else {
				next, wait = demo.Regain, f.down
			}
		}
	}()
	pause(f.phase)
	p := s.newPerson("")
	p.incident.Faults, p.thinks = []Fault{{Kind: string(Destroy), Nodes: far}}, thinkingTime
	isPrimary := func(node string) bool { return s.status(node)["wsrep_cluster_status"] == string(primary) }
	serves := func() bool { return isPrimary("db1") || isPrimary("db2") }
	p.leaves = func(*Console) bool { return serves() || time.Since(p.began) > 3*stuckAfter }
	p.recover(t.Context())
	t.Logf("%d answers\n%s", p.answers, p.transcript())
	if !serves() {
		t.Error("want a Primary node")
	}
	// With a link that flaps, the order of events within a simulated instant decides the number of answers.
	const mostAnswers = 4
	if f.up == 0 && p.answers > mostAnswers {
		t.Errorf("want at most %d answers, got %d", mostAnswers, p.answers)
	}
	testkit.AtMost(t, "answers for a simulated lost site whose servers are "+string(f.far), float64(p.answers),
		mostAnswers)
	close(ended)
	_ = s.Close()
	time.Sleep(time.Hour) // let abandoned steps finish
}
