package recovery

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

// onlyFirst leaves what a person has who names one address.
func (t fixture) onlyFirst() {
	t.node(1).Sample, t.node(1).Expected = nil, false
	t.Snapshot.Nodes, t.Logs = t.Snapshot.Nodes[:1], nil
}

func TestNoBootstrapIsPlannedOrPrintedForAPartOfTheCluster(t *testing.T) {
	failing := func(code string) func(fixture) {
		return func(f fixture) {
			f.unreadable(3)
			f.Readings["db3:3306"].Err = &transport.Error{Code: code}
		}
	}
	for _, c := range []struct {
		want   string
		change func(fixture)
	}{
		{"members-unknown refused: members-unknown", func(f fixture) {
			f.onlyFirst()
			f.Hosts, f.Readings = nil, nil
			f.declare(allStoppedWords)
		}},
		{"full-crash ask words all members are stopped", func(f fixture) {
			f.onlyFirst()
			f.Readings["db1:3306"].State.Options.Value.Values["wsrep_cluster_address"] = "gcomm://"
		}},
		{"members-unknown watch: member-running", func(f fixture) {
			f.Hosts, f.Readings, f.listening = nil, nil, []string{"db2:3306"}
			f.declare(allStoppedWords)
		}},
		{"full-crash ask words all members are stopped: all-stopped", failing(access.CodeOtherHost)},
		{"full-crash refused words db3 is dead: no-access", failing(access.CodeLoginRefused)},
		{"full-crash ask words all members are stopped", func(f fixture) { f.Snapshot.ArbitratorHosts = []string{"garb"} }},
		{"own-failure refused", func(f fixture) { f.hindrance = "no audit log" }},
	} {
		f := allCrashed()
		c.change(f)
		m := f.next()
		expect(t, c.want, m, c.want)
		if strings.Contains(moveText(m), "galera_new_cluster") {
			t.Error(moveText(m))
		}
	}
}

func TestALongerNameOfAMemberIsNoFurtherMember(t *testing.T) {
	f := allCrashed()
	f.Readings["db1:3306"].State.Options.Value.Values["wsrep_cluster_address"] = "gcomm://db1.shop,db2.shop,db3.shop"
	expect(t, "", f.next(), "full-crash act mark-bootstrap")
}

func TestAServerThatNeedsARestartIsNotWaitedFor(t *testing.T) {
	const gaveUp = "0 [ERROR] WSREP: State transfer request failed unrecoverably: 32. Restart required."
	f := allCrashed()
	log := &f.running(2).State.Log.Value
	log.Lines = []string{gaveUp}
	expect(t, "it has given up", f.next(), "full-crash act service-stop db2")
	log.Lines = append(log.Lines, "0 [Note] Starting MariaDB 11.8 as process 7")
	expect(t, "it was started since", f.next(), "full-crash watch: no-group")
}

func TestANodeThatKnowsNoOtherIsNotTheClusterIfItsLogDoes(t *testing.T) {
	for name, f := range map[string]fixture{"stopped": allCrashed(), "running": newFixture(1)} {
		f.Snapshot.Nodes = f.Snapshot.Nodes[:1]
		f.Logs = map[string]*splitbrain.Log{"db1:3306": logOf(0,
			[]model.Member{{Name: "db1"}, {Name: "db2"}, {Name: "$(x)"}})}
		m := f.next()
		expect(t, name, m, "members-unknown ask words all members are stopped: former-members")
		if !strings.HasSuffix(m.Will[0], "--ssh db1 HOST db2") {
			t.Error(m.Will)
		}
		if f.declare(allStoppedWords); f.next().Code == m.Code {
			t.Error("the answer does not count")
		}
	}
}

func TestAQuestionAboutAHostThatCannotBeReadNamesTheCommandThatCan(t *testing.T) {
	f := survivor()
	f.Hosts, f.Readings = nil, nil
	if text := moveText(f.next()); strings.Count(text, "recover --ssh db1") != 1 {
		t.Error(text)
	}
}

func TestARequestForARestartCountsHoweverManyLinesFollow(t *testing.T) {
	const gaveUp = "0 [ERROR] WSREP: Receiving IST failed, node restart required: end of file\n"
	for since, want := range map[string]string{
		"": "full-crash act service-stop db2",
		"0 [Note] Starting MariaDB 11.8 as process 7\n":        "full-crash watch: no-group",
		"0 [Note] WSREP: Shifting JOINER -> JOINED (TO: 42)\n": "full-crash watch: no-group",
	} {
		f := allCrashed()
		r := f.running(2)
		r.Flavour = model.FlavourMariaDB
		r.State.Log.Value.Lines = slices.Repeat([]string{"0 [Note] WSREP: reconnecting to 1a2b"}, 80)
		a := newAssistant(t, f, "")
		a.Hosts.Transport.Through = func(_ context.Context, _ string, argv []string, out, _ io.Writer) (int, error) {
			if !strings.Contains(strings.Join(argv, " "), "journalctl") {
				return 0, nil
			}
			_, err := io.WriteString(out, "+0000\n"+gaveUp+since)
			return 0, err
		}
		a.keep(t.Context(), []*model.Node{f.node(2)}, []*inventory.Reading{r})
		expect(t, since, a.Next(), want)
	}
}

func TestSSHIsAdvisedToAHostThatHasPower(t *testing.T) {
	f := allCrashed()
	f.Hosts, f.Readings = nil, nil
	f.node(1).Failure = &model.Failure{Kind: model.FailTimeout}
	f.node(2).Failure = &model.Failure{Kind: model.FailRefused}
	if command := newWorld(f.Evidence).reach.overSSH(); !strings.HasSuffix(command, "--ssh db2") {
		t.Error(command)
	}
}

func TestNoRecoveryEndsWhileMembersAreBeingLookedFor(t *testing.T) {
	f := newFixture(1)
	f.Hosts, f.Snapshot.Looking = nil, true
	expect(t, "without host access", f.next(), "well watch: discovering")
}
