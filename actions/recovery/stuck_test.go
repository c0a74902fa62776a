package recovery

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestAServerThatIgnoresTheOrderToBePrimaryIsStopped(t *testing.T) {
	w := allIsolated()
	a := newAssistant(t, w, "")
	m := a.Next()
	expect(t, "first", m, "no-primary act make-primary db2")
	a.Ended(m, actions.Result{Stage: actions.NotYet}, nil)
	for i := range 3 {
		a.store([]*inventory.Reading{w.running(i + 1)})
	}
	m = a.Next()
	if expect(t, "it changed nothing", m, "no-primary act service-stop db2"); len(m.Covers) != 2 {
		t.Errorf("the others wait for the same group, and are not stopped with it: %+v", m.Covers)
	}
}

func TestAScriptThatOutlastsItsJoinerIsNoIST(t *testing.T) {
	for name, c := range map[string]struct {
		method, size string
		scripts      []string
		lasted       time.Duration
		code         string
	}{
		"a script still runs":      {"rsync", "3", []string{"71"}, 5 * time.Minute, "stuck-donor"},
		"none runs":                {"rsync", "3", nil, 5 * time.Minute, "transfer"},
		"it has just begun":        {"rsync", "3", []string{"71"}, 5 * time.Second, "transfer"},
		"a dump needs a port":      {"mysqldump", "3", []string{"71"}, 5 * time.Minute, "transfer"},
		"another member may be it": {"rsync", "4", []string{"71"}, 5 * time.Minute, "transfer"},
	} {
		w := newFixture(3)
		for n := 1; n <= 3; n++ {
			w.status(n, "wsrep_cluster_size", c.size)
		}
		w.status(1, "wsrep_local_state", "2")
		w.status(3, "wsrep_local_state", "1")
		w.Snapshot.Node("db3:3306").Sample.Slow.Variables.Values["wsrep_sst_method"] = c.method
		w.running(1).State.Server.Value.Scripts = c.scripts
		galera.Complete(w.Snapshot)
		w.Snapshot.Transfers = []model.Transfer{
			{Donor: "db1", DonorID: "db1:3306", Joiner: "db3", JoinerID: "db3:3306", Kind: model.IST, Since: noon.Add(-c.lasted)},
		}
		if m := Next(w.Evidence); m.Code != c.code || len(m.ByHand) > 0 != (c.code == "stuck-donor") {
			t.Errorf("%s: %s with %v, not %s", name, m.Code, m.ByHand, c.code)
		}
	}
}

func TestADonorThatSendsNothingIsFoundOut(t *testing.T) {
	for name, c := range map[string]struct {
		change func(donor *inventory.Reading, transfer *model.Transfer)
		want   string
	}{
		"no script runs there":       {func(*inventory.Reading, *model.Transfer) {}, "joining act service-stop db3"},
		"a script runs there":        {func(r *inventory.Reading, _ *model.Transfer) { r.State.Server.Value.Scripts = []string{"71"} }, "joining watch"},
		"it has just begun":          {func(_ *inventory.Reading, t *model.Transfer) { t.Since = noon.Add(-5 * time.Second) }, "joining watch"},
		"an IST needs no script":     {func(_ *inventory.Reading, t *model.Transfer) { t.Kind = model.IST }, "joining watch"},
		"it may be an IST":           {func(_ *inventory.Reading, t *model.Transfer) { t.Kind = "" }, "joining watch"},
		"it was not looked at since": {func(r *inventory.Reading, _ *model.Transfer) { r.At = noon.Add(-10 * time.Minute) }, "joining ask read"},
	} {
		w := oneStopped()
		w.status(1, "wsrep_local_state", "2")
		donor := w.running(1)
		w.running(3).State.Leftovers = host.Part[[]string]{Value: []string{"sst_in_progress"}}
		galera.Complete(w.Snapshot)
		w.Snapshot.Transfers = []model.Transfer{{Donor: "db1", DonorID: "db1:3306", Joiner: "db3", JoinerID: "db3:3306", Kind: model.SST, Since: noon.Add(-5 * time.Minute)}}
		c.change(donor, &w.Snapshot.Transfers[0])
		expect(t, name, Next(w.Evidence), c.want)
	}
}

// A joiner that waits for its data may ignore a stop, so repeating it is useless.
func TestAJoinerThatIgnoresItsStopIsKilled(t *testing.T) {
	w := oneStopped()
	w.status(1, "wsrep_local_state", "2")
	w.running(1)
	w.running(3).Service = &operations.Service{Flavour: model.FlavourMariaDB, Init: operations.Systemd, Stopping: true}
	w.node(3).Sample.At = noon.Add(-time.Minute)
	galera.Complete(w.Snapshot)
	w.Snapshot.Transfers = []model.Transfer{{Donor: "db1", DonorID: "db1:3306", Joiner: "db3", JoinerID: "db3:3306", Kind: model.SST, Since: noon.Add(-5 * time.Minute)}}
	for name, work := range map[string]*model.NodeWork{"unseen": nil, "unreadable": {Unread: true}, "moves": {Rate: 1e6}} {
		w.node(3).Found.Work = work
		expect(t, name, Next(w.Evidence), "joining watch: shutting-down (db3)")
	}
	w.node(3).Found.Work = &model.NodeWork{Still: model.StallLimit}
	w.watch(time.Second)
	expect(t, "stalled before the stop", Next(w.Evidence), "joining watch: shutting-down (db3)")
	w.progress = nil
	w.watch(model.StallLimit)
	expect(t, "told to stop", Next(w.Evidence), "joining act service-kill db3")
}

// The SST into db1 never finished. It cannot be chosen, but keeping db2 must give it up too.
func TestASideWithoutWholeDataIsGivenUpWithTheOthers(t *testing.T) {
	w := allCrashed()
	w.Snapshot.Partings = []model.Parting{{Since: noon.Add(-time.Hour), Known: model.PartingLogged, Sides: []model.PartedSide{
		{Nodes: []string{"db1:3306"}}, {Nodes: []string{"db2:3306"}}, {Nodes: []string{"db3:3306"}},
	}}}
	w.Readings["db1:3306"].State.Leftovers = host.Part[[]string]{Value: []string{"sst_in_progress"}}
	keep, losers := newWorld(w.Evidence).resolveChoice("db2")
	if keep != "db2:3306" || len(losers) != 2 {
		t.Errorf("%s is kept, %v are given up", keep, losers)
	}
}

// db1 was given up before, but the only other node of its side has no data to keep in its place.
func TestAnEarlierLoserIsKeptIfItAloneHasTheDataOfItsSide(t *testing.T) {
	w := allCrashed()
	w.Snapshot.Partings = []model.Parting{{Since: noon.Add(-time.Hour), Known: model.PartingLogged, Sides: []model.PartedSide{
		{Nodes: []string{"db1:3306", "db2:3306"}}, {Nodes: []string{"db3:3306"}},
	}}}
	w.Readings["db2:3306"].State.Leftovers = host.Part[[]string]{Value: []string{"sst_in_progress"}}
	w.Choices.Losers = []string{"db1:3306"}
	keep, losers := newWorld(w.Evidence).resolveChoice("db1")
	if keep != "db1:3306" || !slices.Equal(losers, []string{"db2:3306", "db3:3306"}) {
		t.Errorf("%s is kept, %v are given up", keep, losers)
	}
}

// db1 and db3 were Primary separately, and both were given up for db2, which was never seen Primary here. Asking again
// between the two would keep undoing that answer.
func TestSidesThatWereGivenUpAreNotChosenAgain(t *testing.T) {
	w := newFixture(3)
	w.view(1)
	w.view(3)
	w.status(2, "wsrep_cluster_status", "non-Primary")
	w.goneAll()
	w.read(1, 1000)
	w.read(2, 646)
	w.read(3, 1361)
	w.Choices.Losers = []string{"db1:3306", "db3:3306"}
	expect(t, "the rest", w.next(), "full-crash act mark-bootstrap db2")
}

// An rsync donor holds a read lock, and so cannot process the view that its joiner has left.
func TestALockedDonorThatMissedItsJoinersDeathIsFreed(t *testing.T) {
	third := func(name, addresses string) func(fixture) {
		return func(w fixture) {
			w.status(1, "wsrep_gcomm_uuid", "u1")
			w.status(2, "wsrep_cluster_size", "3", "wsrep_incoming_addresses", addresses)
			w.node(2).Sample.Slow.Members = &model.Members{Rows: []model.Member{{UUID: "u1", Name: "db1", Address: "AUTO"}, {Name: "db2", Address: "AUTO"}, {Name: name}}}
		}
	}
	for name, c := range map[string]struct {
		change func(fixture)
		want   string
	}{
		"its script runs":         {func(fixture) {}, "outdated watch: stuck-donor (db1)"},
		"beside an arbitrator":    {third(model.ArbitratorName, "db1:3306,db2:3306,"), "outdated watch: stuck-donor (db1)"},
		"nobody has an address":   {third(model.ArbitratorName, "AUTO,AUTO,"), "outdated watch: stuck-donor (db1)"},
		"a joiner has no address": {third("db4", "db1:3306,db2:3306,"), "outdated watch: old-view (db1)"},
		"its host is unread":      {func(w fixture) { delete(w.Readings, "db1:3306") }, "outdated ask read: (db1)"},
		"a backup holds the lock": {func(w fixture) { w.running(1).State.Server.Value.Scripts = nil }, "outdated watch: old-view (db1)"},
		"a joiner may be unseen":  {func(w fixture) { w.status(2, "wsrep_cluster_size", "3") }, "outdated watch: old-view (db1)"},
	} {
		w := oneStopped()
		w.status(1, "wsrep_local_state", "2", "wsrep_cluster_conf_id", "6", "wsrep_cluster_size", "3", "wsrep_incoming_addresses", "db1:3306,db2:3306,db3:3306")
		w.running(1).State.Server.Value.Scripts = []string{"812"}
		c.change(w)
		galera.Complete(w.Snapshot)
		expect(t, name, Next(w.Evidence), c.want)
	}
}
