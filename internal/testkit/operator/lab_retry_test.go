package operator

import (
	"context"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestAFailedStartHoldsUpTheRecoveryOfARealCluster(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	a := realCluster(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	joiner := a.Node(3)
	write := func() {
		if err := joiner.WriteConfig(); err != nil {
			t.Fatal(err)
		}
	}
	a.Do(ctx, Stop, joiner.Name)
	a.Do(ctx, RemoveGrastate, joiner.Name)
	joiner.SetOption("wsrep_sst_method", "rsinc")
	write()
	if joiner.Start(ctx) == nil {
		t.Fatal("it starts")
	}

	s := sit(ctx, t, a)
	m := s.expectQuestion(ctx, "sst-method")
	if s.person.answers > 0 {
		t.Errorf("the cause does not come first:\n%s", s.person.transcript())
	}

	s.sayMended(m) // which it is not
	m = s.expectQuestion(ctx, "sst-method")
	if len(s.Runner.Attempts()) != 1 {
		t.Errorf("it was not tried again:\n%s", s.person.transcript())
	}

	joiner.SetOption("wsrep_sst_method", "rsync")
	write()
	s.sayMended(m)
	s.expectHealed(ctx, a)
}
