package recovery

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/model"
)

const (
	survivorUUID = "1430febd-0849-11f2-8b15-6e9c4fe326e3"
	returnedUUID = "14db9460-0849-11f2-8261-7a11be170a82"
)

// waitingLog is the end of the log of a MariaDB 10.11 that has started beside a non-Primary node.
func waitingLog(seqno int, other string) []string {
	const note = "2027-01-04 14:14:19 2 [Note] WSREP: "
	return strings.Split(note+"New COMPONENT: primary = no, bootstrap = no, my_idx = 1, memb_num = 2\n"+
		note+"================================================\nView:\n"+fmt.Sprintf("  id: %s:%d\n", stateID, seqno)+
		"  status: non-primary\n  own_index: 1\n  members(2):\n 0: "+other+", unspecified\n 1: "+returnedUUID+", db2\n"+
		"=================================================\n"+note+"Non-primary view", "\n")
}

// returned has db2 waiting in the component of db1, without systemd. Its counter moves with the group's messages.
func returned() fixture {
	f := survivor()
	f.status(1, "wsrep_gcomm_uuid", survivorUUID, "wsrep_cluster_size", "2",
		"wsrep_incoming_addresses", "db1:3306,unspecified")
	r := f.running(2)
	r.Service = &operations.Service{Init: operations.NoInit, Custom: map[operations.Operation][]string{
		operations.Start: {"start"}, operations.Stop: {"stop"}, operations.Kill: {"kill"},
	}}
	r.State.Gvwstate.Value = &host.Gvwstate{Members: []string{survivorUUID, returnedUUID}}
	r.State.Log.Value.Lines = waitingLog(998, survivorUUID)
	f.node(2).Found.Work = &model.NodeWork{Phase: model.Working, Rate: 2000}
	return f
}

func TestTheWaitForANodeThatHasReturnedEnds(t *testing.T) {
	const makes, stops = "no-primary act make-primary db1", "no-primary act service-stop db2"
	const waits = "no-primary watch: unresponsive"
	second := func(f fixture) *host.State { return f.Readings["db2:3306"].State }
	logs := func(lines ...string) func(fixture) {
		return func(f fixture) { second(f).Log.Value.Lines = lines }
	}
	restarted := append(waitingLog(998, survivorUUID),
		"2027-01-04 14:15:00 0 [Note] Starting MariaDB 10.11.6-MariaDB source revision  as process 9")
	for name, c := range map[string]struct {
		change     func(fixture)
		now, later string
	}{
		"it is behind":               {func(fixture) {}, makes, makes},
		"it is ahead":                {logs(waitingLog(1001, survivorUUID)...), waits, stops},
		"it has no position":         {logs(waitingLog(-1, survivorUUID)...), waits, stops},
		"it would need an SST":       {logs(waitingLog(50, survivorUUID)...), waits, stops},
		"it is in another component": {logs(waitingLog(998, foreign)...), waits, stops},
		"the view is of an old run":  {logs(restarted...), waits, stops},
		"it was Primary without db1": {func(f fixture) { second(f).Gvwstate.Value.Members[0] = foreign }, waits, stops},
		"its log says nothing":       {logs(), waits, waits},
		"it is taken for the arbitrator": {
			func(f fixture) { f.node(1).Sample.Slow.Members = &model.Members{Rows: []model.Member{{Name: "garb"}}} },
			"no-primary ask words the arbitrator is dead", "no-primary ask words the arbitrator is dead",
		},
		"it answers, and is level": {func(f fixture) {
			f.node(2).Link, f.node(2).Failure, f.node(2).Age = model.LinkUp, nil, 0
			f.alone(2)
			f.status(2, "wsrep_cluster_state_uuid", zero, "wsrep_cluster_size", "3")
		}, makes, makes},
		"it answers, and names no history": {func(f fixture) {
			f.node(2).Link, f.node(2).Failure, f.node(2).Age = model.LinkUp, nil, 0
			f.alone(2)
			f.status(2, "wsrep_cluster_state_uuid", zero, "wsrep_local_state_uuid", zero, "wsrep_last_committed", "0")
		}, stops, stops},
	} {
		f := returned()
		c.change(f)
		expect(t, name, f.next(), c.now)
		f.watch(stallLimit)
		expect(t, name+", later", f.next(), c.later)
	}
}

func TestAWaitingServerThatIgnoresItsStopIsKilled(t *testing.T) {
	for name, f := range map[string]fixture{"no-primary": returned(), "full-crash": returned()} {
		if name == "full-crash" {
			f.gone(1)
			f.crashed(1, 1000)
		}
		r := f.Readings["db2:3306"]
		r.Service.Stopping, f.node(2).Sample.At = true, noon.Add(-time.Minute)
		r.State.Gvwstate = host.Part[*host.Gvwstate]{Unknown: "gvwstate.dat has no my_uuid or no member"}
		expect(t, "at first", f.next(), name+" watch: shutting-down")
		f.watch(stallLimit)
		expect(t, "later", f.next(), name+" act service-kill db2")
		r.State.Log.Value.Lines = append(r.State.Log.Value.Lines, "[Note] WSREP: New SELF-LEAVE.")
		expect(t, "it does shut down", f.next(), name+" watch: shutting-down")
	}
}

func TestADeclarationOutlastsALinkThatFlaps(t *testing.T) {
	const holds, asks = "no-primary act make-primary db1", "no-primary ask words db3 is dead"
	for name, c := range map[string]struct {
		change func(fixture)
		want   string
	}{
		"it has not answered": {func(f fixture) { f.node(3).Sample.At = noon.Add(-time.Minute) }, holds},
		"it was non-Primary":  {func(f fixture) { f.alone(3) }, holds},
		"it had more writes":  {func(f fixture) { f.alone(3); f.status(3, "wsrep_last_committed", "1001") }, asks},
		"it was Primary":      {func(fixture) {}, asks},
	} {
		f := survivor()
		f.unreadable(1)
		f.unreadable(3)
		f.Choices.Words = map[string]Declaration{"db3 is dead": {At: noon.Add(-time.Minute / 2), seqno: 1000}}
		f.node(3).Since = noon.Add(-2 * time.Second)
		c.change(f)
		expect(t, name, f.next(), c.want)
	}
}
