package recovery

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// balanced puts lb1 in front of the nodes, with db3 in a state and the others active.
func (t fixture) balanced(db3 model.BackendState) fixture {
	b := model.Balancer{Name: "lb1", Kind: model.BalancerHAProxy, Link: model.LinkUp}
	for _, n := range t.Snapshot.Nodes {
		b.Backends = append(b.Backends, model.Backend{Pool: "galera", Name: n.Name, Node: n.ID, State: model.BackendActive})
	}
	b.Backends[2].State = db3
	t.Snapshot.Balancers = []model.Balancer{b}
	return t
}

// drainedBy records that db3 was taken out as part of something.
func (t fixture) drainedBy(part string) {
	t.History = &actions.History{Runs: []actions.PastRun{{
		Action: traffic.DrainKill, Part: part, Places: []actions.Place{{Balancer: "lb1", Pool: "galera"}},
		Steps: []actions.PastStep{{Node: "db3", Balancer: "lb1", Stage: actions.Waiting.String()}}, // its console died
	}}}
}

func (t fixture) failedAt(action string) {
	t.Choices.Tried = map[steps.Order]time.Time{{Node: "db3:3306", Action: action}: noon}
}

func TestTheBalancersComeFirstAndBlockNothing(t *testing.T) {
	chosen := func() fixture {
		f := split().balanced(model.BackendActive)
		f.Choices.Keep, f.Choices.Losers = "db1:3306", []string{"db3:3306"}
		return f
	}
	healed := func() fixture {
		f := newFixture(3).balanced(model.BackendMaintenance)
		f.drainedBy(part)
		return f
	}
	for name, c := range map[string]struct {
		world  fixture
		change func(fixture)
		kind   steps.Kind
		action string
	}{
		"not before a side is chosen": {split().balanced(model.BackendActive), func(fixture) {}, steps.Ask, ""},
		"then at once":                {chosen(), func(fixture) {}, steps.Act, traffic.DrainKill},
		"also a stray bootstrap": {strayBootstrap().balanced(model.BackendActive), func(f fixture) {
			f.Choices = chosen().Choices
		}, steps.Act, traffic.DrainKill},
		"even the last of its pool": {chosen(), func(f fixture) {
			f.Snapshot.Balancers[0].Backends = f.Snapshot.Balancers[0].Backends[2:]
		}, steps.Act, traffic.DrainKill},
		"not before each has answered": {chosen(), func(f fixture) {
			f.Snapshot.Balancers = append(f.Snapshot.Balancers, model.Balancer{Name: "lb2", Link: model.LinkConnecting})
		}, steps.Watch, ""},
		"a failure is passed over": {chosen(), func(f fixture) { f.failedAt(traffic.DrainKill) }, steps.Act, service.Stop},
		"it is returned":           {healed(), func(fixture) {}, steps.Act, traffic.Undrain},
		"not while it lags":        {healed(), func(f fixture) { f.status(3, "wsrep_local_recv_queue", "900") }, steps.Watch, ""},
		"not if a person took it":  {healed(), func(f fixture) { f.drainedBy("") }, steps.Done, ""},
		"it ends if that fails":    {healed(), func(f fixture) { f.failedAt(traffic.Undrain) }, steps.Done, ""},
	} {
		c.change(c.world)
		galera.Complete(c.world.Snapshot)
		m, action := Next(c.world.Evidence), ""
		if m.Order != nil {
			action = m.Order.Action
		}
		if m.Kind != c.kind || action != c.action {
			t.Errorf("%s: %s %s: %s: %s", name, m.Kind, action, m.Title, m.Means)
		}
	}
}
