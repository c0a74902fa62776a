package diagnosis

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// replaying makes db3 a joiner without a donor that starts 5000 write-sets behind. The group writes 100 a second.
func replaying(perSecond int64) change {
	return func(second int, _, _, c *model.Node) {
		st := &c.Sample.Status
		st.LocalState, st.Ready = model.N(int64(model.StateJoining)), model.Off
		st.LastCommitted = model.N(95_000 + perSecond*int64(second))
	}
}

func TestANodeThatCatchesUpSaysHowFarItIs(t *testing.T) {
	const id = "catching-up"
	updates := func(_ int, _, _, c *model.Node) { appliersIn(c, inSearch, "UPDATE shop.log SET v = 1") }
	keyless := func(_ int, _, _, c *model.Node) {
		c.Sample.Slow.Transactions = &model.Transactions{Keyless: []string{"shop.log"}}
	}
	wasDonor := func(_ int, _, _, c *model.Node) { c.Sample.Status.LocalState = model.N(int64(model.StateJoined)) }
	noSeqno := func(_ int, _, _, c *model.Node) { c.Sample.Status.LastCommitted = model.N(-1) }
	notice := model.LevelNotice
	checkRules(t, []ruleCase{
		{rule: id, name: "gains", facts: "db3 3,900 40", level: notice, bad: replaying(200), near: wasDonor},
		{rule: id, name: "loses", facts: "db3 5,550 shop.log", level: notice, bad: together(replaying(50), updates)},
		{
			rule: id, name: "no key", facts: "db3 shop.log db3", level: notice,
			bad: together(replaying(50), updates, keyless),
		},
		{rule: id, name: "no seqno yet", facts: "db3", level: notice, bad: together(replaying(0), noSeqno)},
	})
}

func TestClientsThatAJoinerRefusesAreNoUnknownFailure(t *testing.T) {
	s := diagnosed(Rules(), 12, together(counting(1, nil), replaying(200), func(_ int, _, _, c *model.Node) {
		count(c, neverRun)
	}))
	if f := findingOf(s, "catching-up"); f == nil || f.Level != model.LevelWarning {
		t.Errorf("%s", ids(s))
	}
	if findingOf(s, "statements-fail") != nil {
		t.Errorf("%s", ids(s))
	}
}

// randomState returns a change to one node: any combination of what decides whether it serves.
func randomState(rng *rand.Rand) func(*model.Node) {
	status := []string{model.Primary, model.Primary, model.NonPrimary, model.Disconnected}[rng.IntN(4)]
	state := model.State(rng.IntN(int(model.StateInconsistent) + 1))
	ready := []model.Flag{model.On, model.Off}[rng.IntN(2)]
	hasView, rejects, down := rng.IntN(2) == 0, rng.IntN(6) == 0, rng.IntN(8) == 0
	uptime, behind := []int64{5, 3600}[rng.IntN(2)], []int64{0, 500}[rng.IntN(2)]
	return func(n *model.Node) {
		st := &n.Sample.Status
		st.ClusterStatus, st.Ready, st.Uptime = status, ready, model.N(uptime)
		st.LocalState, st.StateComment = model.N(int64(state)), state.String()
		st.LastCommitted.V -= behind
		if status != model.Primary && !hasView {
			st.ConfID, st.ClusterSize, st.IncomingAddrs = model.N(-1), model.N(1), n.Address
		}
		if rejects {
			modeltest.Set(n, "wsrep_reject_queries", "ALL")
		}
		if down {
			modeltest.Down(n)
		}
	}
}

// namesState reports whether a finding is about a node, and has what keeps it from serving as evidence.
func namesState(f *model.Finding, n *model.Node) bool {
	states := []string{"wsrep_cluster_status", "wsrep_local_state_comment", "wsrep_reject_queries", "connection"}
	hasState := slices.ContainsFunc(f.Evidence, func(e model.Evidence) bool {
		return e.Node == n.Name && slices.Contains(states, e.Variable)
	})
	isTransfer := f.Rule == "transfer" && f.About == n.Name // a joiner with its port closed reports nothing
	return strings.Contains(f.Title, n.Name) && (hasState || isTransfer)
}

func TestEveryNodeThatDoesNotServeIsNamedWithItsState(t *testing.T) {
	for seed := range uint64(400) {
		rng := rand.New(rand.NewPCG(seed, 89))
		second, third, both := randomState(rng), randomState(rng), rng.IntN(2) == 0
		s := diagnosed(Rules(), 6, func(_ int, _, b, c *model.Node) {
			third(c)
			if both {
				second(b)
			}
		})
		for _, n := range s.Nodes {
			if _, refuses := judge.Refusal(n); n.Up() && !refuses {
				continue
			}
			if !slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return namesState(&f, n) }) {
				st := n.Status()
				t.Errorf("seed %d: %s is %s, %s, %s, ready %s: %s",
					seed, n.Name, n.Link, st.ClusterStatus, st.State(), st.Ready, ids(s))
			}
		}
	}
}
