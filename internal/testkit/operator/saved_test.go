package operator

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

func TestSavedWritesAreNotMissedAfterAFailedStart(t *testing.T) {
	for name, c := range map[string]struct {
		copies, leaves bool
		missing        evidence
		wantUnsaved    bool
	}{
		"without a copy":              {},
		"in the next run":             {copies: true, leaves: true},
		"unless the save was in vain": {copies: true, leaves: true, missing: gcaches, wantUnsaved: true},
	} {
		t.Run(name, func(t *testing.T) {
			afterHistory(t, story{{alone, "db3"}}, func(a *staged) {
				ctx, cancel := context.WithTimeout(a.t.Context(), 20*time.Minute)
				defer cancel()
				a.breakLibrary("db3")
				a.lose(c.missing)
				s := sit(ctx, a.t, a)
				s.person.incident.Traits.Copy = c.copies
				asked := s.expectQuestion(ctx, model.CauseLibrary)
				if c.leaves {
					s.stop()
					s = sit(ctx, a.t, a)
					s.person.incident.Traits.Copy = c.copies
					asked = s.expectQuestion(ctx, model.CauseLibrary)
				}
				defer s.stop()
				before := s.Runner.Latest().LostWrites
				a.configure("db3", "wsrep_provider")
				s.sayMended(asked)
				unsaved := false
				s.person.leaves = func(c *Console) bool {
					m := c.Next()
					unsaved = unsaved || (m.Kind == steps.Ask && m.Question.Words == service.UnsavedWords("db3"))
					return false
				}
				s.person.lastProgress = time.Now()
				if stuck := s.person.runSession(ctx, s.Console); stuck != recovered || unsaved != c.wantUnsaved {
					a.t.Fatalf("%q; unsaved: %t, want %t\n%s", stuck, unsaved, c.wantUnsaved, s.person.transcript())
				}
				if after := s.Runner.Latest().LostWrites; !c.wantUnsaved && !slices.Equal(after, before) {
					a.t.Errorf("the open losses are %+v, want only %+v", after, before)
				}
			})
		})
	}
}
