package threads

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestFlowControlHoldsClientsAndNotAppliers(t *testing.T) {
	paused := &model.Node{Rates: model.Rates{Paused: model.R(0.9)}, Sample: &model.Sample{}}
	for want, p := range map[Phase]model.Process{
		PhaseFlow:       {User: "app", Host: "web1", Command: "Query", State: "Waiting for certification"},
		PhaseCommitting: {User: model.SystemUser, Command: "Sleep", State: "Waiting for certification"},
	} {
		if got := (&Thread{Node: paused, Process: &p}).Phase(); got != want {
			t.Errorf("%s: %v, want %v", p.User, got, want)
		}
	}
}
