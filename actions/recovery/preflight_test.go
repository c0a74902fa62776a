package recovery

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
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

func TestARecoveryWaitsForTheHolderOfALock(t *testing.T) {
	w := allCrashed()
	w.Readings["db1:3306"].State.Server.Value.Holder = host.Holder{Who: "ann@desk", What: "bootstrap", Since: noon}
	if m := w.next(); m.Kind != steps.Watch || m.Code != service.CodeLocked || !strings.Contains(m.Title, "ann@desk") {
		t.Error(moveText(m))
	}
}
