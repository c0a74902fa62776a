package rolling

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/internal/actiontest"
)

// The last node may catch up between two reads of the journal.
func TestWhatIsShownAsDoneIsNotOfferedAsUnfinished(t *testing.T) {
	s, clock := newFixture(), func() time.Time { return noon }
	a := &Assistant{
		Runner: actions.NewRunner(actions.Options{Clock: clock}), Audit: &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")},
		Session: s.Session, Clock: clock, view: s.View, begun: true, leads: true,
	}
	var err error
	if a.proc, err = Begin(a.Audit, "shop", s.order, noon.Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	for _, m := range s.order.Nodes {
		restarted(s, m.Name, time.Minute)
	}
	for i := range s.History.Runs {
		s.History.Runs[i].Part = a.proc.ID
	}
	galera.Complete(s.Snapshot)
	a.Runner.Observe(s.Snapshot)
	if m := a.Next(); m.Kind != steps.Done {
		t.Fatalf("%+v", m)
	}
	if open, err := a.Unfinished(); open != nil || err != nil {
		t.Errorf("unfinished: %+v, %v", open, err)
	}
}

func TestAnEmptyAnswerStartsNothing(t *testing.T) {
	s, clock := newFixture(), func() time.Time { return noon }
	p, err := Draft(s.order)
	actiontest.Must(t, err)
	a := &Assistant{Runner: actions.NewRunner(actions.Options{Clock: clock}), Audit: actiontest.TempAudit(t), Session: s.Session, Clock: clock, proc: p}
	a.Runner.Observe(s.Snapshot)
	if err := a.Answer(a.toStep(s.Snapshot, Move{Kind: Wait}), " "); err == nil || a.begun {
		t.Errorf("begun %t, error %v", a.begun, err)
	}
}
