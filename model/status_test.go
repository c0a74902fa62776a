package model_test

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestRealServersAreReadInEveryState(t *testing.T) {
	for name, want := range map[string]struct {
		Status  string
		State   model.State
		Primary bool
		Galera  bool
		Ready   model.Flag
		Size    model.Num
		ConfID  model.Num
		Seqno   model.Num
		Members int
	}{
		"synced":          {model.Primary, model.StateSynced, true, true, model.On, model.N(3), model.N(3), model.N(15), 3},
		"desynced":        {model.Primary, model.StateDonor, true, true, model.On, model.N(3), model.N(3), model.N(15), 3},
		"nonprimary":      {model.NonPrimary, model.StateInitialized, false, true, model.Off, model.N(1), model.N(-1), model.N(17), 1},
		"nonprimary-peer": {model.NonPrimary, model.StateInitialized, false, true, model.Off, model.N(1), model.N(-1), model.N(17), 1},
		"evicted":         {model.Disconnected, model.StateInconsistent, false, true, model.Off, model.N(0), model.N(-1), model.N(-1), 0},
		"off":             {model.Disconnected, model.StateUnknown, false, true, model.Off, model.N(0), model.N(-1), model.Num{}, 0},
	} {
		s := modeltest.Capture(t, name)
		members, empty := s.Members()
		switch {
		case s.ClusterStatus != want.Status, s.State() != want.State, s.InPrimary() != want.Primary:
			t.Errorf("%s: %q, %v, primary %v", name, s.ClusterStatus, s.State(), s.InPrimary())
		case s.Galera() != want.Galera, s.Ready != want.Ready, s.ClusterSize != want.Size, s.ConfID != want.ConfID:
			t.Errorf("%s: galera %v, ready %v, size %+v, conf_id %+v", name, s.Galera(), s.Ready, s.ClusterSize, s.ConfID)
		case s.LastCommitted != want.Seqno:
			t.Errorf("%s: seqno %+v", name, s.LastCommitted)
		case len(members) != want.Members || empty != 0:
			t.Errorf("%s: members %v, %d without address", name, members, empty)
		}
	}
}

func TestEveryStatusVariableFindsItsPlace(t *testing.T) {
	var blank model.Status
	full := modeltest.Capture(t, "synced")
	for _, v := range model.StatusVariables {
		one := blank
		one.Set(v.Name, "1")
		if one == blank {
			t.Errorf("%s has no place", v.Name)
		}
	}
	if full.Uptime.V == 0 || full.ReceivedBytes.V == 0 || full.GcommUUID == "" {
		t.Errorf("not read: %+v", full)
	}
}

func TestMembersLeaveOutTheArbitratorsEmptyAddress(t *testing.T) {
	for text, want := range map[string]struct {
		Addresses []string
		Empty     int
	}{
		"":                            {nil, 0},
		"10.0.0.1:3306":               {[]string{"10.0.0.1:3306"}, 0},
		"a:1,b:2,c:3,":                {[]string{"a:1", "b:2", "c:3"}, 1},
		",a:1,,b:2":                   {[]string{"a:1", "b:2"}, 2},
		"a:1,unspecified,AUTO":        {[]string{"a:1"}, 2},
		"[fd00::1]:3306, [fd00::2]:1": {[]string{"[fd00::1]:3306", "[fd00::2]:1"}, 0},
	} {
		s := model.Status{IncomingAddrs: text}
		if got, empty := s.Members(); !slices.Equal(got, want.Addresses) || empty != want.Empty {
			t.Errorf("%q names %v and %d without address", text, got, empty)
		}
	}
}

func TestAnAddressThatIsAnnouncedWithoutAPortGetsTheServersOwn(t *testing.T) {
	for _, c := range []struct {
		List string
		Port model.Num
		Want string
	}{
		{"10.0.0.1:0,10.0.0.2:3307, 10.0.0.3:0", model.N(3306), "10.0.0.1:3306,10.0.0.2:3307,10.0.0.3:3306"},
		{"[fd00::1]:0,", model.N(4000), "[fd00::1]:4000,"},
		{"a:0", model.Num{}, "a:3306"},
		{"a:01,AUTO,", model.N(1), "a:01,AUTO,"},
		{"", model.N(1), ""},
	} {
		if got := (&model.Server{Port: c.Port}).FillPorts(c.List); got != c.Want {
			t.Errorf("%q is %q, not %q", c.List, got, c.Want)
		}
	}
}

func TestAStateOutOfRangeIsUnknown(t *testing.T) {
	for _, n := range []model.Num{{}, model.N(-1), model.N(6), model.N(99)} {
		if s := (&model.Status{LocalState: n}).State(); s != model.StateUnknown {
			t.Errorf("%+v is %v", n, s)
		}
	}
}

func TestPXCSaysOfItselfThatItPausesInAnotherVariable(t *testing.T) {
	if !(&model.Status{FCStatus: model.On}).Pausing() || !(&model.Status{FCRequested: model.On}).Pausing() || (&model.Status{FCActive: model.On}).Pausing() {
		t.Error("active is true on every node while someone pauses; requested and status only on the one that does")
	}
}
