package recovery

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model/access"
)

// withoutSSH returns a cluster whose db2 and db3 have never answered, and whose hosts cannot be read. db1 has the
// members in its view.
func withoutSSH(members ...string) fixture {
	f := newFixture(3)
	f.member(1, len(members), members)
	for _, i := range []int{2, 3} {
		f.gone(i)
		f.unreadable(i)
		f.node(i).Sample, f.node(i).Named = nil, true
	}
	modeltest.MarkListed(f.Snapshot)
	return f
}

func TestAMemberOfTheLiveViewIsNeverDead(t *testing.T) {
	for name, members := range map[string][]string{
		"listed at its address":     {"db1:3306", "db2:3306", "db3:3306"},
		"listed at another address": {"db1:3306", "10.0.0.2:3306", "10.0.0.3:3306"},
		"listed without an address": {"db1:3306", "AUTO", "AUTO"},
	} {
		for _, code := range []string{"", access.CodeLoginRefused, access.CodeOtherMachine} {
			for _, typed := range [][]string{nil, {"db2 is dead", "db3 is dead"}} {
				f := withoutSSH(members...)
				f.Readings["db2:3306"].Err = &transport.Error{Code: code}
				f.declare(typed...)
				m := f.next()
				expect(t, name, m, "silent refused: member-unread (db2)", "host_names", "--ssh")
				if len(m.GivesUp)+len(m.Lost)+len(m.Then) > 0 {
					t.Errorf("%s: gives up %v, loses %v, then %v", name, m.GivesUp, m.Lost, m.Then)
				}
			}
		}
	}
}

func TestANodeOutsideTheLiveViewMayStillBeDeclaredDead(t *testing.T) {
	f := withoutSSH("db1:3306", "db2:3306")
	expect(t, "it comes first", f.next(), "silent ask words db3 is dead: declare-lost (db3)")
	f.declare("db3 is dead")
	expect(t, "declared", f.next(), "silent refused: member-unread (db2)")
}

func TestWordsEndWhenTheirNodeIsSeenAsAMember(t *testing.T) {
	f := withoutSSH("db1:3306", "db2:3306", "db3:3306")
	f.declare("db3 is dead")
	e, err := newAssistant(t, f, "").Evidence()
	if err != nil || len(e.Choices.Words) > 0 {
		t.Errorf("%v, %v", e.Choices.Words, err)
	}
}

func TestNoPlanTakesAMemberOfTheLiveViewForDead(t *testing.T) {
	f := withoutSSH("db1:3306", "db2:3306")
	f.read(3, 1000)
	f.declare("db2 is dead")
	f.next()
	for _, action := range []string{service.Bootstrap, service.MarkAndBootstrap, opBootstrapAnew, opMakePrimary} {
		p := newWorld(f.Evidence).plan(steps.Order{Node: "db3:3306", Action: action})
		if p.Refusal() == "" || p.Waivers() != nil || slices.Contains(p.Declared, "db2 is dead") {
			t.Errorf("%s: %q, asks %v, takes %v", action, p.Refusal(), p.Waivers(), p.Declared)
		}
	}
}

func TestAHostThatIsAnotherMachineIsNotLost(t *testing.T) {
	f := allCrashed()
	f.unreadable(3)
	f.Readings["db3:3306"].Err = &transport.Error{
		Kind: transport.Unreachable, Code: access.CodeOtherMachine,
		Text: "it says why",
	}
	expect(t, "", f.next(), "full-crash refused words db3 is dead: no-access (db3)", "it says why")
}
