package recovery

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
)

func TestANodeThatPreflightRefusesIsNotStarted(t *testing.T) {
	w := oneStopped()
	w.read(3, 900).State.Options.Value.Values["wsrep_on"] = "OFF"
	m := w.next()
	expect(t, "alone", m, "held-up refused: galera-off (db3)", "wsrep_on")
	if strings.Contains(moveText(m), "IST") {
		t.Error(moveText(m))
	}
}

func TestTheNodeToBootstrapFromIsJudged(t *testing.T) {
	w := allCrashed()
	w.Readings["db2:3306"].State.Options.Value.Values["wsrep_on"] = "OFF"
	if m := w.next(); m.Code != "galera-off" || m.Node != "db2:3306" || m.Question == nil || !m.Question.Dead {
		t.Errorf("the most advanced: %s", moveText(m))
	}
	w.Readings["db3:3306"].Recovered = w.Readings["db2:3306"].Recovered
	if m := w.next(); m.Kind != steps.Act || m.Node != "db3:3306" {
		t.Errorf("with an equal: %s", moveText(m))
	}
}

func TestTheLastServersAreNotStoppedForASideThatCannotStart(t *testing.T) {
	for want, change := range map[string]func(fixture){
		"parted act service-stop db1":                func(fixture) {},
		"parted ask read":                            func(w fixture) { delete(w.Readings, "db3:3306") },
		"parted ask words db3 is dead: declare-lost": func(w fixture) { w.unreadable(3) },
		"parted refused words db3 is dead: galera-off": func(w fixture) {
			w.Readings["db3:3306"].State.Options.Value.Values["wsrep_on"] = "OFF"
		},
		"parted refused words db3 is dead: data-unknown": func(w fixture) { w.Readings["db3:3306"].State.Data.Unknown = "no stat" },
	} {
		w := oneStopped()
		w.running(1)
		w.running(2)
		w.read(3, 900)
		w.pastSplit("db1:3306")
		change(w)
		m := w.next()
		if expect(t, want, m, want); slices.Contains(m.Lost, noneServes) != (m.Kind == steps.Act) {
			t.Errorf("the warning: %s", moveText(m))
		}
	}
}

func TestARecoveryWaitsForTheHolderOfALock(t *testing.T) {
	w := allCrashed()
	w.Readings["db1:3306"].State.Server.Value.Holder = host.Holder{Who: "ann@desk", What: "bootstrap", Since: noon}
	if m := w.next(); m.Kind != steps.Watch || m.Code != service.CodeLocked || !strings.Contains(m.Title, "ann@desk") {
		t.Error(moveText(m))
	}
}
