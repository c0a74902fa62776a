package gather

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

func TestANodeThatWasGivenUpIsNotBootstrappedWhileNobodyAnswers(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	o := Options{Transport: stoppedMachine().way(), Dial: network(nil), Bootstrapping: true}
	if v := preflight.Decide(Collect(t.Context(), o)); v.Reason != preflight.ReasonLeftLast {
		t.Fatalf("without a record: %s", v.Reason)
	}
	s := &model.Snapshot{}
	for i := range 3 {
		address := fmt.Sprintf("127.9.0.%d:3306", i+1)
		s.Nodes = append(s.Nodes, &model.Node{ID: address, Address: address})
	}
	if err := splitbrain.Default().GiveUp(s, []string{"127.9.0.3:3306"}, time.Now()); err != nil {
		t.Fatal(err)
	}
	if v := preflight.Decide(Collect(t.Context(), o)); v.Reason != preflight.ReasonLostSide ||
		v.Code != preflight.CodeHarm {
		t.Errorf("%s with exit code %d", v.Reason, v.Code)
	}
}

func TestTheLogTellsAMinorityFromTheLastToLeave(t *testing.T) {
	// A digit is a Primary view of that size, n a non-Primary one, and s a start.
	for story, want := range map[string]bool{
		"s321n": false, "s321ns1n": false, "s3n1n": true, "s3n1ns1n": true, "s3s1n": true,
		"s3n1321n": false, "s3n21n": false, "s5n21n": true, "1n": false, "s2n1n": true,
	} {
		var events []errorlog.Event
		for _, step := range story {
			e := errorlog.Event{Kind: errorlog.Viewed}
			e.View = &history.Membership{Primary: step != 'n', Size: int(step - '0')}
			if step == 's' {
				e = errorlog.Event{Kind: errorlog.Started}
			}
			events = append(events, e)
		}
		if got, _ := errorlog.Follow(events); got.Minority != want {
			t.Errorf("%s: %t", story, got.Minority)
		}
	}
	f := Collect(t.Context(), Options{Transport: stoppedMachine().way(), Dial: network(nil), Bootstrapping: true, Guard: true})
	if f.LogNotRead == "" || !strings.Contains(strings.Join(preflight.Decide(f).Unchecked, "\n"), f.LogNotRead) {
		t.Errorf("a log that was not read goes unmentioned: %q", f.LogNotRead)
	}
	f.Minority = true
	if v := preflight.Decide(f); v.Reason != preflight.ReasonMinority || v.Code != preflight.CodeUnknown {
		t.Errorf("%s with exit code %d", v.Reason, v.Code)
	}
}

func TestTheGuardLetsOnlyTheBootstrapOfARecoveryPastASilentMember(t *testing.T) {
	silent := map[string]error{"127.9.0.1:4567": context.DeadlineExceeded}
	for name, c := range map[string]struct {
		what    string
		age     time.Duration
		answers map[string]error
		passes  bool
	}{
		"this node is chosen":    {"bootstrap-here", time.Second, silent, true},
		"another node is chosen": {"mark-bootstrap", time.Second, silent, false},
		"the console is gone":    {"bootstrap-here", time.Hour, silent, false},
		"a member has started":   {"bootstrap-here", time.Second, map[string]error{"127.9.0.1:4567": nil}, false},
		"or serves clients":      {"bootstrap-here", time.Second, map[string]error{"127.9.0.1:3306": nil}, false},
	} {
		m := stoppedMachine()
		label := strings.Join([]string{"galeratop", "ann@ws", c.what, time.Now().UTC().Add(-c.age).Format("20060102T150405.000Z")}, "+")
		m["ps -A"] += "77 S flock flock -n /data env -u " + label + " cat\n"
		v := preflight.Decide(Collect(t.Context(), Options{Transport: m.way(), Dial: network(c.answers), Bootstrapping: true, Guard: true}))
		if (v.Code == preflight.CodeSafe) != c.passes {
			t.Errorf("%s: %s with exit code %d", name, v.Reason, v.Code)
		}
	}
}
