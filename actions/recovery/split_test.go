package recovery

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// split returns a split brain: db1 and db2 against db3, which wrote less.
func split() fixture {
	t := newFixture(3)
	t.view(1, 2)
	t.view(3)
	t.status(1, "wsrep_last_committed", "1200")
	t.status(3, "wsrep_last_committed", "1100", "Threads_connected", "2")
	for i := range 3 {
		t.read(i+1, -1).State.Server.Value.Running = true
	}
	t.addFinding("split-brain", "")
	return t
}

// strayBootstrap returns an accidental bootstrap of db3.
func strayBootstrap() fixture {
	t := split()
	t.Snapshot.Findings = nil
	t.addFinding("founded-alone", "db3:3306")
	return t
}

// loserStopped returns the split brain after db3 was given up and stopped.
func loserStopped() fixture {
	t := split()
	t.Snapshot.Findings = nil
	t.gone(3)
	t.read(3, 1100)
	t.Choices.Keep, t.Choices.Losers = "db1:3306", []string{"db3:3306"}
	return t
}

func TestASplitBrain(t *testing.T) {
	for _, c := range []struct {
		name   string
		world  fixture
		change func(t fixture)
		begins string
		words  []string
	}{
		{"seen once only", split(), func(t fixture) { t.Snapshot.Findings = nil }, "split-brain watch: unconfirmed", nil},
		{"a person chooses", split(), func(fixture) {}, "split-brain ask side: concurrent-primaries (db1 db2 db3)", []string{"by SST", "how much is unknown", "load balancer"}},
		{"what each side wrote is looked up first", split(), func(t fixture) { t.Snapshot.Looking = true }, "split-brain watch: reading-logs", nil},
		{"without host access nothing is waited for", split(), func(t fixture) { t.Snapshot.Looking, t.Hosts = true, nil }, "split-brain ask side", nil},
		{"the other side is stopped", split(), func(t fixture) {
			t.Choices.Keep, t.Choices.Losers = "db2:3306",
				[]string{"db3:3306"}
		}, "split-brain act service-stop db3: given-up", []string{steps.NoLoss}},
		{"a silent member was named", split(), func(t fixture) {
			t.gone(1)
			t.Choices.Keep, t.Choices.Losers = "db1:3306", []string{"db3:3306"}
		}, "split-brain act service-stop db3", nil},
		{"the larger side may be given up", split(), func(t fixture) { t.Choices.Keep, t.Choices.Losers = "db3:3306", []string{"db1:3306", "db2:3306"} }, "split-brain act service-stop db1", nil},
		{"a choice of another split brain is none", split(), func(t fixture) { t.Choices.Keep, t.Choices.Losers = "db1:3306", []string{"db2:3306"} }, "split-brain ask side", nil},
		{"no host access", split(), func(t fixture) {
			t.Choices.Keep, t.Choices.Losers, t.Hosts = "db1:3306", []string{"db3:3306"}, nil
		}, "split-brain watch: stop-by-hand (db3)", []string{"db3: systemctl stop mariadb", "Puppet"}},
		{"two clusters that never were one", split(), func(t fixture) { t.Snapshot.Findings = nil; t.addFinding("two-clusters", "") }, "two-clusters refused: two-clusters; two-clusters was found", nil},
		{
			"a newcomer raises the same question", strayBootstrap(), func(fixture) {},
			"founded-alone ask side: concurrent-primaries (db1 db2 db3)",
			[]string{"founded-alone was found", "by SST"},
		},
		{"the newcomer is stopped", strayBootstrap(), func(t fixture) {
			t.Choices.Keep, t.Choices.Losers = "db1:3306", []string{"db3:3306"}
		}, "founded-alone act service-stop db3: given-up", nil},
		{"the newcomer may be kept", strayBootstrap(), func(t fixture) { t.Choices.Keep, t.Choices.Losers = "db3:3306", []string{"db1:3306", "db2:3306"} }, "split-brain act service-stop db1", nil},
		{
			"a copy is the default", loserStopped(), func(fixture) {}, "apart act force-sst-copy db3",
			[]string{copyMeans},
		},
		{
			"never by IST", loserStopped(), declinesCopy,
			"apart act force-sst db3",
			[]string{noCopy},
		},
		{"never by IST, and the copy was made before", loserStopped(), func(t fixture) {
			t.Choices.Copied = map[string]time.Time{"db3:3306": noon.Add(time.Minute)}
		}, "apart act force-sst db3", []string{"The earlier copy"}},
		{
			"never by IST, with a copy", loserStopped(), func(fixture) {}, "apart act force-sst-copy db3",
			[]string{"The copy of its data keeps them"},
		},
		{
			"another console knows by what was last seen", loserStopped(), func(t fixture) { t.Choices = Choices{} },
			"apart act force-sst-copy db3",
			[]string{"it was last seen Primary without any of the present members, db1 and db2"},
		},
		{"its cached writes go too when it has no position any more", loserStopped(), func(t fixture) {
			t.Readings["db3:3306"].State.Grastate.Value = nil
			declinesCopy(t)
		}, "apart act force-sst db3", nil},
		{"the cause of its bootstrap is fixed first", loserStopped(), func(t fixture) {
			t.Readings["db3:3306"].State.Grastate.Value = nil
			t.Readings["db3:3306"].State.Bootstraps.Value = "wsrep_cluster_address in the option files is an empty gcomm://"
		}, "held-up refused: would-bootstrap (db3)", []string{"configuration management"}},
		{"by hand", loserStopped(), func(t fixture) { t.Hosts = nil }, "apart watch: sst-by-hand; db3", []string{
			"cd /var/lib/mysql && rm grastate.dat && rm -f gvwstate.dat galera.cache", "cp -a",
		}},
	} {
		c.change(c.world)
		expect(t, c.name, c.world.next(), c.begins, c.words...)
	}
}

func TestSidesAreShownSideBySide(t *testing.T) {
	w := split()
	w.Snapshot.Node("db3:3306").Sample.Processes.Own = []uint64{7, 8} // both of its connections
	m := w.next()
	if len(m.Sides) != 2 {
		t.Fatalf("%+v", m.Sides)
	}
	a, b := m.Sides[0], m.Sides[1]
	if a.Names != "db1 and db2" || a.Seqno != model.N(1200) || a.Clients != model.N(24) || a.History != stateID ||
		b.Names != "db3" || b.Seqno != model.N(1100) || b.Clients != model.N(0) {
		t.Errorf("%+v", m.Sides)
	}
	if !slices.Equal(m.Question.Answers, []string{"db1", "db2", "db3"}) {
		t.Errorf("%+v", m.Question)
	}
}

func TestOperatorsKeepingDifferentSidesAreWarned(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(fixture)
		begins string
	}{
		{"it was not stopped yet", func(t fixture) { t.Choices.StoppedAt = nil }, "split-brain"},
		{"it was started again by somebody else", func(fixture) {}, "rival ask words nobody else recovers it"},
		{"and they have left", func(t fixture) { t.declare("nobody else recovers it") }, "split-brain"},
		{"it was started yet again after that", func(t fixture) { t.declare("nobody else recovers it"); t.node(3).Since = noon }, "rival ask"},
		{"it is back among those that are kept", func(t fixture) { t.view(1, 2, 3) }, "parted"},
	} {
		w := newFixture(3)
		w.view(1, 2)
		w.view(3)
		for i := range 3 {
			w.running(i + 1)
		}
		w.pastSplit("db3:3306")
		w.Choices.Keep, w.Choices.StoppedAt = "db1:3306", map[string]time.Time{"db3:3306": noon.Add(-time.Minute)}
		w.node(3).Since = noon.Add(-30 * time.Second)
		c.change(w)
		galera.Complete(w.Snapshot)
		expect(t, c.name, Next(w.Evidence), c.begins)
	}
}

func TestASideOfAnotherHistoryIsNotSaidToHaveWrittenNothing(t *testing.T) {
	for _, other := range []string{foreign, zero} {
		town := newFixture(3)
		town.status(1, "wsrep_cluster_state_uuid", other, "wsrep_local_state_uuid", other, "wsrep_last_committed", "512")
		w := newWorld(town.Evidence)
		sides := [][]*node{w.members[:1], w.members[1:2], w.members[2:]}
		m := w.askSide(&conflict{sides: sides, Conflict: &decide.Conflict{Fork: model.N(550)}})
		unknown := writesSince(model.Num{}, time.Time{}, model.Num{}, nil)
		if m.Sides[0].OwnWrites != unknown || !strings.Contains(m.Sides[1].OwnWrites, "550") {
			t.Errorf("%q", m.Lost)
		}
	}
}

func TestAChoiceNamesTheNodesThatAreGivenUpInAnyCase(t *testing.T) {
	w := newWorld(newFixture(3).Evidence)
	m := w.askSide(&conflict{Conflict: &decide.Conflict{}, sides: [][]*node{w.members[1:2], w.members[2:]}})
	if !slices.Equal(m.GivesUp, []string{"db1:3306"}) || !strings.Contains(m.Lost[2], "db1") {
		t.Errorf("%q", m.Lost)
	}
}

func TestAServerThatHasStoppedSinceItsLastSampleIsNotStoppedAgain(t *testing.T) {
	town := split()
	town.Choices.Keep, town.Choices.Losers = "db1:3306", []string{"db3:3306"}
	town.read(3, 1100).At = town.node(3).Sample.At.Add(time.Second / 2)
	if m := town.next(); m.Kind != steps.Watch {
		t.Error(signature(m))
	}
}

func TestTheCauseOfAStrayBootstrapIsNotRoutine(t *testing.T) {
	cause := model.Evidence{Node: "db3", Variable: "wsrep_cluster_address", Value: "gcomm://"}
	seqno := model.Evidence{Node: "db3", Variable: "wsrep_last_committed", Value: "1100"}
	w := strayBootstrap()
	w.Snapshot.Findings[0].Evidence = []model.Evidence{cause, seqno}
	m := w.next()
	if m.Found[0] != cause || slices.Contains(m.Routine, cause) || slices.Contains(m.Found, seqno) {
		t.Errorf("found %+v, routine %+v", m.Found, m.Routine)
	}
}

func TestATakeoverNamesWhoDecidedAndWhen(t *testing.T) {
	for keep, want := range map[string]bool{"": true, "db1:3306": false} {
		w := loserStopped()
		w.Choices.Keep = keep
		w.Logs["db1:3306"].Notes = []hostnotes.Note{
			{At: noon, GivenUp: &hostnotes.GivenUp{Nodes: [][]string{{"db3"}}, By: "alice@ws"}},
			{At: noon.Add(-time.Hour), GivenUp: &hostnotes.GivenUp{Nodes: [][]string{{"db3"}}, By: "bob@ws"}},
		}
		title := w.next().Title
		named := strings.Contains(title, "alice@ws") && strings.Contains(title, noon.Local().Format(time.DateTime))
		if named != want {
			t.Errorf("with the own choice %q: the title is %q, want alice named: %v", keep, title, want)
		}
	}
}

func TestAnEmptyAddressIsLocatedAndItsReplacementPrinted(t *testing.T) {
	const place, address = "/etc/mysql/galera.cnf:12", "gcomm://db1:4567,db2:4567,db3:4567"
	w := loserStopped()
	state := w.Readings["db3:3306"].State
	state.Grastate.Value, state.Bootstraps.Value = nil, "an empty gcomm://"
	expect(t, "not located", w.next(), "held-up refused: would-bootstrap (db3)", "grep", "=gcomm://db1")
	state.EmptyAddresses = []string{place}
	for i := 1; i <= 3; i++ {
		w.node(i).Sample.Slow.Variables = nil
	}
	expect(t, "located", w.next(), "held-up refused: would-bootstrap (db3)", place, address)
}

func declinesCopy(w fixture) {
	w.Choices.Words = map[string]Declaration{service.DiscardWords("db3"): {At: w.Snapshot.At}}
}
