package actions

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/bounded"
)

// beginRun logs the intent of a run.
func beginRun(t *testing.T, a *Audit, id string) *auditRun {
	t.Helper()
	p := somePlan()
	p.Action, p.Part = id, "part"
	run, err := a.begin(loggedRun(p))
	must(t, err)
	return run
}

func TestTheLogTellsWhatWasBegunAndHowItEnded(t *testing.T) {
	a := auditIn(t)
	if h, err := a.ReadLog("shop"); err != nil || h.Runs != nil {
		t.Fatalf("without a log: %+v, %v", h, err)
	}
	first := beginRun(t, a, "restart")
	must(t, first.step(0, Outcome{Stage: Verifying, Text: "the command has finished", Output: []string{"hello"}},
		time.Second))
	must(t, first.verified(0, Done, "Synced", time.Second))
	must(t, first.end(Result{Stage: Done, Text: "Synced"}, time.Second))
	f, err := os.OpenFile(a.Path, os.O_APPEND|os.O_WRONLY, 0)
	must(t, err)
	_, err = f.WriteString(`{"v":1,"torn`)
	must(t, err)
	must(t, f.Close())
	beginRun(t, a, "start")
	h, err := a.ReadLog("shop")
	must(t, err)
	if len(h.Runs) != 2 || !h.Runs[0].Ended || h.Runs[0].Stage != "done" || h.Runs[0].Steps[0].Words != "Synced" || h.Runs[0].Part != "part" ||
		h.Runs[1].Ended || h.Runs[1].Steps[0].Stage != "waiting" || h.Runs[1].PID != os.Getpid() {
		t.Errorf("%+v", h.Runs)
	}
	if other, err := a.ReadLog("another"); err != nil || other.Runs != nil {
		t.Errorf("%+v, %v", other, err)
	}
}

func TestTheFirstOfTwoConcurrentRunsProceeds(t *testing.T) {
	a := auditIn(t)
	first, second := beginRun(t, a, "restart"), beginRun(t, a, "service-stop")
	if got := a.busy("shop", first.id); got != "" {
		t.Errorf("the first is kept back: %s", got)
	}
	if got := a.busy("shop", second.id); got == "" {
		t.Errorf("the second is not: %q", got)
	}
	must(t, first.end(Result{Stage: Done}, 0))
	if got := a.busy("shop", second.id); got != "" {
		t.Errorf("after the end of the first: %s", got)
	}
	beginRun(t, a, "kill-query")
	if got := a.busy("shop", beginRun(t, a, "start").id); got == "" {
		t.Errorf("the stop is still on its way: %q", got)
	}
}

func TestPositionsOfSeveralNodesAreRecoveredAtOnce(t *testing.T) {
	a := auditIn(t)
	on := func(node, id string) *auditRun {
		p := somePlan()
		p.Action, p.Steps = id, []Step{{Name: node, Text: "x"}}
		run, err := a.begin(loggedRun(p))
		must(t, err)
		return run
	}
	on("db1", "recover-position")
	for _, c := range []struct {
		node, id string
		free     bool
	}{{"db2", "recover-position", true}, {"db1", "recover-position", false}, {"db2", "bootstrap", false}} {
		run := on(c.node, c.id)
		if got := a.busy("shop", run.id); (got == "") != c.free {
			t.Errorf("%s of %s: %q", c.id, c.node, got)
		}
		must(t, run.end(Result{Stage: Done}, 0))
	}
}

func TestAKillBlocksNoOtherRun(t *testing.T) {
	a := auditIn(t)
	beginRun(t, a, "kill-query")
	if got := a.busy("shop", beginRun(t, a, "start").id); got != "" {
		t.Error(got)
	}
}

func TestAConsoleThatDiedIsToldApartFromOneAtWork(t *testing.T) {
	a := auditIn(t)
	beginRun(t, a, "restart")
	h, err := a.History("shop")
	must(t, err)
	r := h.Runs[0]
	now := r.Last.Add(time.Minute)
	if !r.Alive(now) {
		t.Error("this process is dead")
	}
	r.PID = 1 << 30
	if r.Alive(now) {
		t.Error("no process has that number")
	}
	r.Host = "elsewhere"
	if !r.Alive(now) || r.Alive(now.Add(remoteRunTimeout)) {
		t.Error("on another machine, silence tells")
	}
	h.Runs[0].PID = 1 << 30
	if got := h.Interrupted(now); len(got) != 1 {
		t.Errorf("%+v", got)
	}
	done := h.Runs[0]
	done.Ended = true
	h.Runs = append(h.Runs, done)
	if got := h.Interrupted(now); got != nil {
		t.Errorf("something was done on the node since: %+v", got)
	}
	o, err := a.Others("shop", now)
	must(t, err)
	if len(o.Busy) != 1 || o.Interrupted != nil || !strings.Contains(o.Busy[0], "started by ") {
		t.Errorf("%+v", o)
	}
}

func TestAProcedureHasItsLastLoggedState(t *testing.T) {
	a := auditIn(t)
	p := NewProcedure("rolling-restart")
	for _, state := range []string{"begun", "paused"} {
		p.State = state
		must(t, a.LogProcedure("shop", p, noon))
	}
	h, err := a.History("shop")
	must(t, err)
	if len(h.Procedures) != 1 || h.Procedures[0].State != "paused" || h.Procedures[0].ID != p.ID || !h.Procedures[0].At.Equal(noon) {
		t.Errorf("%+v", h.Procedures)
	}
}

func TestTheLogIsFollowedThroughHalfLinesAndRotation(t *testing.T) {
	a := auditIn(t)
	tail, other := Tail{Path: a.Path, Cluster: "shop"}, Tail{Path: a.Path, Cluster: "another"}
	run := beginRun(t, a, "restart")
	line, err := os.ReadFile(a.Path)
	must(t, err)
	must(t, os.WriteFile(a.Path, line[:20], 0o600))
	if got := tail.Runs(); got != nil {
		t.Fatalf("of half a line: %+v", got)
	}
	must(t, os.WriteFile(a.Path, line, 0o600))
	first := tail.Runs()
	if len(first) != 1 || tail.Runs() != nil || other.Runs() != nil {
		t.Fatalf("of one line: %+v", first)
	}
	must(t, os.Rename(a.Path, a.Path+".1"))
	must(t, run.end(Result{Stage: Done}, time.Second))
	beginRun(t, a, "start")
	if got := tail.Runs(); len(got) != 2 || !got[0].Ended || got[1].Ended || first[0].Ended {
		t.Errorf("after the rotation: %+v", got)
	}
}

func TestWatchRulesAndDecisionsAreFollowedLikeRuns(t *testing.T) {
	a := auditIn(t)
	tail := Tail{Path: a.Path, Cluster: "shop"}
	rule := NewRunner(Options{Audit: a}).LogWatch(somePlan(), &WatchReport{})
	must(t, rule.Armed())
	must(t, a.LogProcedure("shop", NewProcedure("rolling-restart"), time.Now()))
	if got := tail.Runs(); len(got) != 2 || got[0].Ended || !got[1].Ended {
		t.Fatalf("armed: %+v", got)
	}
	must(t, rule.Disarmed("by hand", 0))
	if got := tail.Runs(); len(got) != 2 || !got[0].Ended {
		t.Errorf("disarmed: %+v", got)
	}
}

func TestAConsoleThatDiesIsNoticedWithoutANewLine(t *testing.T) {
	a := auditIn(t)
	tail := Tail{Path: a.Path, Cluster: "shop"}
	beginRun(t, a, "restart")
	if got := tail.Runs(); len(got) != 1 || got[0].Died {
		t.Fatalf("while it lives: %+v", got)
	}
	tail.seen.Runs[0].PID = 1 << 30
	if got := tail.Runs(); len(got) != 1 || !got[0].Died || tail.Runs() != nil {
		t.Errorf("once it is gone: %+v", got)
	}
}

func TestAnEndlessLineOfTheLogIsRefused(t *testing.T) {
	err := (&Audit{Path: "/dev/zero"}).Each(func(*AuditLine) {})
	if _, is := errors.AsType[*bounded.TooLargeError](err); !is {
		t.Errorf("got %v, want a TooLargeError", err)
	}
}
