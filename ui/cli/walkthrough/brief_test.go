package walkthrough

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

func TestALongQuestionFitsTheScreenAndKeepsWhatIsRunAndLost(t *testing.T) {
	long := strings.Repeat("Many words. ", 20)
	m := &steps.Move{
		Kind: steps.Act, Name: "situation", Title: "the step", Means: long, Lost: []string{"the loss"},
		Failed: "the last failure",
		Found:  slices.Repeat([]model.Evidence{{Node: "db1", Value: long}}, 5),
		Plan:   &actions.Plan{Steps: []actions.Step{{Name: "db1", Text: "the command"}}},
	}
	m.Plan.AddEffect(long, long, long)
	m.Plan.AddUnknown(long)
	text := new(brief).render(m)
	for _, kept := range []string{m.Title, m.Lost[0], m.Failed, m.Plan.Steps[0].Text} {
		if !strings.Contains(text, kept) || rowsOf(text) > screenRows {
			t.Errorf("%d rows, which must have %q:\n%s", rowsOf(text), kept, text)
		}
	}
	if len(m.Found) != 5 || m.Means != long {
		t.Error("the details are gone too")
	}
}
