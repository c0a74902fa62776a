package kill

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

func TestOnlyWhatIsIdleAsLongAsTheFindingSaysIsClosed(t *testing.T) {
	var all []thread
	for _, seconds := range []time.Duration{10, 40, 100, 200} {
		all = append(all, with(listed("Sleep", ""), func(t *thread) { t.Time = seconds * time.Second }))
	}
	for want, hint := range map[int]Selector{
		3: {},
		2: {IdleFor: 90 * time.Second, IdleForAll: 3 * time.Minute},
		1: {IdleFor: 90 * time.Second, IdleForAll: 3 * time.Minute, Broad: true},
	} {
		hint.User, hint.Idle = "web", true
		if got := surveyed(hint, all...).victims; got != want {
			t.Errorf("%+v closes %d, want %d", hint, got, want)
		}
	}
}

func TestFreeSlotsArePromisedOnlyWithAnAdminSocket(t *testing.T) {
	socket := model.AtBalancer{ListsSessions: true}
	for name, c := range map[string]struct {
		balancer model.Balancer
		through  string
		cures    bool
		warns    bool
	}{
		"admin":        {model.Balancer{Found: socket}, "lb1", true, false},
		"operator":     {model.Balancer{Found: socket, ReadOnly: "level"}, "lb1", false, true},
		"a stats page": {model.Balancer{}, "", false, true},
		"not through":  {model.Balancer{Found: socket}, "", false, false},
	} {
		b := c.balancer
		b.Name, b.Kind, b.Backends = "lb1", model.BalancerHAProxy, []model.Backend{{Node: server.ID}}
		v := &Survey{Selector: Selector{Nodes: []string{server.ID}}, Origin: model.ClientOrigin{Balancer: c.through}}
		p := &actions.Plan{}
		v.addSlotEffects(&model.Snapshot{Nodes: []*model.Node{server}, Balancers: []model.Balancer{b}}, p)
		warns := len(p.Risks()) > 0
		if cures := len(p.Effects()) > 0 && !warns; cures != c.cures || warns != c.warns {
			t.Errorf("%s: promises %v and warns %v, want %v and %v", name, cures, warns, c.cures, c.warns)
		}
	}
}
