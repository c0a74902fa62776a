package storm

import (
	"cmp"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/queryrule"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/overload"
)

func TestThePresetIsTheQuickestStepThatIsSafe(t *testing.T) {
	server := model.Server{Flavour: model.FlavourMariaDB, Release: 101119}
	n := &model.Node{ID: "db1", Sample: &model.Sample{Server: server}}
	s := &model.Snapshot{Nodes: []*model.Node{n}}
	known := &queryrule.Offer{Digests: []balancer.Digest{{ID: "0x1"}}, Instances: []queryrule.Instance{{Name: "lb1"}}}
	awaited, unread := &queryrule.Offer{}, &queryrule.Offer{Unread: balancer.ErrDigestsAbort}
	for name, c := range map[string]struct {
		old, idle, writes, changes, holders, index bool
		call                                       overload.Sign
		proxy                                      *queryrule.Offer
		premise                                    Premise
		want                                       Step
		code                                       string
	}{
		"a storm":                     {want: KeepKilling},
		"a storm that an index cures": {index: true, want: Index},
		"the same, behind ProxySQL":   {index: true, proxy: known, want: Index},
		"a runaway":                   {old: true, want: KillOnce},
		"a runaway that came back":    {old: true, premise: CameBack, want: KeepKilling},
		"a runaway write":             {old: true, writes: true, want: KillOnce},
		"a storm in transactions":     {changes: true, want: Index, code: kill.CodeHasChanges},
		"a job that returns":          {old: true, changes: true, holders: true, want: KeepKilling},
		"a storm of writes":           {writes: true, want: Index, code: CodeWrites},
		"a CALL":                      {old: true, writes: true, call: overload.SignBody, want: Index, code: kill.CodeInCall},
		"the verdict forbids kills":   {premise: MustNotKill, want: Index},
		"a leak":                      {old: true, idle: true, want: KillOnce},
		"a storm behind ProxySQL":     {proxy: known, want: Divert},
		"a CALL behind ProxySQL":      {proxy: known, call: overload.SignBody, premise: MustNotKill, want: Divert},
		"no copy has ended yet":       {proxy: awaited, want: KillOnce},
		"the digests cannot be read":  {proxy: unread, want: Index, code: CodeUnread},
	} {
		load := &kill.Survey{Selector: kill.Selector{Nodes: []string{n.ID}, Idle: c.idle}}
		load.Recurs, load.Writes, load.Call = !c.old, c.writes, c.call
		load.HasChanges, load.Holders = c.changes, c.holders
		v := &Survey{Survey: load}
		if c.index {
			v.Cure = &indexadvice.Advice{}
		}
		if c.proxy != nil {
			v.Proxy = new(*c.proxy)
			v.Proxy.Survey = load
		}
		step, why := v.Recommended(s, c.premise)
		if code := cmp.Or(why, &actions.Refusal{}).Code; step != c.want || code != c.code {
			t.Errorf("%s: got step %d and %q, want %d and %q", name, step, code, c.want, c.code)
		}
		if step != Index && !slices.Contains(v.Steps(), step) {
			t.Errorf("%s: step %d is not among the choices %v", name, step, v.Steps())
		}
		repeats := func(s Step) bool { return orders[s].Lasts > 0 }
		if c.proxy != nil && slices.ContainsFunc(v.Steps(), repeats) {
			t.Errorf("%s: repeated kills are a choice behind ProxySQL", name)
		}
	}
}
