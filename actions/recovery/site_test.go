package recovery

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

func TestOneAnswerDeclaresAllSilentMembers(t *testing.T) {
	for name, w := range map[string]fixture{"non-Primary": survivor(), "crashed": allCrashed()} {
		w.unreadable(2)
		w.unreadable(3)
		a := newAssistant(t, w, "")
		m := a.Next()
		if !slices.Contains(m.Lost, majorityRisk) {
			t.Errorf("%s: want the risk of a majority in %q", name, m.Lost)
		}
		if err := a.Answer(m, "db2 and db3 are dead"); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if m = a.Next(); m.Question != nil && m.Question.Dead {
			t.Errorf("%s: it still asks: %s", name, signature(m))
		}
	}
}

func TestADamagedIndexIsRepairedBeforeItsNodeIsRebuilt(t *testing.T) {
	w := newFixture(3)
	w.running(3)
	const line = "mariadbd: Index for table './shop/log.MYI' is corrupt; try to repair it"
	w.node(3).Flaws = []model.Flaw{{Kind: model.FlawDamaged, At: noon, Proof: line}}
	if m := w.next(); m.Code != codeRepair {
		t.Errorf("got %s, want a repair", signature(m))
	}
	w.declare("rebuild db3")
	if m := w.next(); m.Order == nil || m.Order.Node != w.node(3).ID {
		t.Errorf("got %s, want the stop of db3", signature(m))
	}
}

func TestTheChoiceOfASideClosesTheOtherBeforeAnyHostIsRead(t *testing.T) {
	w := split()
	clear(w.Readings)
	w.Choices = choicesOf([]entry{{noon, choseSide{named: "db3:3306", losers: []string{"db1:3306", "db2:3306"}}}})
	w.Choices.Losers = []string{"db1:3306", "db2:3306"}
	for i := range 2 {
		m, n := w.next(), w.node(i+1)
		if want := (steps.Order{Node: n.ID, Action: traffic.DrainKill}); m.Order == nil || *m.Order != want || !m.Agreed {
			t.Fatalf("got %s, want %v without a question", signature(m), want)
		}
		n.Sample.Slow.Variables.Values["wsrep_reject_queries"] = "ALL_KILL"
	}
	expect(t, "then the host", w.next(), "split-brain ask read")

	w.running(1).ServiceErr = &transport.Error{
		Host: "db1", Kind: transport.Unreachable,
		Text: "the connection has timed out",
	}
	w.Readings["db1:3306"].Service = &operations.Service{}
	expect(t, "a silent host is waited for", w.next(), "split-brain watch: host-silent")
}

func TestADeclaredServerThatStartsAndOnlyWaitsIsStoppedAgain(t *testing.T) {
	for line, want := range map[string]bool{"gcomm: connecting to group": true, "primary = yes": false} {
		w := allCrashed()
		r := w.running(3)
		r.State.Server.Value.Starting, r.State.Log.Value.Lines = true, []string{line}
		w.declare("db3 is dead")
		m := w.next()
		if stops := m.Kind == steps.Act && m.Agreed; stops != want {
			t.Errorf("after %q: got %s, want a stop without a question: %v", line, signature(m), want)
		}
	}
}

func TestARecoveredPositionOutlastsALostLink(t *testing.T) {
	for name, c := range map[string]struct {
		err      error // nil: each part of the reading fails on its own
		logGains []string
		kept     bool
	}{
		"ssh fails":          {err: os.ErrDeadlineExceeded, kept: true},
		"its commands fail":  {kept: true},
		"its server has run": {logGains: []string{"Starting MariaDB"}},
	} {
		recovered := allCrashed().Readings["db3:3306"]
		recovered.Recovered = &history.Position{Seqno: 7}
		lost := &inventory.Reading{Node: recovered.Node, At: noon.Add(time.Second), Err: c.err}
		lost.State = host.UnknownState("db3", os.ErrDeadlineExceeded)
		back := &inventory.Reading{Node: recovered.Node, At: noon.Add(time.Minute), State: new(*recovered.State)}
		back.State.Log.Value.Lines = slices.Concat(back.State.Log.Value.Lines, c.logGains)
		var a Assistant
		a.store([]*inventory.Reading{recovered, lost})
		if a.readings[lost.Node].Recovered != nil {
			t.Errorf("%s: the position counts while its host cannot be read", name)
		}
		if a.store([]*inventory.Reading{back}); (a.readings[back.Node].Recovered != nil) != c.kept {
			t.Errorf("%s: want the position kept: %v", name, c.kept)
		}
	}
}

func TestThePortIsOpenedOnlyForAStartThatCrossesTheBlock(t *testing.T) {
	adviceIfDead := func(name string) []string {
		w := newFixture(3)
		w.view(1, 3)
		w.gone(2)
		w.crashed(2, 998)
		w.Choices.everDead = []string{name + " is dead"}
		return w.next().Will
	}
	neither := adviceIfDead("db4")
	for end, name := range map[string]string{"the joiner": "db2", "a member of the Primary Component": "db3"} {
		if got := adviceIfDead(name); len(got) != len(neither)+1 {
			t.Errorf("%s was declared dead: want one more advice in %q than in %q", end, got, neither)
		}
	}
}
