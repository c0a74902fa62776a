package recovery

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// failedWith adds the outage of a start of db3 that failed a minute ago.
func (t fixture) failedWith(cause, witness, donor string) *model.Outage {
	o := model.Outage{
		Node: "db3:3306", State: model.OutageFailed, Cause: cause, Witness: witness, Donor: donor,
		File: "/var/log/the.log", Line: "it says why", At: noon.Add(-time.Minute),
	}
	if c := errorlog.CauseByID(cause); c != nil {
		o.Meaning, o.Cure = c.Meaning, c.Cure
	}
	t.Snapshot.Outages = []model.Outage{o}
	return &t.Snapshot.Outages[0]
}

const asksMended = "held-up ask mended"

func TestTheCauseOfAFailedStartComesBeforeAnyOtherQuestion(t *testing.T) {
	for name, change := range map[string]func(w fixture){
		"stopped cleanly": func(w fixture) { w.read(3, 900) },
		"crashed":         func(w fixture) { w.read(3, -1) },
		"in an SST":       func(w fixture) { w.read(3, -1).State.Leftovers.Value = []string{"sst_in_progress"} },
		"given up":        func(w fixture) { w.read(3, 900); w.Choices.Losers = []string{"db3:3306"} },
	} {
		for _, cause := range []string{"sst-password", ""} {
			w := oneStopped()
			change(w)
			o := w.failedWith(cause, "db1", "db1")
			expect(t, name, w.next(), asksMended, o.Meaning, o.Cure, "db1 /var/log/the.log", "it says why")
		}
	}
}

func TestWhichFailuresHoldUpWhichStart(t *testing.T) {
	const starts, late = "stopped act start db3", "stopped ask mended"
	givenUp := func(w fixture) {
		w.Choices.Losers = []string{"db3:3306"}
		declinesCopy(w)
	}
	beforeTheGroup := func(w fixture) { w.Snapshot.Outages[0].At = noon.Add(-5 * time.Hour) }
	madeHere := func(w fixture) {
		w.Attempts = map[string]*actions.Attempt{"db3:3306": {Action: service.Start, Ended: noon}}
	}
	byOurGuard := func(w fixture) { w.Snapshot.Outages[0].Line = "/usr/bin/galeratop preflight --guard --service mariadb" }
	for _, c := range []struct {
		name, cause, witness, donor string
		change                      func(fixture)
		want                        string
	}{
		{"it did not find a group that was there", model.CauseAlone, "db3", "", nil, asksMended},
		{"there was no group then", model.CauseAlone, "db3", "", beforeTheGroup, starts},
		{"it was told to bootstrap", model.CauseNotLast, "db3", "", nil, starts},
		{"the same start has just failed so", model.CauseNotLast, "db3", "", madeHere, late},
		{"it was away too long", model.CauseAwayTooLong, "db3", "db1", nil, starts},
		{"the cause is gone", model.CauseGone, "db3", "", madeHere, starts},
		{"our guard refused it", model.CauseStartPre, "db3", "", byOurGuard, starts},
		{"the site's own command refused it", model.CauseStartPre, "db3", "", nil, asksMended},
		{"killed while it waited", model.CauseKilled, "db3", "", nil, starts},
		{"killed in its transfer", model.CauseKilled, "db3", "db1", nil, late},
		{"damaged data would be kept", model.CauseCorrupt, "db3", "", nil, late},
		{"damaged data is replaced", model.CauseCorrupt, "db3", "", givenUp, "apart act force-sst db3"},
		{"the donor's is damaged", model.CauseCorrupt, "db1", "db1", givenUp, asksMended},
		{"voted out", model.CauseOutvoted, "db3", "db1", givenUp, "apart act force-sst db3"},
		{"an SST corrects no option", model.CauseOptions, "db3", "", givenUp, asksMended},
	} {
		w := oneStopped()
		w.read(3, 900)
		w.running(1)
		w.failedWith(c.cause, c.witness, c.donor)
		if c.change != nil {
			c.change(w)
		}
		expect(t, c.name, w.next(), c.want)
	}
}

func TestARememberedCauseHoldsUntilTheHostRefutesIt(t *testing.T) {
	logged := model.Outage{Cause: model.CausePort, Witness: "db3", Line: "Address already in use"}
	struckAgain := logged
	struckAgain.Refuted = logged.Cause
	measured := model.Outage{Cause: model.CauseSpace, Witness: "db3", File: "df of the data directory"}
	for name, c := range map[string]struct {
		remembered model.Outage
		now        transport.Cause
		want       string
	}{
		"the port is still taken":     {logged, model.CausePort, model.CausePort},
		"the port is free":            {logged, model.CauseGone, model.CauseGone},
		"it looked free at that time": {struckAgain, model.CauseGone, model.CausePort},
		"the disk has room":           {measured, "", model.CauseGone},
	} {
		w := oneStopped()
		r := w.read(3, 900)
		r.State.Failed.Value = host.Failure{Text: logged.Line, Cause: c.now}
		r.State.Disk = host.Part[host.Disk]{Value: host.Disk{Size: 100 << 30, Free: 99 << 30}}
		runner := actions.NewRunner(actions.Options{})
		runner.RecordRefusal(w.node(3), service.Start, r, "")
		own := runner.Attempts()["db3:3306"]
		own.Why = c.remembered
		if got := actions.LastAttempt(w.Snapshot, w.node(3), r, own).Why.Cause; got != c.want {
			t.Errorf("%s: got the cause %q, want %q", name, got, c.want)
		}
	}
}

func TestMendedCountsForOneAttempt(t *testing.T) {
	w := oneStopped()
	log := &w.read(3, 900).State.Log.Value
	w.failedWith("sst-password", "db1", "db1")
	a := newAssistant(t, w, "")
	if err := a.Answer(a.Next(), "yes"); err == nil {
		t.Error("any word is taken")
	}
	if err := a.Answer(a.Next(), actions.Fixed); err != nil {
		t.Fatal(err)
	}
	m := a.Next()
	expect(t, "mended", m, "stopped act start db3")
	if last := m.Plan.Checks[len(m.Plan.Checks)-1]; last.Verdict != actions.Waived {
		t.Errorf("the failed start is %+v", last)
	}
	log.Lines = append(log.Lines, "another attempt")
	expect(t, "failed again", a.Next(), asksMended)
}

func TestAFailedStartIsForgottenOnceTheNodeWasBack(t *testing.T) {
	w := oneStopped()
	w.read(3, 900)
	w.Attempts = map[string]*actions.Attempt{"db3:3306": {Action: service.Start, Ended: noon.Add(-time.Hour)}}
	expect(t, "never back", w.next(), asksMended)
	w.node(3).Member = noon.Add(-time.Minute)
	expect(t, "back meanwhile", w.next(), "stopped act start db3")
}

func TestAJoinerThatCannotGetInIsNotJustWaitedFor(t *testing.T) {
	for _, state := range []model.OutageState{model.OutageStuck, model.OutageRetrying} {
		w := oneStopped()
		w.running(3)
		o := w.failedWith("sst-unreachable", "db1", "db1")
		o.State = state
		expect(t, string(state), w.next(), "cannot-join watch: cannot-join (db3)", o.Meaning, o.Cure, "act service-stop db3")
	}
}
