package operator

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

// fronted is a simulated cluster behind two balancers, on which each step of a procedure is taken by a new process.
type fronted struct {
	*simulated
	t   *testing.T
	ctx context.Context
	did []string // "drain db2"
}

func behindBalancers(t *testing.T, do func(*testing.T, *fronted)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		a := simulateWith(t, &Incident{Seed: 1}, demo.Options{Balancing: group.Balancing{Balancers: 2, OneWriter: true, Pooled: true}})
		defer func() { _ = a.Close() }()
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
		defer cancel()
		sleep(ctx, 5*time.Second)
		do(t, &fronted{simulated: a, t: t, ctx: ctx})
	})
}

// held returns the servers that are kept out of the pool for writes, at the balancers that answer: "lb1/db1".
func (f *fronted) held() string {
	var out []string
	for _, lb := range f.Balancers() {
		ctx, cancel := context.WithTimeout(f.ctx, time.Second)
		reading, _ := lb.Read(ctx)
		cancel()
		for _, b := range reading.Backends {
			if b.Pool == "writes" && b.State.Held() {
				out = append(out, lb.Settings().Name+"/"+b.Name)
			}
		}
	}
	return strings.Join(out, " ")
}

func (f *fronted) happens(do demo.Verb, node, text string) {
	f.t.Helper()
	actiontest.Must(f.t, f.Cluster.Do(demo.Action{Do: do, Node: node, Text: text}))
}

// step starts the program, answers its questions and runs one plan. It returns that move, or the last one.
func (f *fronted) step(guideOf func(*Console) steps.Guide, answer func(*steps.Question) string) *steps.Move {
	f.t.Helper()
	c, err := f.Console(f.ctx)
	actiontest.Must(f.t, err)
	defer c.stop()
	for g := guideOf(c); ; c.next(f.ctx) {
		g.Refresh(f.ctx)
		m := g.Next()
		if m.Instead != nil && m.Instead.Kind == steps.Ask {
			m = m.Instead
		}
		switch {
		case f.ctx.Err() != nil:
			f.t.Fatalf("stuck after %q: %s: %s", f.did, describe(m), m.Means)
		case m.Kind == steps.Done:
			return m
		case m.Kind == steps.Ask && (m.Question.Need == steps.NeedRead || m.Question.Need == steps.NeedPosition):
			g.Read(f.ctx, m.Question, nil)
		case m.Question != nil:
			actiontest.Must(f.t, g.Answer(m, answer(m.Question)))
		case m.Kind == steps.Act:
			if run, _ := g.Start(f.ctx, m); run != nil {
				if result := run.Result(); result.Stage != actions.Done {
					f.t.Fatalf("%s: %s", m.Title, result.Text)
				}
				f.did = append(f.did, m.Plan.Action+" "+c.name(m.Order.Node))
				return m
			}
		}
	}
}

func restart(c *Console) steps.Guide {
	a := &rolling.Assistant{Runner: c.Runner, Hosts: c.Hosts, Audit: c.Audit, Session: c.Session}
	a.Request(rolling.Order{Drain: 2 * time.Second, Settle: 2 * time.Second})
	return a
}

func agree(q *steps.Question) string {
	switch {
	case q.Words != "":
		return q.Words
	case q.Need == steps.NeedSide:
		return "db2"
	}
	return q.Answers[0]
}

// roll takes the steps of a rolling restart, and calls after with each.
func (f *fronted) roll(after func(action, node string)) {
	f.t.Helper()
	for n := 0; n < 3; {
		m := f.step(restart, agree)
		action, node, _ := strings.Cut(f.did[len(f.did)-1], " ")
		if after(action, node); m.Kind == steps.Done || action == "undrain" {
			n++
		}
	}
}

func TestARollingRestartReturnsOnlyWhatItTookOut(t *testing.T) {
	behindBalancers(t, func(t *testing.T, f *fronted) {
		actiontest.Must(t, f.Balancers()[1].Apply(f.ctx, balancer.Cut, []model.Backend{{Pool: "writes", Name: "db3"}}))
		f.roll(func(action, node string) {
			held := f.held()
			outAtBoth := strings.Contains(held, "lb1/"+node) && strings.Contains(held, "lb2/"+node)
			if action != "undrain" && !outAtBoth {
				t.Errorf("after %q, out are only %q", f.did, held)
			}
			if action == service.Stop && node == "db2" {
				f.happens(demo.Reload, "", "lb1")
			}
		})
		if held := f.held(); held != "lb2/db3" || len(f.did) != 3*4+1 {
			t.Errorf("after %q, out are %q", f.did, held)
		}
	})
}

func TestARollingRestartGoesOnWithoutADeadBalancer(t *testing.T) {
	behindBalancers(t, func(t *testing.T, f *fronted) {
		f.happens(demo.Mute, "", "lb2")
		f.roll(func(string, string) {})
		if held := f.held(); held != "" || len(f.did) != 3*4 {
			t.Errorf("after %q, out are %q", f.did, held)
		}
	})
}

func TestAnAbortedRestartSaysWhatIsStillOut(t *testing.T) {
	behindBalancers(t, func(t *testing.T, f *fronted) {
		f.step(restart, agree)
		end := f.step(restart, func(*steps.Question) string { return rolling.Abort })
		if node := strings.TrimPrefix(f.did[0], "drain "); !strings.Contains(end.Title, node+" IS STILL OUT at lb1 and lb2") {
			t.Error(end.Title)
		}
	})
}

func TestTheLosingSideIsOutFromFirstToLast(t *testing.T) {
	testkit.SkipIfShort(t)
	for _, dead := range []bool{false, true} {
		behindBalancers(t, func(t *testing.T, f *fronted) {
			actiontest.Must(t, f.Cluster.Do(demo.Action{Do: demo.Partition, Nodes: []string{"db1"}}))
			sleep(f.ctx, 20*time.Second)
			f.happens(demo.Bootstrap, "db1", "")
			sleep(f.ctx, 10*time.Second)
			f.happens(demo.Heal, "", "")
			out := "lb1/db1 lb2/db1"
			if dead {
				f.happens(demo.Mute, "", "lb2")
				out = "lb1/db1"
			}
			for f.step(func(c *Console) steps.Guide { return c.Assistant }, agree).Kind != steps.Done {
				if held := f.held(); held != out && !slices.Contains(f.did, "undrain db1") {
					t.Errorf("after %q, out are %q", f.did, held)
				}
			}
			if did := strings.Join(f.did, ", "); did != "drain-kill db1, service-stop db1, force-sst db1, undrain db1" || f.held() != "" {
				t.Errorf("after %s, out are %q", did, f.held())
			}
		})
	}
}
