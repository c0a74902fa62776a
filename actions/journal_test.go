package actions

import (
	"os"
	"testing"
	"time"
)

func TestRotatingTheLogForgetsNeitherARunNorAProcedure(t *testing.T) {
	a := auditIn(t)
	must(t, a.LogProcedure("shop", Procedure{ID: "part", State: "begun"}, time.Now()))
	beginRun(t, a, "restart")
	must(t, os.Remove(a.Path))
	other := &Audit{Path: a.Path}
	if other.busy("shop", beginRun(t, other, "service-stop").id) == "" {
		t.Error("a second server is stopped beside the first")
	}
	if h, err := other.History("shop"); err != nil || len(h.Procedures) != 1 || h.Procedures[0].At.IsZero() {
		t.Errorf("%+v, %v", h, err)
	}
}

func TestTheJournalStaysSmallAndKeepsWhatIsUnderWay(t *testing.T) {
	a := auditIn(t)
	open := beginRun(t, a, "restart")
	for range journalRuns + 3 {
		must(t, beginRun(t, a, "start").end(Result{Stage: Stopped}, 0))
	}
	if h, err := a.History("shop"); err != nil || len(h.Runs) != journalRuns+1 || h.Runs[0].ID != open.id {
		t.Errorf("%d runs, %v", len(h.Runs), err)
	}
}
