package recovery

import (
	"errors"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// allCrashed returns three crashed nodes with recovered positions; db2 is the most advanced.
func allCrashed() fixture {
	t := newFixture(3)
	t.goneAll()
	t.crashed(1, 1000)
	t.crashed(2, 1007)
	t.crashed(3, 1003)
	return t
}

func TestAFullCrash(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(t fixture)
		begins string
		words  []string
	}{
		{
			"nothing read yet", func(t fixture) { clear(t.Readings) }, "full-crash ask read: (db1 db2 db3)",
			[]string{"may still be running"},
		},
		{"one host is not read", func(t fixture) { delete(t.Readings, "db3:3306") }, "full-crash ask read: (db3)", nil},
		{"a reading is old", func(t fixture) { t.Readings["db3:3306"].At = noon.Add(-2 * time.Minute) }, "full-crash ask read: (db3)", nil},
		{"a reading is from before the node answered last", func(t fixture) { t.node(3).Since = noon }, "full-crash ask read: (db3)", nil},
		{"a host cannot be read", func(t fixture) { t.unreadable(3) }, "full-crash ask words db3 is dead: declare-lost (db3)", []string{"no route to host", "two clusters"}},
		{"whether the server runs cannot be read", func(t fixture) {
			t.Readings["db3:3306"].State.Server.Unknown = "the processes of other users are hidden"
		}, "full-crash refused words db3 is dead: no-access", []string{"processes of other users"}},
		{
			"it was declared lost", func(t fixture) { t.unreadable(3); t.declare("db3 is dead") },
			"full-crash act bootstrap-anew db2",
			[]string{"db3 was declared lost, and so is whatever it committed beyond seqno 1007"},
		},
		{"a node was on no side of a split brain, and its log is gone", func(t fixture) {
			t.decided()
			delete(t.Logs, "db2:3306")
		}, "full-crash ask side: unknown-side (db1 db2)", []string{"give up db1,", "give up db2,"}},
		{"a node was on no side, and its log proves the data of the one that is kept", func(t fixture) { t.decided() }, "full-crash act mark-bootstrap db2", nil},
		{"a script outlived its server", func(t fixture) {
			t.Readings["db1:3306"].Recovered = nil
			t.Readings["db1:3306"].State.Server.Value.Scripts = []string{"2792"}
		}, "stray-transfer watch: stray-script (db1)", []string{"db1: kill 2792"}},
		{
			"a position is to be recovered", func(t fixture) { t.Readings["db1:3306"].Recovered = nil }, "full-crash ask position: (db1)",
			[]string{"joins no cluster"},
		},
		{
			"the most advanced is to be marked", func(fixture) {}, "full-crash act mark-bootstrap db2",
			[]string{"seqno 1007", "db1 host the server is down, and its position is " + stateID + ":1000", "db3 host"},
		},
		{"the most advanced is marked", func(t fixture) { t.safe(2) }, "full-crash act bootstrap db2", nil},
		{"a less advanced one is marked", func(t fixture) { t.safe(1) }, "full-crash act mark-bootstrap db2", []string{"safe_to_bootstrap 1"}},
		{"a tie goes to the one that is marked", func(t fixture) { t.crashed(3, 1007); t.safe(3) }, "full-crash act bootstrap db3", []string{"2 nodes are at that seqno", "marks it safe"}},
		{"a tie goes to the one whose grastate.dat is whole", func(t fixture) {
			t.crashed(3, 1007)
			t.Readings["db2:3306"].State.Grastate.Value.UUID = zero
		}, "full-crash act mark-bootstrap db3", nil},
		{"a schema change was running everywhere", func(t fixture) {
			for i := range 3 {
				t.Readings[t.node(i+1).ID].State.Grastate.Value.UUID = zero
			}
		}, "full-crash act mark-bootstrap db2", []string{"get an SST"}},
		{"a graceful stop needs no recovery", func(t fixture) { t.read(1, 1010) }, "full-crash act mark-bootstrap db1", []string{"seqno 1010"}},
		{"mixed histories", func(t fixture) {
			t.Readings["db3:3306"].Recovered.UUID = foreign
		}, "full-crash ask side: several-histories (db1 db2 db3)", []string{foreign, stateID, "cannot be compared"}},
		{"mixed histories, one left out", func(t fixture) { t.Readings["db3:3306"].Recovered.UUID = foreign; t.declare("db3 is dead") }, "full-crash act mark-bootstrap db2", nil},
		{
			"one has no history", func(t fixture) {
				t.Readings["db2:3306"].Recovered = &history.Position{UUID: zero, Seqno: -1}
			},
			"full-crash act mark-bootstrap db3",
			[]string{"db2 host the server is down, and it has no usable position, since its data belongs to no history"},
		},
		{"one has no database", func(t fixture) {
			t.Readings["db2:3306"].State.Grastate.Value, t.Readings["db2:3306"].State.Empty = nil, true
		}, "full-crash act mark-bootstrap db3", []string{"no database in its data directory"}},
		{
			"one was receiving an SST",
			func(t fixture) { t.Readings["db2:3306"].State.Leftovers.Value = []string{"sst_in_progress"} },
			"full-crash act mark-bootstrap db3",
			[]string{"never finished"},
		},
		{"one was voted out", func(t fixture) { t.status(2, "wsrep_local_state", "5", "wsrep_cluster_status", "Disconnected") }, "full-crash act mark-bootstrap db3", []string{"voted out"}},
		{"nobody has a position", func(t fixture) {
			for i := range 3 {
				t.Readings[t.node(i+1).ID].State.Grastate.Value, t.Readings[t.node(i+1).ID].State.Empty = nil, true
			}
		}, "full-crash refused: no-position", []string{"restore a backup"}},
		{"somebody removed every grastate.dat", func(t fixture) {
			for i := range 3 {
				r := t.Readings[t.node(i+1).ID]
				r.State.Grastate.Value, r.Recovered = nil, nil
			}
		}, "full-crash ask position: (db1 db2 db3)", nil},
		{"without a grastate.dat the most advanced founds a new history", func(t fixture) {
			for i := range 3 {
				r := t.Readings[t.node(i+1).ID]
				r.State.Grastate.Value, r.Recovered = nil, &history.Position{UUID: stateID, Seqno: int64(100 + i)}
			}
		}, "full-crash act bootstrap db3", []string{"get an SST"}},
		{
			"a grastate.dat cannot be read",
			func(t fixture) { t.Readings["db1:3306"].State.Grastate.Unknown = "permission denied" },
			"full-crash refused words db1 is dead: grastate-unknown",
			[]string{"permission denied"},
		},
		{"a recovery failed", func(t fixture) {
			t.Readings["db1:3306"].Err = errors.New("its position cannot be recovered: disk full")
		}, "full-crash ask words db1 is dead", []string{"disk full"}},
		{"a server runs", func(t fixture) { t.running(3) }, "full-crash watch: no-group (db3)", []string{"process 4711", "instead full-crash act service-stop db3"}},
		{"a server waits for a member that is lost", func(t fixture) { t.running(1); t.unreadable(3); t.declare("db3 is dead") }, "full-crash act service-stop db1", nil},
		{"another one that waited for the same group was stopped", func(t fixture) {
			t.running(3)
			t.Choices.Agreed = map[steps.Order]time.Time{{Node: "db3:3306", Action: service.Stop}: noon}
		}, "full-crash act service-stop db3", nil},
		{"that was in an earlier crash, and it has been in the group since", func(t fixture) {
			t.running(3)
			t.node(3).Member = noon.Add(-time.Minute)
			t.Choices.Agreed = map[steps.Order]time.Time{{Node: "db3:3306", Action: service.Stop}: noon.Add(-time.Hour / 2)}
		}, "full-crash watch: no-group (db3)", nil},
		{"another one that waited for the same group had to be killed", func(t fixture) {
			t.running(3)
			t.node(3).Sample.At = noon.Add(-time.Minute)
			t.Choices.Agreed = map[steps.Order]time.Time{{Node: "db3:3306", Action: service.Stop}: noon, {Node: "db3:3306", Action: service.Kill}: noon}
		}, "full-crash act service-kill db3", nil},
		{"a server answers and is in no group", func(t fixture) {
			t.node(3).Link = model.LinkUp
			t.status(3, "wsrep_cluster_status", "Disconnected", "wsrep_connected", "OFF", "wsrep_local_state", "0")
		}, "full-crash watch: no-group (db3)", nil},
		{"an arbitrator runs", func(t fixture) {
			t.Readings["db3:3306"].State.Arbitrators.Value = []host.Arbitrator{{PID: "99", Group: "shop", Name: "garb"}}
		}, "full-crash watch: stop-arbitrator; db3", []string{"repl_proto_ver: 127", "systemctl stop garb", "kill 99"}},
		{"an arbitrator of another cluster runs", func(t fixture) {
			t.Readings["db3:3306"].State.Arbitrators.Value = []host.Arbitrator{{PID: "99", Group: "books"}}
		}, "full-crash act mark-bootstrap db2", nil},
		{"whether one runs is not known", func(t fixture) { t.Readings["db3:3306"].State.Arbitrators.Unknown = "hidden" }, "full-crash refused: arbitrator-unknown; db3", nil},
		{"an arbitrator was a member", func(t fixture) { t.addArbitrator() }, "full-crash ask words all members are stopped", []string{"pgrep garbd", "arbitrators in the last Primary Component 1"}},
		{"an arbitrator was declared stopped", func(t fixture) { t.addArbitrator(); t.declare("all members are stopped") }, "full-crash act mark-bootstrap db2", nil},
		{"a member that is not known here", func(t fixture) {
			t.Readings["db1:3306"].State.Options.Value.Values["wsrep_cluster_address"] = "gcomm://db1,db2:4567,db3,10.0.0.9?pc.weight=2"
		}, "full-crash ask words all members are stopped", []string{"db1 wsrep_cluster_address 10.0.0.9"}},
		{"the last view had more members", func(t fixture) { t.setGvwstate(1, 1, 2, 3, 4) }, "full-crash ask words all members are stopped", []string{"db1 gvwstate.dat 4 members in its last view, but only 3 nodes are known", "systemctl stop garb"}},
		{"an arbitrator stands in the error logs only", func(t fixture) {
			for i := range 3 {
				t.Logs[t.node(i+1).ID] = logOf(i, []model.Member{{Name: "db1"}, {Name: "db2"}, {Name: "db3"}, {Name: "garb"}})
			}
		}, "full-crash ask words all members are stopped", []string{"by the error logs garb", "systemctl stop garb"}},
		{"the logs name a node whose own log is not known", func(t fixture) {
			t.Logs = map[string]*splitbrain.Log{"db1:3306": logOf(0, []model.Member{{Name: "db1"}, {Name: "db2"}, {Name: "old-name-of-db3"}})}
		}, "full-crash act mark-bootstrap db2", nil},
		{"it was declared gone", func(t fixture) {
			t.Readings["db1:3306"].State.Options.Value.Values["wsrep_cluster_address"] = "gcomm://db1,10.0.0.9"
			t.declare("all members are stopped")
		}, "full-crash act mark-bootstrap db2", nil},
		{
			"a member is not accepted", func(t fixture) { t.node(3).Failure.Kind = model.FailNotAccepted },
			"locked-out refused words db3 is dead: unaccepted; db3",
			[]string{"galeratop accept db3:3306"},
		},
		{"a server does not let us in", func(t fixture) { t.node(3).Failure.Kind = model.FailAccess }, "locked-out refused: rejected; db3", []string{"It may be Primary"}},
		{"a server that runs is not declared dead", func(t fixture) { t.running(3); t.declare("db3 is dead") }, "full-crash watch: no-group (db3)", nil},
		{
			"they were in a split brain", func(t fixture) { t.splitViews() },
			"full-crash ask side: split-last-seen (db1 db2 db3)",
			[]string{"cannot be compared", "give up db1,", "give up db2 and db3,"},
		},
		{"a side of a split brain was chosen", func(t fixture) {
			t.splitViews()
			t.Choices.Keep, t.Choices.Losers = "db1:3306", []string{"db2:3306", "db3:3306"}
		}, "full-crash act mark-bootstrap db1", []string{"its writes were given up"}},
		{"their logs are gone, and each side's last views have no member in common", func(t fixture) {
			t.setGvwstate(1, 1)
			t.setGvwstate(2, 2, 3)
			t.setGvwstate(3, 2, 3)
			clear(t.Logs)
		}, "full-crash ask side: split-on-disk (db1 db2 db3)", []string{
			"give up db1,", "give up db2 and db3,",
		}},
		{"a side that crashed apart was given up", func(t fixture) {
			t.setGvwstate(1, 1)
			t.setGvwstate(2, 2, 3)
			t.setGvwstate(3, 2, 3)
			clear(t.Logs)
			t.Choices.Losers = []string{"db2:3306", "db3:3306"}
		}, "full-crash act mark-bootstrap db1", nil},
		{
			"their logs are gone, and two are marked as the last of a group",
			func(t fixture) { t.safe(1); t.safe(3); clear(t.Logs) },
			"full-crash ask side: split-on-disk (db1 db2 db3)", nil,
		},
		{"two are marked, and the logs say that they were together", func(t fixture) { t.safe(1); t.safe(3) }, "full-crash act mark-bootstrap db2", nil},
		{"their last views have other members by the same logs", func(t fixture) { t.setGvwstate(1, 1); t.setGvwstate(2, 2, 3); t.setGvwstate(3, 2, 3) }, "full-crash act mark-bootstrap db2", nil},
		{"a last view names members that came back since", func(t fixture) {
			t.setGvwstate(1, 1, 8, 9)
			t.setGvwstate(2, 2, 3)
			t.setGvwstate(3, 2, 3)
			clear(t.Logs)
		}, "full-crash act mark-bootstrap db2", nil},
		{"not yet asked", func(t fixture) { t.node(3).Link = model.LinkConnecting }, "blind watch: connecting; db3", nil},
		{"a stale view", func(t fixture) { t.Stale = "the last sample of the cluster is 9s old: too old to act on" }, "blind refused: stale", []string{"9s old"}},
		{"nothing known", func(t fixture) { t.Snapshot.Nodes = nil }, "blind refused: no-data", nil},
		{"no host access", func(t fixture) { t.Hosts = nil }, "full-crash ask words all members are stopped", nil},
		{"no host access, and all are stopped", func(t fixture) {
			t.Hosts = nil
			t.declare(allStoppedWords)
		}, "full-crash watch: bootstrap-by-hand", []string{"db3: galera_recovery", "galera_new_cluster", "--ssh db1"}},
		{"nobody was ever seen to answer", func(t fixture) {
			for _, n := range t.Snapshot.Nodes {
				n.Sample, n.Name = nil, n.Address
			}
		}, "full-crash act mark-bootstrap db2", nil},
	} {
		w := allCrashed()
		c.change(w)
		m := w.next()
		expect(t, c.name, m, c.begins, c.words...)
		if m.Question == nil || m.Question.Need != steps.NeedSide {
			continue
		}
		if keep, losers := newWorld(w.Evidence).resolveChoice(m.Question.Answers[0]); keep == "" || len(losers) == 0 {
			t.Errorf("%s: the answer %s chooses nothing", c.name, m.Question.Answers[0])
		}
	}
}

func (t fixture) safe(i int) { t.Readings[t.node(i).ID].State.Grastate.Value.SafeToBootstrap = true }

// decided records a split brain in which db1 was kept and db3 given up.
func (t fixture) decided() {
	t.Snapshot.Partings = []model.Parting{{Sides: []model.PartedSide{{Nodes: []string{"db1:3306"}}, {Nodes: []string{"db3:3306"}, GivenUp: true}}}}
	t.Choices.Losers = []string{"db3:3306"}
}

// setGvwstate gives a crashed node its last view.
func (t fixture) setGvwstate(i int, members ...int) {
	g := &host.Gvwstate{Me: strconv.Itoa(i)}
	for _, m := range members {
		g.Members = append(g.Members, strconv.Itoa(m))
	}
	t.Readings[t.node(i).ID].State.Gvwstate.Value = g
}

// addArbitrator adds a member without an address to the last view.
func (t fixture) addArbitrator() {
	for i := range t.Snapshot.Nodes {
		t.status(i+1, "wsrep_cluster_size", "4", "wsrep_incoming_addresses", "db1:3306,db2:3306,db3:3306,")
		t.node(i + 1).Sample.Slow.Members = nil
	}
}

// splitViews puts db1 and the others into separate Primary Components.
func (t fixture) splitViews() {
	t.view(1)
	t.view(2, 3)
}

func TestCommitsThatWereNotOnAnyDiskMayBeLost(t *testing.T) {
	const lost = "before a crash may be lost"
	running := func(t fixture, value string) {
		for _, n := range t.Snapshot.Nodes {
			n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{flushVariable: value}}
		}
	}
	for _, c := range []struct {
		name   string
		change func(fixture)
		says   string // "" for nothing
	}{
		{"they ran with 2", func(t fixture) { running(t, "2") }, lost + ": db1, db2 and db3 did not flush each commit to disk"},
		{"they ran with 1", func(t fixture) { running(t, "1") }, ""},
		{"PXC 5.7 ran with 1, and with a binary log", func(t fixture) {
			running(t, "1")
			r := t.Readings["db3:3306"]
			r.Flavour, r.Installed.Release = model.FlavourPXC, 50718
			r.State.Options.Value.Values["log_bin"] = ""
		}, lost + ": PXC 5.7 with a binary log"},
		{"they ran with 1, and the files say 0", func(t fixture) {
			running(t, "1")
			t.Readings["db1:3306"].State.Options.Value.Values[flushVariable] = "0"
		}, ""},
		{"nobody watched, and one file says 0", func(t fixture) {
			running(t, "")
			t.Readings["db3:3306"].State.Options.Value.Values[flushVariable] = "0"
		}, lost + ": db3 did not flush"},
		{"nobody watched, and the files say nothing", func(t fixture) { running(t, "") }, ""},
		{"nobody watched, and a file cannot be read", func(t fixture) {
			running(t, "")
			t.Readings["db3:3306"].State.Options = host.Part[host.Options]{Unknown: "permission denied"}
		}, lost + ", unless " + flushVariable + " was 1 on db3"},
		{"the most advanced was stopped in order, and the others went on", func(t fixture) { running(t, "0"); t.read(1, 1010) }, lost + ": db2 and db3 did not flush"},
		{"the most advanced was the last to be stopped in order", func(t fixture) { running(t, "0"); t.read(1, 1010); t.safe(1) }, ""},
	} {
		w := allCrashed()
		c.change(w)
		m := w.next()
		if text := moveText(m); strings.Contains(text, lost) != (c.says != "") || !strings.Contains(text, c.says) {
			t.Errorf("%s:\n%s", c.name, text)
		}
	}
}

func TestTheFirstNodeIsAlwaysTheMostAdvanced(t *testing.T) {
	testkit.SkipIfShort(t)
	worlds := testkit.ShortCount(5_000)
	chosen, asked, refused := 0, 0, 0
	for seed := range uint64(worlds) {
		r := rand.New(rand.NewPCG(seed, 7)) //nolint:gosec // worlds to try, no secrets
		w, best := randomCrash(r)
		m := w.next()
		switch m.Kind {
		case steps.Ask:
			asked++
		case steps.Refused:
			refused++
		}
		if m.Kind != steps.Act || !bootstraps(*m.Order) {
			continue
		}
		chosen++
		for id, known := range best.known {
			if !known {
				t.Fatalf("seed %d: %s although %s is neither read nor declared lost:\n%s", seed, signature(m), id, moveText(m))
			}
		}
		if len(best.histories) != 1 {
			t.Fatalf("seed %d: %s with %d histories:\n%s", seed, signature(m), len(best.histories), moveText(m))
		}
		if at := best.at[m.Order.Node]; at != best.most {
			t.Fatalf("seed %d: %s at seqno %d, the most advanced is at %d:\n%s", seed, signature(m), at, best.most, moveText(m))
		}
	}
	t.Logf("%d worlds: %d chosen, %d asked, %d refused", worlds, chosen, asked, refused)
	if chosen < worlds/20 || asked < worlds/20 || refused < worlds/500 {
		t.Errorf("the worlds are too much alike: %d chosen, %d asked, %d refused of %d", chosen, asked, refused, worlds)
	}
}

// truth holds the facts of a generated world.
type truth struct {
	known     map[string]bool
	at        map[string]int64 // seqno of the candidates
	histories map[string]bool
	most      int64
}

func randomCrash(r *rand.Rand) (fixture, truth) {
	n := 3 + r.IntN(5)
	w := newFixture(n)
	w.goneAll()
	out := truth{known: map[string]bool{}, at: map[string]int64{}, histories: map[string]bool{}, most: -1}
	for i := 1; i <= n; i++ {
		id, name := w.node(i).ID, w.node(i).Name
		seqno := int64(1000 + r.IntN(6))
		uuid := stateID
		if r.IntN(20*n) == 0 {
			uuid = foreign
		}
		candidate := false
		switch r.IntN(12 + 4*n) {
		case 0: // never read
		case 1:
			w.unreadable(i)
		case 2:
			w.read(i, -1) // not recovered
		case 3:
			rd := w.crashed(i, seqno)
			rd.State.Grastate.Value, rd.State.Empty = nil, true
			out.known[id] = true
		case 4:
			w.crashed(i, seqno).State.Leftovers.Value = []string{"sst_in_progress"}
			out.known[id] = true
		case 5:
			w.running(i)
		case 6, 7, 8, 9, 10, 11:
			rd := w.read(i, seqno)
			rd.State.Grastate.Value.UUID = uuid
			out.known[id], candidate = true, true
		default:
			rd := w.crashed(i, seqno)
			rd.Recovered.UUID = uuid
			if r.IntN(4) == 0 {
				rd.State.Grastate.Value.UUID = zero
			}
			out.known[id], candidate = true, true
		}
		if rd := w.Readings[id]; rd != nil && rd.State.Grastate.Value != nil && r.IntN(3) == 0 {
			rd.State.Grastate.Value.SafeToBootstrap = true
		}
		dead := r.IntN(6) == 0
		if dead {
			w.declare(name + " is dead")
		}
		runs := w.Readings[id] != nil && w.Readings[id].State.Server.Value.Running
		if dead && !runs {
			out.known[id] = true
			candidate = false
		} else if _, ok := out.known[id]; !ok {
			out.known[id] = false
		}
		if candidate {
			out.at[id] = seqno
			out.histories[uuid] = true
			out.most = max(out.most, seqno)
		}
	}
	return w, out
}

func TestAReadOnlyConsoleChangesNothing(t *testing.T) {
	w := allCrashed()
	w.Session = actions.Session{Cluster: "shop", ReadOnly: true}
	expect(t, "read-only", w.next(), "full-crash refused", "read-only")
}

func TestAHostThatAnswersButShowsNothingCanBeDeclaredLost(t *testing.T) {
	w := allCrashed()
	state := w.Readings["db3:3306"].State
	state.Server.Unknown, state.Arbitrators.Unknown = "denied", "denied"
	w.declare("db3 is dead")
	if m := w.next(); m.Kind != steps.Act {
		t.Errorf("%s: %s", m.Code, m.Means)
	}
}
