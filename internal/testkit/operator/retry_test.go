package operator

import (
	"context"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

// sitting is a recovery that a test follows, up to the points where something has to be mended.
type sitting struct {
	*testing.T
	*Console
	person *person
}

func sit(ctx context.Context, t *testing.T, a Testbed) *sitting {
	t.Helper()
	c, err := a.Console(ctx)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.stop)
	return &sitting{t, c, &person{testbed: a, incident: &Incident{}, began: time.Now(), visited: map[stage]bool{}}}
}

// proceed follows the advice until the end, or until something has to be mended.
func (s *sitting) proceed(ctx context.Context) *steps.Move {
	s.Helper()
	for ctx.Err() == nil {
		s.Refresh(ctx)
		m := s.Next()
		s.person.track(s.Console, m)
		switch {
		case m.Kind == steps.Done, m.Situation == "held-up", m.Code == service.CodeStartFailed:
			return m
		case m.Kind == steps.Ask:
			s.person.answer(ctx, s.Console, m)
		case m.Kind == steps.Act:
			s.person.confirm(ctx, s.Console, m)
		case m.Code == "cannot-join" && m.Instead.Kind == steps.Act:
			s.person.confirm(ctx, s.Console, m.Instead)
		default:
			s.next(ctx)
		}
	}
	s.Fatalf("out of time:\n%s", s.person.transcript())
	return nil
}

// expectQuestion proceeds to the question whether a cause is mended.
func (s *sitting) expectQuestion(ctx context.Context, cause string) *steps.Move {
	s.Helper()
	m := s.proceed(ctx)
	if m.Code != service.CodeStartFailed {
		s.Fatalf("%s is not asked about:\n%s", cause, s.person.transcript())
	}
	o, err := s.Runner.Order(ctx, m.Node, false)
	if err != nil {
		s.Fatal(err)
	}
	o.ID = service.Start
	if a := service.Unmended(s.Runner.Latest(), o); a == nil || a.Why.Cause != cause {
		s.Fatalf("the node's menu has %+v, not %q:\n%s", a, cause, s.person.transcript())
	}
	return m
}

func (s *sitting) sayMended(m *steps.Move) {
	s.Helper()
	if err := s.Answer(m, actions.Fixed); err != nil {
		s.Fatal(err)
	}
}

func (s *sitting) expectHealed(ctx context.Context, a Testbed) {
	s.Helper()
	if m := s.proceed(ctx); m.Kind != steps.Done {
		s.Fatalf("it ends with %s:\n%s", describe(m), s.person.transcript())
	}
	if j := a.Judge(ctx, a.Nodes()); j.Broken != "" || j.Differ != "" || len(j.Missing) > 0 {
		s.Errorf("%+v\n%s", j, s.person.transcript())
	}
}

// onSimulator runs a test on a simulated cluster whose db3 is stopped.
func onSimulator(t *testing.T, test func(context.Context, *testing.T, *simulated)) {
	synctest.Test(t, func(t *testing.T) {
		a := simulate(t, &Incident{Seed: 1})
		t.Cleanup(func() { _ = a.Close() })
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
		defer cancel()
		sleep(ctx, 3*time.Second)
		a.Do(ctx, Stop, "db3")
		test(ctx, t, a)
	})
}

func (a *simulated) configure(node, option string) {
	_ = a.Cluster.Do(demo.Action{Do: demo.Configure, Node: node, Text: option})
}

const noLibrary = "/usr/lib/none.so"

// breakLibrary gives a node a library that exists but does not load, which only a start shows.
func (a *simulated) breakLibrary(node string) {
	a.configure(node, "wsrep_provider="+noLibrary)
	hosts := &a.site.Hosts.Transport
	hosts.Through = func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		if slices.Contains(argv, "test") && slices.Contains(argv, noLibrary) {
			return 0, nil
		}
		return a.RunOnHost(ctx, name, argv, stdout, stderr)
	}
}

func TestAStartThatWouldFailWaitsForItsCure(t *testing.T) {
	onSimulator(t, func(ctx context.Context, t *testing.T, a *simulated) {
		a.configure("db3", "wsrep_provider="+noLibrary)
		s := sit(ctx, t, a)
		if m := s.proceed(ctx); m.Code != "library-missing" {
			t.Fatalf("%s:\n%s", m.Code, s.person.transcript())
		}
		a.configure("db3", "wsrep_provider")
		sit(ctx, t, a).expectHealed(ctx, a)
	})
}

func TestEachFailedStartIsAskedAbout(t *testing.T) {
	for name, cold := range map[string]bool{"found in the log": true, "made by the recovery": false} {
		t.Run(name, func(t *testing.T) {
			onSimulator(t, func(ctx context.Context, t *testing.T, a *simulated) {
				a.breakLibrary("db3")
				if cold {
					a.Do(ctx, Start, "db3")
					sleep(ctx, time.Minute)
				}
				s := sit(ctx, t, a)
				first := s.expectQuestion(ctx, model.CauseLibrary)
				if cold && s.person.answers > 0 {
					t.Errorf("the cause does not come first:\n%s", s.person.transcript())
				}
				s.sayMended(first)
				second := s.expectQuestion(ctx, model.CauseLibrary)
				s.sayMended(first)
				if s.Next().ID() != second.ID() {
					t.Error("an answer about the attempt before counts")
				}
				a.configure("db3", "wsrep_provider")
				s.sayMended(second)
				s.expectHealed(ctx, a)
			})
		})
	}
}

func TestAStartThatFailsWithoutATraceIsAskedAbout(t *testing.T) {
	onSimulator(t, func(ctx context.Context, t *testing.T, a *simulated) {
		masked := make(chan struct{}, 1)
		masked <- struct{}{}
		a.site.Hosts.Transport.Through = func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
			if len(masked) > 0 && slices.Contains(argv, "start") {
				_, _ = io.WriteString(stderr, "Failed to start mariadb.service: Unit mariadb.service is masked.\n")
				return 1, nil
			}
			return a.RunOnHost(ctx, name, argv, stdout, stderr)
		}
		s := sit(ctx, t, a)
		m := s.expectQuestion(ctx, "")
		<-masked
		s.sayMended(m)
		s.expectHealed(ctx, a)
	})
}

func TestAFailedBootstrapIsAskedAbout(t *testing.T) {
	onSimulator(t, func(ctx context.Context, t *testing.T, a *simulated) {
		a.Do(ctx, Stop, "db2")
		a.Do(ctx, Stop, "db1")
		a.breakLibrary("db1")
		s := sit(ctx, t, a)
		m := s.expectQuestion(ctx, model.CauseLibrary)
		a.configure("db1", "wsrep_provider")
		s.sayMended(m)
		s.expectHealed(ctx, a)
	})
}

func TestFailuresThatTheRecoveryCuresDoNotHoldItUp(t *testing.T) {
	onSimulator(t, func(ctx context.Context, t *testing.T, a *simulated) {
		a.Do(ctx, Stop, "db2")
		a.Do(ctx, Stop, "db1")
		a.Do(ctx, NewCluster, "db3") // it was not the last to leave
		a.Do(ctx, Start, "db1")      // they find no Primary Component
		a.Do(ctx, Start, "db2")
		sleep(ctx, 2*time.Minute)
		sit(ctx, t, a).expectHealed(ctx, a)
	})
}

func TestAPlanIsNotRunAfterAnotherFailure(t *testing.T) {
	onSimulator(t, func(ctx context.Context, t *testing.T, a *simulated) {
		a.breakLibrary("db3")
		s := sit(ctx, t, a)
		o, err := s.Runner.Order(ctx, s.expectQuestion(ctx, model.CauseLibrary).Node, false)
		if err != nil {
			t.Fatal(err)
		}
		o.ID = service.Start
		p, err := actions.Declare(s.Runner.Latest(), s.Session, service.Plan(s.Runner.Latest(), s.Session, o), actions.Fixed)
		if err != nil || p.Refusal() != "" {
			t.Fatal(err, p)
		}
		a.Do(ctx, Start, "db3")
		sleep(ctx, 30*time.Second)
		run := s.Runner.Start(ctx, p)
		for range run.Progress() { // drain
		}
		if result := run.Result(); result.Stage != actions.Stopped || result.Code != actions.CodeChangedByOther {
			t.Errorf("%+v", result)
		}
	})
}
