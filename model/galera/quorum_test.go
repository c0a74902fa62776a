package galera

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// brute is the reference implementation: it applies the quorum rule to every subset.
type brute struct{ weights []int64 }

func (b brute) sum(set uint) (total int64) {
	for i, w := range b.weights {
		if set>>i&1 == 1 {
			total += w
		}
	}
	return total
}

// survives says whether the members in set stay Primary when lost crash.
func (b brute) survives(set, lost uint) bool {
	return 2*b.sum(set&^lost) > b.sum(set)
}

// crashes is the largest number of members of set of which any may crash at once.
func (b brute) crashes(set uint) int {
	for k := 1; ; k++ {
		for lost := uint(1); lost <= set; lost++ {
			if lost&^set == 0 && bits.OnesCount(lost) == k && !b.survives(set, lost) {
				return k - 1
			}
		}
		if k > bits.OnesCount(set) {
			return k - 1
		}
	}
}

// inTurn is the length of the shortest series of crashes that ends it, less one.
func (b brute) inTurn(set uint, memo map[uint]int) int {
	if n, ok := memo[set]; ok {
		return n
	}
	best := len(b.weights)
	for i := range b.weights {
		one := uint(1) << i
		switch {
		case set&one == 0:
		case !b.survives(set, one):
			best = 0
		default:
			best = min(best, 1+b.inTurn(set&^one, memo))
		}
	}
	memo[set] = best
	return best
}

func (b brute) even(set uint) bool {
	for half := uint(0); half <= set; half++ {
		if half&^set == 0 && b.sum(set) > 0 && 2*b.sum(half) == b.sum(set) {
			return true
		}
	}
	return false
}

func TestQuorumAgreesWithTheRuleTriedOnEverySet(t *testing.T) {
	for n := 1; n <= 6; n++ {
		for code := range pow(4, n) {
			weights := make([]int64, n)
			votes := make([]model.Vote, n)
			for i := range weights {
				weights[i] = int64(code / pow(4, i) % 4)
				votes[i] = model.Vote{Node: fmt.Sprint("n", i), Name: fmt.Sprint("n", i), Weight: weights[i]}
			}
			compareQuorum(t, brute{weights}, model.NewQuorum(votes))
		}
	}
}

func pow(base, exponent int) int {
	p := 1
	for range exponent {
		p *= base
	}
	return p
}

func compareQuorum(t *testing.T, b brute, q *model.Quorum) {
	t.Helper()
	all := uint(1)<<len(b.weights) - 1
	if want := b.crashes(all); q.Crashes != want {
		t.Fatalf("%v: %d crashes, not %d", b.weights, q.Crashes, want)
	}
	if want := b.inTurn(all, map[uint]int{}); q.InTurn != want {
		t.Fatalf("%v: %d crashes in turn, not %d", b.weights, q.InTurn, want)
	}
	if q.EvenSplit != b.even(all) {
		t.Fatalf("%v: even split %v", b.weights, q.EvenSplit)
	}
	for lost := range all + 1 {
		var names []string
		for i := range b.weights {
			if lost>>i&1 == 1 {
				names = append(names, fmt.Sprint("n", i))
			}
		}
		if got := q.AfterCrash(names...); got != b.survives(all, lost) {
			t.Fatalf("%v: crash of %v keeps %v", b.weights, names, got)
		}
	}
	for i := range q.Votes {
		v := &q.Votes[i]
		one := uint(1) << i
		total, rest := b.sum(all), b.sum(all&^one)
		stop := 2*rest+(total-rest) > total
		want := model.Vote{Node: v.Node, Name: v.Name, Weight: b.weights[i], CrashKeeps: 2*rest > total, StopKeeps: stop}
		if want.CrashKeeps {
			want.CrashThen = b.crashes(all &^ one)
		}
		if stop {
			want.StopThen = b.crashes(all &^ one)
		}
		if *v != want || q.AfterLeave(v.Node) != stop {
			t.Fatalf("%v: %+v, not %+v", b.weights, *v, want)
		}
	}
}

func TestEqualNodesSurviveWhatTheTableSays(t *testing.T) {
	for n, want := range map[int]int{1: 0, 2: 0, 3: 1, 4: 1, 5: 2, 7: 3} {
		votes := make([]model.Vote, n)
		for i := range votes {
			votes[i].Weight = 1
		}
		if q := model.NewQuorum(votes); q.Crashes != want || q.InTurn != max(n-2, 0) {
			t.Errorf("%d nodes survive %d, in turn %d", n, q.Crashes, q.InTurn)
		}
	}
}

func quorumFor(nodes ...*model.Node) *model.Quorum {
	s := &model.Snapshot{Nodes: nodes}
	Complete(s)
	return s.Components[0].Quorum
}

func TestWeightsComeFromTheNodesAndTheRestIsTheArbitrators(t *testing.T) {
	ofWeight := func(w int64, members ...string) *model.Node {
		n := modeltest.Answering(members[0], model.Primary, model.StateSynced, slices.Clone(members)...)
		n.Sample.Status.ClusterWeight = model.N(w)
		return n
	}
	for name, c := range map[string]struct {
		q    *model.Quorum
		want string
	}{
		"all read":           {quorumFor(modeltest.WithWeight(ofWeight(5, "a", "b"), "3"), modeltest.WithWeight(ofWeight(5, "b", "a"), "2")), "5: a 3, b 2"},
		"nothing read":       {quorumFor(ofWeight(2, "a", "b"), ofWeight(2, "b", "a")), "2?: a 1, b 1"},
		"no weight told":     {quorumFor(modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b")), "2?: b:3306 1, a 1"},
		"a garbd":            {quorumFor(modeltest.WithWeight(ofWeight(4, "a", "b", ""), "1"), modeltest.WithWeight(ofWeight(4, "b", "a", ""), "1")), "4: a 1, b 1, garb 2"},
		"one unread":         {quorumFor(modeltest.WithWeight(ofWeight(4, "a", "b"), "1"), modeltest.Silent("b")), "4: a 1, b 3"},
		"contradiction":      {quorumFor(modeltest.WithWeight(ofWeight(4, "a", "b"), "1"), modeltest.WithWeight(ofWeight(4, "b", "a"), "2")), ""},
		"two may weigh what": {quorumFor(modeltest.WithWeight(ofWeight(9, "a", "b", "c"), "1"), modeltest.Silent("b"), modeltest.Silent("c")), ""},
		"outside of Primary": {quorumFor(modeltest.Answering("a", model.NonPrimary, model.StateInitialized, "a")), ""},
	} {
		got := writeQuorum(c.q)
		want := strings.Split(strings.ReplaceAll(c.want, ": ", ", "), ", ")
		have := strings.Split(strings.ReplaceAll(got, ": ", ", "), ", ")
		slices.Sort(want)
		slices.Sort(have)
		if !slices.Equal(want, have) {
			t.Errorf("%s: %s, not %s", name, got, c.want)
		}
	}
}

func writeQuorum(q *model.Quorum) string {
	if q == nil {
		return ""
	}
	parts := make([]string, len(q.Votes))
	for i, v := range q.Votes {
		parts[i] = fmt.Sprint(v.Name, " ", v.Weight)
	}
	sign := ""
	if q.Assumed {
		sign = "?"
	}
	return fmt.Sprintf("%d%s: %s", q.Total, sign, strings.Join(parts, ", "))
}

func TestSitesAreTheSegments(t *testing.T) {
	members := []string{"a", "b", "c"}
	var nodes []*model.Node
	for i, name := range members {
		n := modeltest.Answering(name, model.Primary, model.StateSynced, slices.Clone(members)...)
		n.Sample.Status.Segment = model.N(int64(i / 2))
		nodes = append(nodes, n)
	}
	q := quorumFor(nodes...)
	if len(q.Sites) != 2 || q.Sites[0].LossKeeps || !q.Sites[0].Alone || !q.Sites[1].LossKeeps || q.Sites[1].Alone {
		t.Errorf("sites %+v", q.Sites)
	}
	nodes[0].Sample.Status.Segment = model.Num{}
	if q := quorumFor(nodes...); q.Sites != nil {
		t.Errorf("a segment that nobody told makes no site: %+v", q.Sites)
	}
}
