package recovery

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/model"
)

// allWaiting returns three servers that have booted after one power cut.
func allWaiting() fixture {
	f := allCrashed()
	for i := 1; i <= 3; i++ {
		state := f.running(i).State
		state.Server.Value.Starting = true
		state.Gvwstate.Value = &host.Gvwstate{ViewID: "3 a 3", Members: []string{"a", "b", "c"}}
	}
	return f
}

func (t fixture) watch(span time.Duration) {
	end := t.Snapshot.At
	for ago := span; ago >= 0; ago -= time.Second {
		t.Snapshot.At = end.Add(-ago)
		t.progress = withProgress(t.progress, t.Evidence)
	}
}

func TestAWaitNeedsEvidenceThatItCanEnd(t *testing.T) {
	const waits, stops = "full-crash watch: no-group", "full-crash act service-stop db1"
	const stopsOldest = "full-crash act service-stop db3"
	third := func(f fixture) *host.State { return f.Readings["db3:3306"].State }
	for name, c := range map[string]struct {
		change     func(fixture)
		now, later string
	}{
		"equal views":      {func(fixture) {}, waits, stops},
		"different views":  {func(f fixture) { third(f).Gvwstate.Value.ViewID = "3 a 2" }, stopsOldest, stopsOldest},
		"an unknown view":  {func(f fixture) { third(f).Gvwstate.Unknown = "denied" }, waits, stops},
		"a member is down": {func(f fixture) { f.crashed(3, 1003) }, stops, stops},
		"the unit recovers a position": {func(f fixture) {
			third(f).Gvwstate.Value.ViewID, third(f).Server.Value.Recovering = "3 a 2", true
		}, waits, waits},
		"nothing shows that a server is without clients": {func(f fixture) {
			third(f).Gvwstate.Value.ViewID, third(f).Server.Value.Starting = "3 a 2", false
		}, waits, waits},
		"InnoDB recovers": {func(f fixture) {
			third(f).Log.Value.Lines = []string{"[Note] InnoDB: To recover: 81234 pages"}
		}, waits, waits},
		"a server takes clients unseen": {func(f fixture) {
			third(f).Gvwstate.Value.ViewID = "3 a 2"
			f.Snapshot.Outages = []model.Outage{{Node: "db2:3306", State: model.OutageRunning, Ready: true}}
		}, waits, waits},
	} {
		f := allWaiting()
		c.change(f)
		expect(t, name, f.next(), c.now)
		f.watch(stallLimit)
		expect(t, name+", later", f.next(), c.later)
	}
}

func TestServersThatCanReformAreAwaitedAlthoughTheirStopWasConfirmed(t *testing.T) {
	f := allWaiting()
	f.crashed(1, 1001)
	f.Choices.Agreed = map[steps.Order]time.Time{}
	for _, id := range []string{"db2:3306", "db3:3306"} {
		f.Readings[id].State.Gvwstate.Value = &host.Gvwstate{ViewID: "3 b 4", Members: []string{"b", "c"}}
		f.Choices.Agreed[steps.Order{Node: id, Action: service.Stop}] = f.Snapshot.At
	}
	expect(t, "at first", f.next(), "full-crash watch: no-group")
	f.watch(stallLimit)
	expect(t, "in vain", f.next(), "full-crash act service-stop db2")
}

func TestNoBootstrapIsOfferedBesideARunningArbitrator(t *testing.T) {
	f := allCrashed()
	f.Snapshot.ArbitratorHosts = []string{"arbiter"}
	f.declare(allStoppedWords)
	f.garbds = map[string][]host.Arbitrator{"arbiter": {{PID: "7"}}}
	expect(t, "it runs", f.next(), "full-crash watch: stop-arbitrator")
	f.garbds["arbiter"] = nil
	expect(t, "it has stopped", f.next(), "full-crash act mark-bootstrap db2")
	clear(f.Choices.Words)
	expect(t, "that needs no declaration", f.next(), "full-crash act mark-bootstrap db2")
	clear(f.garbds)
	expect(t, "its host cannot be read", f.next(), "full-crash ask words "+allStoppedWords)
}

func TestAStepIsNotOfferedAThirdTimeWithTheSameError(t *testing.T) {
	f, order := allCrashed(), steps.Order{Node: "db2:3306", Action: service.MarkAndBootstrap}
	wrong := actions.Result{Stage: actions.Wrong, Text: "read-only file system"}
	once := failedStep{}.after(order, wrong)
	expect(t, "once", once.apply(f.next()), "full-crash act mark-bootstrap db2")
	expect(t, "twice", once.after(order, wrong).apply(f.next()), "full-crash refused: step-failed", wrong.Text)
}
