package recovery

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

func placed(m *steps.Move) (out []string) {
	for _, t := range m.Turns {
		out = append(out, t.Name+" "+t.Position+" "+t.Text)
	}
	return out
}

func TestTheNodeWithMostDataComesFirstAndThenWhoIsBack(t *testing.T) {
	if got, want := placed(allCrashed().next()), []string{"db2 1007 this step", "db3 1003 follows", "db1 1000 follows"}; !slices.Equal(got, want) {
		t.Errorf("%q, not %q", got, want)
	}
	back := oneStopped()
	if got := placed(back.next()); len(got) != 3 || !slices.ContainsFunc(back.next().Turns, func(t steps.Turn) bool { return t.State == steps.Finished }) {
		t.Errorf("%q", got)
	}
}

func TestEveryNodeThatIsOutHasOneStepAhead(t *testing.T) {
	if got, want := allCrashed().next().Then, []string{"Bring db1 back", "Bring db3 back"}; !slices.Equal(got, want) {
		t.Errorf("after the bootstrap: %q, not %q", got, want)
	}
	if m := oneStopped().next(); m.Kind != steps.Act || len(m.Then) > 0 {
		t.Errorf("after the last start (%s): %q", m.Kind, m.Then)
	}
}

func TestANodeThatWasNeverAskedIsNotSaidToRun(t *testing.T) {
	statusAfter := func(kind model.FailureKind) string {
		n := &node{Node: &model.Node{Link: model.LinkDown, Failure: &model.Failure{Kind: kind}}}
		n.state = n.unreachableState()
		return n.status()
	}
	if got := statusAfter(model.FailNotAccepted); got == statusAfter(model.FailAccess) {
		t.Errorf("got %q, want other words than for a server that has refused the login", got)
	}
}
