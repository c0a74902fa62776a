package recovery

import (
	"testing"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestAFullDiskComesBeforeAnyQuestion(t *testing.T) {
	for name, change := range map[string]func(w fixture){
		"stopped cleanly": func(w fixture) { w.read(3, 900) },
		"crashed":         func(w fixture) { w.read(3, -1) },
		"in an SST":       func(w fixture) { w.read(3, -1).State.Leftovers.Value = []string{"sst_in_progress"} },
		"given up":        func(w fixture) { w.read(3, 900); w.Choices.Losers = []string{"db3:3306"} },
	} {
		w := oneStopped()
		change(w)
		w.Readings["db3:3306"].State.Disk.Value.Free = 4096
		expect(t, name, w.next(), "held-up refused: disk-full (db3)", "/var/lib/mysql")

		change(w)
		w.running(1).State.Disk.Value.Free = 0
		w.running(2).State.Disk.Value.Free = 0
		expect(t, name+", donors", w.next(), "held-up refused: donor-disk-full (db3)", "db1 disk", "db2 disk")
	}
}

func TestANodeThatWasVotedOutGetsRoomBeforeItsSSTBegins(t *testing.T) {
	w := newFixture(3)
	w.view(1, 2)
	w.status(3, "wsrep_cluster_status", "Disconnected", "wsrep_local_state", "5", "wsrep_local_state_uuid", zero)
	disk := &w.running(3).State.Disk.Value
	w.node(3).Exit = &model.Exit{Reason: model.ExitOutvoted, Line: failedToApply}
	expect(t, "with room", w.next(), "apart act service-stop db3")
	disk.Free = 0
	expect(t, "full", w.next(), "held-up refused: disk-full (db3)")
}

func TestAnotherDonorGetsAroundAFullDisk(t *testing.T) {
	w := oneStopped()
	options := w.read(3, 900).State.Options.Value.Values
	w.running(1)
	w.running(2).State.Disk.Value.Free = 0
	options["wsrep_sst_donor"] = "db2"
	expect(t, "the full one", w.next(), "held-up refused: donor-disk-full (db3); db2")
	options["wsrep_sst_donor"] = "db1"
	expect(t, "the other", w.next(), "stopped act start db3: IST")
}

func TestAFullDiskDoesNotBlockOtherNodes(t *testing.T) {
	w := oneStopped()
	w.gone(2)
	w.view(1)
	w.read(3, 900)
	w.read(2, 900).State.Disk.Value.Free = 0
	expect(t, "the other", w.next(), "stopped act start db3")
}

func TestHeadingAndPlanOfAStartAgree(t *testing.T) {
	w := oneStopped()
	w.running(1)
	r := w.crashed(3, 900)
	byIST := w.next()
	expect(t, "with its history", byIST, "stopped act start db3: IST")

	r.State.Grastate.Value.UUID = zero // as a failed transfer leaves it
	bySST := w.next()
	expect(t, "without", bySST, "stopped act start db3: SST")
	if f := service.Forecast(w.Snapshot, w.node(3), r); f.Kind != galera.ProspectSST || bySST.Plan.Word != "shop" {
		t.Errorf("the plan forecasts %s, and is confirmed by %q", f.Kind, bySST.Plan.Word)
	}
	if byIST.ID() == bySST.ID() {
		t.Error("the confirmation of the IST would start the SST")
	}
}

func TestRewordingKeepsTheIdentityOfAStep(t *testing.T) {
	w := oneStopped()
	w.read(3, 900)
	a, b := w.next(), w.next()
	b.Title, b.Plan.Steps[0].About = "other", "words"
	if a.ID() != b.ID() {
		t.Errorf("%q is not %q", a.ID(), b.ID())
	}
}

func TestANodeThatAnotherWantsAsItsDonorIsStartedFirst(t *testing.T) {
	w := oneStopped()
	w.gone(2)
	w.view(1)
	w.read(3, 900)
	w.read(2, 10).State.Options.Value.Values["wsrep_sst_donor"] = "db3"
	expect(t, "the donor", w.next(), "stopped act start db3")
}

func TestNoPositionIsRecoveredOnAFullDisk(t *testing.T) {
	w := newFixture(3)
	for i := 1; i <= 3; i++ {
		w.gone(i)
		w.read(i, -1)
	}
	expect(t, "with room", w.next(), "full-crash ask position")
	w.Readings["db2:3306"].State.Disk.Value.Free = 0
	expect(t, "full", w.next(), "full-crash refused: disk-full (db2)")
}
