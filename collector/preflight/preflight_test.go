package preflight

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/preflight/trial"
	"github.com/galeratop/galeratop/internal/testkit/reasontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

const (
	stateID = "11111111-1111-1111-1111-111111111111"
	nothing = "00000000-0000-0000-0000-000000000000"
)

// change modifies the base case: a cleanly stopped node and two members that listen but cannot be queried.
type change func(*Facts)

func stopped(changes ...change) *Facts {
	f := &Facts{
		Name: "db3",
		State: &host.State{
			DataDir:  host.Part[host.DataDir]{Value: host.DataDir{Path: "/var/lib/mysql"}},
			Grastate: host.Part[*host.Grastate]{Value: &host.Grastate{Position: history.Position{UUID: stateID, Seqno: 500}}},
			Disk:     host.Part[host.Disk]{Value: host.Disk{Free: 10 << 30}},
		},
		Options: host.Part[host.Effective]{Value: host.Effective{Values: map[string]string{
			"wsrep_on": "TRUE", "wsrep_provider": "/usr/lib/libgalera_smm.so", "wsrep_cluster_name": "shop",
			"wsrep_cluster_address": "gcomm://db1,db2,db3",
		}}},
		Provider:   host.Part[bool]{Value: true},
		OwnSize:    host.Part[int64]{Value: 1 << 30},
		Peers:      []Peer{{Address: "db1:4567", From: FromAddress, Answer: Listens}, {Address: "db2:4567", From: FromAddress, Answer: Listens}},
		NotQueried: "access denied",
	}
	for _, c := range changes {
		c(f)
	}
	return f
}

func option(name, value string) change {
	return func(f *Facts) { f.Options.Value.Values[name] = value }
}

// unclear makes an option ambiguous.
func unclear(name string, printed ...string) change {
	return func(f *Facts) {
		delete(f.Options.Value.Values, name)
		f.Options.Value.Unclear = map[string][]string{name: printed}
	}
}

func grastate(uuid string, seqno int64, safe bool) change {
	return func(f *Facts) {
		f.State.Grastate.Value = &host.Grastate{Position: history.Position{UUID: uuid, Seqno: seqno}, SafeToBootstrap: safe}
	}
}

func noGrastate(f *Facts) { f.State.Grastate.Value = nil }

func empty(f *Facts) { f.Empty.Value, f.State.Grastate.Value = true, nil }

func peers(answers ...Answer) change {
	return func(f *Facts) {
		for i := range f.Peers {
			f.Peers[i].Answer = answers[i]
		}
	}
}

const stranger = "77777777-0000-11f0-9b1e-8e0d5e3c1a77"

func lists(member string) change {
	return func(f *Facts) {
		option("wsrep_cluster_address", "gcomm://"+member)(f)
		f.Peers = []Peer{{Address: member, From: FromAddress, Answer: Silent}}
	}
}

func othersCalled(name string) change { return func(f *Facts) { f.ClusterNames = []string{name} } }

func noPeers(f *Facts) { f.Peers = nil }

func bootstrapping(f *Facts) { f.Bootstrapping = true }

func acceptSST(f *Facts) { f.AcceptSST = true }

func runs(f *Facts) { f.State.Server.Value.Running = true }

func view(members ...string) change {
	return func(f *Facts) { f.State.Gvwstate.Value = &host.Gvwstate{Me: "a", Members: members} }
}

func size(bytes int64) change { return func(f *Facts) { f.Size = model.N(bytes) } }

func at(peer int, uuid string, seqno int64) change {
	return func(f *Facts) { f.Peers[peer].Position = &history.Position{UUID: uuid, Seqno: seqno} }
}

// node is a member that answers over SQL and holds the write-sets 100 to 1000.
func node(name, status string, state model.State, members string) *model.Node {
	s := &model.Sample{}
	s.Server.NodeName, s.Server.Incoming, s.Server.ClusterName = name, name+":3306", "shop"
	s.Status = model.Status{
		ClusterStatus: status, ClusterSize: model.N(int64(len(strings.Split(members, ",")))), LocalState: model.N(int64(state)), ConfID: model.N(7),
		IncomingAddrs: members, Ready: model.On, ClusterStateUUID: stateID, LocalStateUUID: stateID,
		LastCommitted: model.N(1000), CachedDownto: model.N(100), Segment: model.N(0),
	}
	if status != model.Primary {
		s.Status.ConfID = model.N(-1)
	}
	return &model.Node{ID: name + ":3306", Name: name, Address: name + ":3306", Link: model.LinkUp, Sample: s}
}

func answering(nodes ...*model.Node) change {
	return func(f *Facts) {
		f.NotQueried = ""
		f.Snapshot = &model.Snapshot{Nodes: nodes}
		for _, n := range nodes {
			n.Rates.Committed = model.R(10)
		}
		galera.Complete(f.Snapshot)
	}
}

// group is db1 and db2 as a healthy cluster.
func group() change {
	const members = "db1:3306,db2:3306"
	return answering(node("db1", model.Primary, model.StateSynced, members), node("db2", model.Primary, model.StateSynced, members))
}

func as(self *model.Node, others ...*model.Node) change {
	return func(f *Facts) {
		answering(append(others, self)...)(f)
		f.Self = self.ID
	}
}

func TestWhatAStartWouldDo(t *testing.T) {
	const emptyAddress, down = "gcomm://", Closed
	for _, c := range []struct {
		name   string
		f      *Facts
		kind   Kind
		code   Code
		reason string
	}{
		{"inside the window", stopped(group()), JoinIST, CodeSafe, "forecast: db"},
		{"outside of it", stopped(group(), grastate(stateID, 50, false)), JoinSST, CodeConsent, "forecast: gcache 57"},
		{
			"outside of it, agreed", stopped(group(), grastate(stateID, 50, false), acceptSST, size(5<<30)), JoinSST,
			CodeSafe, "forecast: 5.0 GiB",
		},
		{"no grastate.dat", stopped(group(), noGrastate), JoinSST, CodeConsent, "forecast: no grastate.dat"},
		{"an empty directory", stopped(group(), empty), JoinSST, CodeConsent, "forecast: empty"},
		{"no history", stopped(group(), grastate(nothing, -1, false)), JoinSST, CodeConsent, "forecast: grastate.dat history"},
		{"another history", stopped(group(), grastate("22222222-2222-2222-2222-222222222222", 5, false)), JoinSST, CodeConsent, "forecast: another history"},
		{"a transfer broke off", stopped(group(), func(f *Facts) { f.State.Leftovers.Value = []string{"sst_in_progress"} }), JoinSST, CodeConsent, "forecast: interrupted"},
		{"too little room", stopped(group(), noGrastate, size(20<<30), acceptSST), Fails, CodeDown, "no-room: 20 GiB 128 MiB 11 GiB"},
		{"just enough room", stopped(group(), noGrastate, size(10<<30)), JoinSST, CodeConsent, "forecast: 90%"},
		{"crashed", stopped(group(), grastate(stateID, -1, false)), Join, CodeUnknown, "forecast: --recover-position"},
		{"crashed and recovered", stopped(group(), grastate(stateID, -1, false), func(f *Facts) {
			f.Recovered = placeIn(stateID, 600)
		}), JoinIST, CodeSafe, "forecast: db"},
		{"recovered something else", stopped(group(), grastate(stateID, -1, false), func(f *Facts) {
			f.Recovered = placeIn(nothing, -1)
		}), JoinSST, CodeConsent, "forecast: match history"},
		{"ahead of the group", stopped(group(), grastate(stateID, 1005, false)), Refused, CodeDown, "forecast: 5 ahead"},
		{"no donor", stopped(answering(node("db1", model.Primary, model.StateDonor, "db1:3306")), noGrastate), Waits, CodeDown, "forecast: Synced"},
		{"another name", stopped(group(), option("wsrep_cluster_name", "store")), Refused, CodeDown, "other-name: store db1 shop"},
		{
			"another name and history",
			stopped(group(), option("wsrep_cluster_name", "store"), grastate(stranger, -1, false)),
			Refused, CodeDown, "other-cluster: store db1 shop",
		},
		{
			"another name and other members",
			stopped(group(), option("wsrep_cluster_name", "store"), lists("web1:4567")),
			Refused, CodeDown, "other-cluster: store db1 shop",
		},
		{
			"another name, as the first",
			stopped(bootstrapping, peers(down, down), at(0, stateID, 5), othersCalled("store")),
			SecondCluster, CodeHarm, "other-name: shop store",
		},
		{
			"another name and history, as the first",
			stopped(bootstrapping, peers(down, down), at(0, stranger, 5), othersCalled("store")),
			SecondCluster, CodeHarm, "other-cluster: shop store",
		},
		{"no Primary Component", stopped(answering(node("db1", model.NonPrimary, model.StateInitialized, "db1:3306"))), Waits, CodeDown, "no-primary: db1"},
		{
			"a split cluster", stopped(answering(node("db1", model.Primary, model.StateSynced, "db1:3306"), node("db2", model.Primary, model.StateSynced, "db2:3306"))),
			Unknown, CodeUnknown, "split-brain: 2",
		},
		{"a restart of one that runs", stopped(runs, as(node("db3", model.Primary, model.StateSynced, "db1:3306,db3:3306"), node("db1", model.Primary, model.StateSynced, "db1:3306,db3:3306"))), JoinIST, CodeSafe, "forecast: db1"},
		{"a restart of the last that runs", stopped(runs, view("a"), peers(down, down), as(node("db3", model.Primary, model.StateSynced, "db3:3306"))), Fails, CodeDown, "all-down"},

		{"nobody can log in", stopped(), Join, CodeUnknown, "member-listens: db1:4567 db2:4567"},
		{
			"nobody can log in, and it runs", stopped(runs, grastate(stateID, -1, false)),
			Join, CodeUnknown, "member-listens: running",
		},
		{"nobody can log in, a copy is agreed to", stopped(acceptSST), Join, CodeSafe, "member-listens"},
		{"nobody can log in, no data", stopped(empty), JoinSST, CodeConsent, "member-listens: empty disk unknown"},
		{"silence", stopped(peers(Silent, Silent)), Unknown, CodeUnknown, "member-unreachable"},
		{"half silence", stopped(peers(down, Unreachable)), Unknown, CodeUnknown, "member-unreachable: db2:4567"},
		{"an unknown name", stopped(peers(down, Unresolved)), Unknown, CodeUnknown, "member-unreachable: db2:4567"},
		{"nobody alive", stopped(peers(down, down)), Fails, CodeDown, "all-down"},
		{"a view that waits", stopped(peers(down, down), view("a", "b", "c")), Waits, CodeDown, "saved-view: 3"},
		{"a view that is not used", stopped(peers(down, down), view("a", "b", "c"), option("wsrep_provider_options", "pc.recovery = false;")), Fails, CodeDown, "all-down"},
		{
			"a view of its own", stopped(peers(down, down), view("a"), grastate(stateID, 5, true)), Bootstrap, CodeSafe,
			"left-last: itself",
		},
		{"a view of its own beside others", stopped(view("a"), group()), Unknown, CodeUnknown, "restores-primary: db1 db2"},
		{"a view of its own beside others whom it does not reach", stopped(view("a"), group(), peers(down, Silent)), SecondCluster, CodeHarm, "restores-primary: db1 db2"},

		{"empty address, others alive, left first", stopped(option("wsrep_cluster_address", emptyAddress)), Refused, CodeDown, "not-safe"},
		{"empty address, others alive, left last", stopped(option("wsrep_cluster_address", emptyAddress),
			grastate(stateID, 500, true)), SecondCluster, CodeHarm, "others-alive: db1:4567 db2:4567"},
		{"empty address, others alive, new directory", stopped(option("wsrep_cluster_address", emptyAddress), noGrastate, group()), SecondCluster, CodeHarm, "others-alive: (db1, db2)"},
		{"empty address, others alive, empty directory", stopped(option("wsrep_cluster_address", emptyAddress), empty), SecondCluster, CodeHarm, "others-alive"},
		{"empty address, others without quorum", stopped(option("wsrep_cluster_address", emptyAddress), noGrastate, peers(Silent, Silent), answering(node("db1", model.NonPrimary, model.StateInitialized, "db1:3306"))), SecondCluster, CodeHarm, "others-alive: (db1)"},
		{"empty address, grastate.dat unreadable", stopped(option("wsrep_cluster_address", emptyAddress), func(f *Facts) { f.State.Grastate.Unknown = "denied" }), SecondCluster, CodeHarm, "others-alive: denied"},
		{"empty address, silence", stopped(option("wsrep_cluster_address", emptyAddress), grastate(stateID, 500, true),
			peers(Silent, down)), Unknown, CodeUnknown, "members-unknown: db1:4567"},
		{"empty address, nobody known", stopped(option("wsrep_cluster_address", emptyAddress),
			grastate(stateID, 500, true), noPeers), Unknown, CodeUnknown, "members-unknown"},
		{"empty address, nobody alive, left last", stopped(option("wsrep_cluster_address", emptyAddress),
			grastate(stateID, 500, true), peers(down, down)), Bootstrap, CodeConsent, "left-last"},
		{"empty address, nobody alive, new directory", stopped(option("wsrep_cluster_address", emptyAddress), noGrastate, peers(down, down)), Unknown, CodeUnknown, "no-data"},
		{"empty address, runs in a group", stopped(option("wsrep_cluster_address", emptyAddress), runs, as(node("db3", model.Primary, model.StateSynced, "db1:3306,db3:3306"), node("db1", model.Primary, model.StateSynced, "db1:3306,db3:3306"))), Refused, CodeDown, "not-safe"},
		{"empty address, runs, not asked", stopped(option("wsrep_cluster_address", emptyAddress), runs), SecondCluster, CodeHarm, "others-alive: unless running"},
		{"wildcard address, left first", stopped(option("wsrep_cluster_address", "gcomm://0.0.0.0")), SecondCluster, CodeHarm, "others-alive: skips"},
		{"only options in the address", stopped(option("wsrep_cluster_address", "gcomm://?pc.wait_prim=yes")), SecondCluster, CodeHarm, "others-alive: skips"},
		{"wildcard address, nobody alive, left first", stopped(option("wsrep_cluster_address", "gcomm://0.0.0.0"), peers(down, down)), LosesWrites, CodeHarm, "not-safe"},
		{"a list that begins with nobody", stopped(option("wsrep_cluster_address", "gcomm://,db1,db2")), SecondCluster, CodeHarm, "others-alive: skips"},
		{"a list that begins with every address", stopped(option("wsrep_cluster_address", "gcomm://0.0.0.0:4567,db1,db2")), SecondCluster, CodeHarm, "others-alive: skips"},
		{
			"wsrep_new_cluster in a file", stopped(option("wsrep_new_cluster", "TRUE"), grastate(stateID, 500, true)),
			SecondCluster, CodeHarm, "others-alive: wsrep_new_cluster",
		},
		{"left behind by a script", stopped(func(f *Facts) {
			f.State.Bootstraps.Value = "/run/x is there"
		}, grastate(stateID, 500, true)), SecondCluster, CodeHarm, "others-alive: /run/x"},

		{
			"as the first, others alive", stopped(bootstrapping, grastate(stateID, 500, true)), SecondCluster, CodeHarm,
			"others-alive: first",
		},
		{
			"as the first, nobody alive, left last", stopped(bootstrapping, grastate(stateID, 500, true), peers(down, down)),
			Bootstrap, CodeSafe, "left-last: safe_to_bootstrap 1",
		},
		{"as the first, nobody alive, left first", stopped(bootstrapping, peers(down, down)), Refused, CodeDown, "not-safe"},
		{"as the first, another is newer", stopped(bootstrapping, grastate(stateID, 500, true), peers(down, down),
			at(1, stateID, 501)), LosesWrites, CodeHarm, "behind: db2:4567 " + stateID + ":501"},
		{"as the first, another is older", stopped(bootstrapping, grastate(stateID, 500, true), peers(down, down),
			at(1, stateID, 499)), Bootstrap, CodeSafe, "left-last"},
		{
			"as the first, another has data", stopped(bootstrapping, empty, peers(down, down), at(0, stateID, 1)),
			LosesWrites, CodeHarm, "behind: db1:4567",
		},
		{
			"as the first, crashed", stopped(bootstrapping, grastate(stateID, -1, true), peers(down, down)), Unknown,
			CodeUnknown, "position-unknown",
		},
		{"as the first, without an address", stopped(bootstrapping, option("wsrep_cluster_address", ""),
			grastate(stateID, 500, true), peers(down, down)), Bootstrap, CodeSafe, "left-last: first"},

		{"grastate.dat is elsewhere", stopped(bootstrapping, option("wsrep_data_home_dir", "/srv/galera")), SecondCluster, CodeHarm, "others-alive: grastate.dat /srv/galera"},
		{
			"a server on another port", stopped(bootstrapping, grastate(stateID, 500, true), peers(down, Serves)), Unknown,
			CodeUnknown, "members-unknown: db2:4567",
		},
		{"an unknown variable beside others", stopped(func(f *Facts) { f.Options.Value.Faults = []string{"mariadbd: unknown variable 'x=1'"} }, option("wsrep_cluster_address", emptyAddress), noGrastate), SecondCluster, CodeHarm, "others-alive: 'x=1'"},
		{"no library beside others", stopped(func(f *Facts) { f.Provider.Value = false }, option("wsrep_cluster_address", emptyAddress), noGrastate), SecondCluster, CodeHarm, "others-alive: library"},
		{"an unknown variable", stopped(func(f *Facts) { f.Options.Value.Faults = []string{"mariadbd: unknown variable 'x=1'"} }, option("wsrep_cluster_address", emptyAddress)), Fails, CodeDown, "bad-options: 'x=1'"},
		{"no server", stopped(func(f *Facts) { f.Options.Unknown = "mariadbd does not exist on this host" }), Unknown, CodeUnknown, "options-unknown: mariadbd"},
		{"wsrep_on is OFF", stopped(option("wsrep_on", "FALSE")), WithoutGalera, CodeHarm, "galera-off: wsrep_on"},
		{"no provider", stopped(option("wsrep_provider", "none")), WithoutGalera, CodeHarm, "galera-off: wsrep_provider"},
		{"no part for clusters", stopped(func(f *Facts) { f.MissingPackage = "mariadb-server-galera" }), Fails, CodeDown, "package-missing: mariadb-server-galera"},
		{"no library", stopped(func(f *Facts) { f.Provider.Value = false }), Fails, CodeDown, "library-missing"},
		{"no address", stopped(option("wsrep_cluster_address", "")), Fails, CodeDown, "no-address"},
		{"an option that is unclear", stopped(unclear("wsrep_provider", "ON", "ON")), Unknown, CodeUnknown, "option-unclear: wsrep_provider ON ON"},
		{"an option that is not told", stopped(unclear("wsrep_on")), Unknown, CodeUnknown, "option-unclear: wsrep_on"},
		{"two addresses, one of which founds", stopped(unclear("wsrep_cluster_address", "gcomm://db1,db2", "gcomm://")), SecondCluster, CodeHarm, "others-alive: no member"},
		{"what founds cannot be read", stopped(func(f *Facts) { f.State.Bootstraps.Unknown = "denied" }), Unknown, CodeUnknown, "bootstrap-unknown: denied"},
		{
			"it may be running", stopped(func(f *Facts) { f.State.Server.Unknown, f.AcceptSST = "hidden", true }),
			Unknown, CodeUnknown, "server-unknown: hidden",
		},
		{
			"it may be running, guarded", stopped(func(f *Facts) { f.State.Server.Unknown, f.Guard = "hidden", true }),
			Join, CodeSafe, "member-listens",
		},
		{"no gcomm", stopped(option("wsrep_cluster_address", "db1,db2")), Fails, CodeDown, "bad-address: db1,db2"},
		{"only itself", stopped(option("wsrep_cluster_address", "gcomm://db3"), noPeers), Fails, CodeDown, "only-itself"},
	} {
		v := Decide(c.f)
		if v.Kind != c.kind || v.Code != c.code || !reasontest.Matches(v.Reason, v.Text, c.reason) {
			t.Errorf("%s: %s (%d), %s: %s", c.name, v.Kind, v.Code, v.Reason, v.Text)
		}
		if len(v.Do) == 0 || v.Do[0] == "" || len(v.Evidence) == 0 {
			t.Errorf("%s: nothing to do, or no evidence: %+v", c.name, v)
		}
	}
}

func TestAGuardStopsOnlyWhatCouldDoHarm(t *testing.T) {
	crashed, givenUp := grastate(stateID, 1, false), func(f *Facts) { f.GivenUp = true }
	const emptyAddress = "gcomm://"
	guard := func(f *Facts) { f.Guard = true }
	primary := func(name string) *model.Node { return node(name, model.Primary, model.StateSynced, name+":3306") }
	for name, c := range map[string]struct {
		f    *Facts
		code Code
	}{
		"nobody alive":           {stopped(guard, peers(Closed, Closed)), CodeSafe},
		"a view that waits":      {stopped(guard, peers(Closed, Closed), view("a", "b")), CodeSafe},
		"silence":                {stopped(guard, peers(Silent, Silent)), CodeSafe},
		"a full copy":            {stopped(guard, group(), noGrastate), CodeSafe},
		"given up, so an SST":    {stopped(guard, group(), crashed, givenUp), CodeConsent},
		"refused":                {stopped(guard, option("wsrep_cluster_address", emptyAddress)), CodeDown},
		"refused, nobody alive":  {stopped(guard, bootstrapping, peers(Closed, Closed)), CodeSafe},
		"fails, and founds":      {stopped(guard, option("wsrep_cluster_address", emptyAddress), func(f *Facts) { f.Options.Value.Faults = []string{"x"} }), CodeDown},
		"fails, options unclear": {stopped(guard, unclear("wsrep_cluster_address"), func(f *Facts) { f.Options.Value.Faults = []string{"x"} }), CodeDown},
		"fails, and joins":       {stopped(guard, func(f *Facts) { f.Provider.Value = false }), CodeSafe},
		"a view of its own":      {stopped(guard, view("a"), group()), CodeUnknown},
		"an unreadable view":     {stopped(guard, group(), func(f *Facts) { f.State.Gvwstate.Unknown = "x" }), CodeUnknown},
		"the right first one": {
			stopped(guard, bootstrapping, grastate(stateID, 500, true), peers(Closed, Closed)),
			CodeSafe,
		},
		"a second cluster": {stopped(guard, option("wsrep_cluster_address", emptyAddress), noGrastate), CodeHarm},
		"founding in silence": {
			stopped(guard, bootstrapping, grastate(stateID, 500, true), peers(Closed, Silent)),
			CodeUnknown,
		},
		"founding for the first": {stopped(guard, option("wsrep_cluster_address", emptyAddress), empty, peers(Closed, Closed)), CodeUnknown},
		"no Galera":              {stopped(guard, option("wsrep_on", "FALSE")), CodeHarm},
		"no options":             {stopped(guard, func(f *Facts) { f.Options.Unknown = "x" }), CodeUnknown},
		"a split cluster":        {stopped(guard, answering(primary("db1"), primary("db2"))), CodeUnknown},
		"one side of a split":    {stopped(guard, runs, as(primary("db3"), primary("db1"))), CodeHarm},
		"what founds is unknown": {stopped(guard, peers(Silent, Silent), func(f *Facts) { f.State.Bootstraps.Unknown = "x" }), CodeUnknown},
	} {
		if v := Decide(c.f); v.Code != c.code || v.Harm != (c.code != CodeSafe) {
			t.Errorf("%s: %s (%d), harm %v: %s", name, v.Kind, v.Code, v.Harm, v.Text)
		}
	}
}

// An unreachable peer never makes a start safe.
func TestSilenceIsNeverSafe(t *testing.T) {
	for _, silence := range []Answer{Silent, Unreachable, Unresolved} {
		for name, changes := range map[string][]change{
			"ordinary": nil, "as the first": {bootstrapping}, "empty address": {option("wsrep_cluster_address", "gcomm://")},
			"a view of its own": {view("a")}, "a copy is agreed to": {acceptSST}, "empty": {empty},
		} {
			for _, answers := range [][]Answer{{silence, silence}, {silence, Closed}, {Closed, silence}} {
				f := stopped(append([]change{grastate(stateID, 500, true), peers(answers...)}, changes...)...)
				if v := Decide(f); v.Code == CodeSafe || v.Unchecked == nil {
					t.Errorf("%s, %v: %+v", name, answers, v)
				}
			}
		}
	}
}

func TestWhatCouldNotBeCheckedIsListed(t *testing.T) {
	f := stopped(peers(Listens, Silent), func(f *Facts) { f.State.Disk.Unknown, f.State.Server.Unknown = "df failed", "ps failed" })
	f.Trial = &trial.Result{ProviderTried: true}
	want := []string{
		"the members over SQL: access denied", "db2:4567: no answer: down, cut off, or behind a firewall",
		"whether the server is running: ps failed", "the free space on its disk: df failed",
	}
	if got := Decide(f).Unchecked; !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestEveryVerdictHasACodeAndAMeaning(t *testing.T) {
	for _, k := range Kinds {
		if k.Meaning == "" || codeOf(k.Kind) != k.Code || !slices.ContainsFunc(Codes, func(c struct {
			Code    Code
			Meaning string
		},
		) bool {
			return c.Code == k.Code
		}) {
			t.Errorf("%+v", k)
		}
	}
}

func TestGroupAddressesAreReadAsGaleraDoes(t *testing.T) {
	for text, c := range map[string]struct {
		members         string
		founds, checked bool
	}{
		"gcomm://":                          {"", true, true},
		" gcomm:// ":                        {"", true, true},
		`"gcomm://"`:                        {"", true, true},
		"gcomm://?pc.wait_prim=no":          {"", true, false},
		"gcomm://0.0.0.0":                   {"0.0.0.0:4567", true, false},
		"gcomm://[::]:4567":                 {"[::]:4567", true, false},
		"gcomm://,":                         {"", true, false},
		"gcomm://db1":                       {"db1:4567", false, false},
		"gcomm://db1:5000, 10.0.0.2?a=b":    {"db1:5000 10.0.0.2:4567", false, false},
		"gcomm://[fe80::1]:4567,2001:db8::": {"[fe80::1]:4567 [2001:db8::]:4567", false, false},
		"gcomm://tcp://db1:4567":            {"db1:4567", false, false},
		"gcomm://0.0.0.0,db1":               {"0.0.0.0:4567 db1:4567", true, false},
		"gcomm://,db1":                      {"db1:4567", true, false},
		"gcomm:///db1,db2":                  {"db1:4567 db2:4567", true, false},
		"gcomm://db1,0.0.0.0":               {"db1:4567 0.0.0.0:4567", false, false},
		"":                                  {"", false, false},
		"db1":                               {"db1:4567", false, false},
	} {
		a := ParseGroupAddress(text, "")
		if got := strings.Join(a.Members, " "); got != c.members || a.Bootstraps() != c.founds || a.ChecksSafeFlag() != c.checked {
			t.Errorf("%q: %q founds %v checked %v", text, got, a.Bootstraps(), a.ChecksSafeFlag())
		}
	}
}

func TestTheNodesOwnListenerIsRead(t *testing.T) {
	for want, values := range map[string]map[string]string{
		"0.0.0.0:4567":   {},
		"0.0.0.0:5000":   {"wsrep_node_address": "10.0.0.1:5000"},
		"0.0.0.0:6000":   {"wsrep_provider_options": "base_port=6000"},
		"127.0.0.2:4567": {"wsrep_provider_options": "gcache.size=1G; gmcast.listen_addr = tcp://127.0.0.2:4567"},
		"[::]:4567":      {"wsrep_provider_options": "gmcast.listen_addr=tcp://[::]:4567"},
	} {
		if got := Listener(values); got != want {
			t.Errorf("%v: %q, not %q", values, got, want)
		}
	}
}

func FuzzGroupAddress(f *testing.F) {
	for _, s := range []string{"gcomm://a,b?c", "gcomm://[::1", "gcomm://", "://,:,:"} {
		f.Add(s, "4567")
	}
	f.Fuzz(func(t *testing.T, text, port string) {
		a := ParseGroupAddress(text, port)
		if a.ChecksSafeFlag() && !a.Bootstraps() {
			t.Errorf("%q is checked and does not found", text)
		}
	})
}

func placeIn(uuid string, seqno int64) *history.Position {
	return &history.Position{UUID: uuid, Seqno: seqno}
}
