package operator

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
)

// The choice is that of recover --keep db1. The error logs show no difference between db1 and db2.
func TestAPartnerThatIsGivenUpIsRebuilt(t *testing.T) {
	afterHistory(t, story{{alone, "db3"}}, func(a *staged) {
		ctx, cancel := context.WithTimeout(a.t.Context(), 20*time.Minute)
		defer cancel()
		s := sit(ctx, a.t, a)
		defer s.stop()
		s.person.incident.Traits.Copy = true
		pause(5 * time.Second)
		if err := s.Runner.GiveUp(a.Addresses()[1:]); err != nil {
			a.t.Fatal(err)
		}
		if m := s.proceed(ctx); m.Kind != steps.Done {
			a.t.Fatalf("it ends with %s:\n%s", describe(m), s.person.transcript())
		}
		hasNoCopy := func(node string) bool { return len(a.copies(node)) == 0 }
		if got := slices.DeleteFunc(slices.Clone(threeNodes), hasNoCopy); !slices.Equal(got, threeNodes[1:]) {
			a.t.Errorf("%v were rebuilt, want db2 and db3:\n%s", got, s.person.transcript())
		}
	})
}
