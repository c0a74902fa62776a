package demo

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/innodb"
	"github.com/galeratop/galeratop/internal/demo/answer"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
)

// wantHealthy checks that everyone is Synced in one Primary Component.
func (l *lab) wantHealthy() {
	l.t.Helper()
	if len(l.Views) != 1 || !l.Views[0].Primary || len(l.Views[0].Members) != len(l.Nodes) {
		l.t.Errorf("at %s: %d components", l.Now, len(l.Views))
	}
	for _, n := range l.Nodes {
		l.wantStatus(n.Name, clusterStatus, "Primary", comment, "Synced", "wsrep_desync_count", "0", readiness, "ON")
	}
}

// query runs one of the collector's statements and returns its rows as texts.
func (l *lab) query(node, statement string) [][]string {
	l.t.Helper()
	s := &answer.Session{Node: l.Node(node)}
	s.Thread = &group.Thread{Node: s.Node, Real: s, Opened: group.NoTransaction}
	i := slices.IndexFunc(db.Statements(), func(st *db.Statement) bool { return st.Name == statement })
	form, ok := db.Statements()[i].Form(serverOf(l.Profile.Flavour))
	if !ok {
		l.t.Fatalf("no form of %s", statement)
	}
	result, err := s.Answer(form.Bounded(1000))
	if err != nil {
		l.t.Fatalf("%s: %v", node, err)
	}
	var out [][]string
	for _, raw := range result.Rows {
		row := decodeRow(raw)
		out = append(out, row)
	}
	return out
}

// decodeRow decodes a text-protocol row; NULL becomes "".
func decodeRow(raw []byte) (out []string) {
	for len(raw) > 0 {
		length, head := int(raw[0]), 1
		switch raw[0] {
		case 0xfb:
			length = 0
		case 0xfc:
			length, head = int(raw[1])|int(raw[2])<<8, 3
		case 0xfd:
			length, head = int(raw[1])|int(raw[2])<<8|int(raw[3])<<16, 4
		}
		out, raw = append(out, string(raw[head:head+length])), raw[head+length:]
	}
	return out
}

// number returns a status variable as a number.
func (l *lab) number(node, name string) float64 {
	l.t.Helper()
	return group.LeadingNumber(l.status(node, name))
}

func (l *lab) atLeast(node, name string, least float64) {
	l.t.Helper()
	if got := l.number(node, name); got < least {
		l.t.Errorf("%s: %s is %g, want at least %g", node, name, got, least)
	}
}

// wantThreads checks that at least least rows of the process list contain all texts.
func (l *lab) wantThreads(node string, least int, texts ...string) {
	l.t.Helper()
	count := 0
	for _, row := range l.query(node, "processes") {
		line := strings.Join(row, "|")
		if !slices.ContainsFunc(texts, func(t string) bool { return !strings.Contains(line, t) }) {
			count++
		}
	}
	if count < least {
		l.t.Errorf("%s: %d threads with %q, want %d", node, count, texts, least)
	}
}

// variable returns a value from SHOW GLOBAL VARIABLES.
func (l *lab) variable(node, name string) string {
	l.t.Helper()
	for _, row := range l.query(node, "variables") {
		if row[0] == name {
			return row[1]
		}
	}
	l.t.Errorf("%s: no variable %s", node, name)
	return ""
}

const (
	noConf      = "18446744073709551615"
	stateUUID   = "wsrep_cluster_state_uuid"
	committed   = "wsrep_last_committed"
	desyncCount = "wsrep_desync_count"
	recvQueue   = "wsrep_local_recv_queue"
)

func (l *lab) wantNonPrimary(size string, nodes ...string) {
	l.t.Helper()
	for _, n := range nodes {
		l.wantStatus(n, clusterStatus, "non-Primary", clusterSize, size, confID, noConf, readiness, "OFF",
			"wsrep_local_state", "0", "wsrep_connected", "ON", "wsrep_cluster_weight", "0")
	}
}

// wantDonor checks that a node is Donor/Desynced for a reason other than wsrep_desync.
func (l *lab) wantDonor(node string) {
	l.t.Helper()
	l.wantStatus(node, comment, "Donor/Desynced", desyncCount, "1", clusterStatus, "Primary", readiness, "ON")
	if got := l.variable(node, "wsrep_desync"); got != "OFF" {
		l.t.Errorf("%s: wsrep_desync is %s", node, got)
	}
}

// signatures lists what the servers must show throughout a period of each incident; at least 40 s if the incident lasts
// that long.
var signatures = []struct {
	scenario string
	from, to int // seconds
	check    func(*lab)
}{
	{"hang", 16, 54, func(l *lab) { l.wantStatus("db1", clusterSize, "2", clusterStatus, "Primary") }},
	{"split-brain", 20, 32, func(l *lab) {
		// No counter tells the two sides apart.
		for _, name := range []string{stateUUID, confID, committed, clusterStatus, comment, readiness} {
			l.wantStatus("db3", name, l.status("db1", name))
		}
		l.wantStatus("db1", clusterSize, "2", clusterStatus, "Primary", confID, "1").wantStatus("db3", clusterSize, "1", comment, "Synced")
	}},
	{"split-brain", 40, 84, func(l *lab) {
		l.wantStatus("db1", clusterSize, "2", clusterStatus, "Primary")
		l.wantStatus("db3", clusterSize, "1", clusterStatus, "Primary", stateUUID, l.status("db1", stateUUID), readiness, "ON")
		l.atLeast("db1", "wsrep_replicated", 1)
		l.atLeast("db3", "wsrep_replicated", 1)
		if l.status("db1", committed) == l.status("db3", committed) {
			l.t.Error("the sides do not part")
		}
	}},
	{"quorum-lost", 16, 64, func(l *lab) { l.wantNonPrimary("1", "db1", "db2", "db3") }},
	{"last-survivor", 16, 59, func(l *lab) { l.wantNonPrimary("1", "db1") }},
	{"even-split", 16, 64, func(l *lab) { l.wantNonPrimary("2", "db1", "db2", "db3", "db4") }},
	{"second-cluster", 13, 69, func(l *lab) {
		l.wantStatus("db3", clusterSize, "1", clusterStatus, "Primary", comment, "Synced", confID, "1")
		l.wantStatus("db1", clusterSize, "2", clusterStatus, "Primary")
		if l.status("db3", stateUUID) == l.status("db1", stateUUID) {
			l.t.Error("an empty directory must begin a history")
		}
		if got := l.variable("db3", "wsrep_cluster_address"); got != "gcomm://" {
			l.t.Errorf("db3 has the address %q", got)
		}
	}},
	{"second-cluster-old-data", 13, 69, func(l *lab) {
		l.wantStatus("db3", clusterSize, "1", clusterStatus, "Primary", confID, "1", stateUUID, l.status("db1", stateUUID))
		l.wantStatus("db1", clusterSize, "2", clusterStatus, "Primary")
	}},
	{"inconsistent", 10, 59, func(l *lab) {
		l.wantStatus("db3", clusterStatus, "Disconnected", "wsrep_local_state", "5", "wsrep_local_state_uuid", group.NilUUID, committed, "-1", clusterSize, "0")
		l.wantStatus("db1", clusterSize, "2", clusterStatus, "Primary")
	}},
	{"garbd", 16, 64, func(l *lab) {
		l.wantStatus("db1", clusterSize, "4", "wsrep_cluster_weight", "4", clusterStatus, "Primary")
		if strings.Contains(l.status("db1", "wsrep_incoming_addresses"), ",,") {
			l.t.Error("the arbitrator is still listed")
		}
	}},
	{"garbd-alone", 32, 59, func(l *lab) {
		for _, n := range l.Nodes {
			if n.Listening() {
				l.t.Errorf("%s listens", n.Name)
			}
		}
		if v := l.Node("garb").View; v == nil || !v.Primary || len(v.Members) != 1 {
			l.t.Error("the arbitrator is not alone")
		}
	}},
	{"flapping", 22, 70, func(l *lab) {
		if !strings.Contains(l.status("db1", "wsrep_evs_delayed"), l.Node("db3").UUID) {
			l.t.Errorf("at %s db1 does not list db3: %q", l.Now, l.status("db1", "wsrep_evs_delayed"))
		}
		if strings.Contains(l.status("db1", "wsrep_evs_delayed"), l.Node("db2").UUID) {
			l.t.Error("db1 lists db2")
		}
	}},
	{"sst", 12, 58, func(l *lab) {
		l.wantDonor("db2")
		l.wantStatus("db1", clusterSize, "3", comment, "Synced")
		if l.Node("db3").Listening() {
			l.t.Error("the joiner's port is open")
		}
		if !strings.Contains(l.status("db1", "wsrep_incoming_addresses"), l.Node("db3").Address) {
			l.t.Error("the joiner is not listed")
		}
	}},
	{"stuck-donor", 24, 74, func(l *lab) {
		l.wantDonor("db2")
		l.wantStatus("db2", clusterSize, "2").wantStatus("db1", clusterSize, "2")
	}},
	{"desync-left", 20, 74, func(l *lab) {
		l.wantStatus("db3", comment, "Donor/Desynced", desyncCount, "1", "wsrep_flow_control_requested", "false")
		if got := l.variable("db3", "wsrep_desync"); got != "ON" {
			l.t.Errorf("wsrep_desync is %s", got)
		}
		l.atLeast("db3", recvQueue, 300)
	}},
	{"slow-network", 20, 64, func(l *lab) {
		l.atLeast("db3", "wsrep_local_send_queue", 10)
		l.wantStatus("db1", "wsrep_local_send_queue", "0")
		l.atLeast("db1", "wsrep_evs_repl_latency", 0.5)
		if got := l.status("db1", "wsrep_evs_delayed"); !strings.HasPrefix(got, l.Node("db3").UUID) {
			l.t.Errorf("db1 lists %q as delayed", got)
		}
		l.wantStatus("db1", clusterSize, "3", clusterStatus, "Primary")
	}},
	{"deadlocks", 10, 44, func(l *lab) {
		if rows := l.query("db1", "deadlock counter"); group.LeadingNumber(rows[0][1]) < 40 {
			l.t.Errorf("db1 counts %v", rows)
		}
		for node, want := range map[string]bool{"db1": true, "db2": false} {
			if _, ok := innodb.ParseDeadlock(l.query(node, "latest deadlock")[0][2], time.Now()); ok != want {
				l.t.Errorf("%s describes a deadlock: %t", node, ok)
			}
		}
	}},
	{"backup-lock", 14, 64, func(l *lab) {
		l.wantDonor("db2")
		l.atLeast("db2", recvQueue, 100)
		l.wantThreads("db2", 1, "backup", "SQL_NO_CACHE")
		l.wantThreads("db2", 1, "system user", strings.Split(l.Profile.ApplierIdle, "%")[0])
		l.wantThreads("db2", 3, "shop_app", l.Profile.States[group.WaitLock])
		l.wantStatus("db2", "wsrep_flow_control_requested", "false")
	}},
	{"ddl-stall", 15, 23, func(l *lab) { // all nodes run it
		for _, n := range []string{"db1", "db3"} {
			l.wantThreads(n, 1, "shop_app", l.Profile.States[group.WaitTOI])
		}
		l.wantThreads("db1", 1, "shop_admin", group.StateAltering, "ALTER TABLE")
		l.wantThreads("db3", 1, "system user", group.StateAltering, "ALTER TABLE")
	}},
	{"ddl-stall", 28, 64, func(l *lab) { // db2 alone has not begun and pauses all
		l.wantThreads("db2", 1, "system user", group.StateMetadata, "ALTER TABLE")
		l.wantThreads("db2", 1, "report", "Sleep")
		l.wantThreads("db2", 1, "shop_app", group.StateMetadata)
		l.wantThreads("db1", 2, "shop_app", l.Profile.States[group.WaitFlow])
		l.wantStatus("db2", "wsrep_flow_control_requested", "true", comment, "Synced").wantStatus("db1", "wsrep_flow_control_active", "true")
		l.atLeast("db2", recvQueue, 28)
	}},
	{"idle-transaction", 20, 84, func(l *lab) {
		old := slices.ContainsFunc(l.query("db2", "transactions"), func(row []string) bool {
			return group.LeadingNumber(row[2]) > 10 && group.LeadingNumber(row[3]) > 1000
		})
		if !old {
			l.t.Error("no old transaction with many rows")
		}
		l.atLeast("db2", "Innodb_row_lock_current_waits", 1)
		if l.Profile.Flavour == group.MariaDB {
			l.atLeast("db2", "Innodb_history_list_length", 2000)
		}
	}},
	{"connections", 24, 64, func(l *lab) {
		l.atLeast("db1", "Threads_connected", 0.9*group.LeadingNumber(l.variable("db1", "max_connections")))
	}},
	{"gcomm", 32, 79, func(l *lab) {
		l.wantHealthy()
		if got := l.variable("db1", "wsrep_cluster_address"); got != "gcomm://" {
			l.t.Errorf("db1 has the address %q", got)
		}
		if got := l.variable("db2", "wsrep_cluster_address"); strings.Count(got, ",") != 2 {
			l.t.Errorf("db2 has the address %q", got)
		}
	}},
	{"rejecting", 10, 64, func(l *lab) {
		l.wantStatus("db2", comment, "Synced")
		if got := l.variable("db2", "wsrep_reject_queries"); got != "ALL" {
			l.t.Errorf("wsrep_reject_queries is %s", got)
		}
	}},
}

func TestEveryIncidentShowsItsSignatureAsLongAsItLasts(t *testing.T) {
	for _, flavour := range []model.Flavour{group.MariaDB, group.PXC} {
		for _, c := range signatures {
			t.Run(string(flavour)+" "+c.scenario, func(t *testing.T) {
				l := newLab(t, Options{Seed: 31, Scenario: c.scenario, Flavour: flavour})
				l.after(time.Duration(c.from) * time.Second)
				for range 4 {
					c.check(l)
					l.after(time.Duration(c.to-c.from) * time.Second / 4)
				}
			})
		}
	}
}

func TestAConflictStormCountsFailuresAndAborts(t *testing.T) {
	l := newLab(t, Options{Seed: 32, Scenario: "conflict-storm"}).after(10 * time.Second)
	failed, aborted := l.number("db1", "wsrep_local_cert_failures"), l.number("db1", "wsrep_local_bf_aborts")
	l.after(40 * time.Second)
	l.atLeast("db1", "wsrep_local_cert_failures", failed+100)
	l.atLeast("db1", "wsrep_local_bf_aborts", aborted+100)
	seen := 0
	for range 20 {
		l.after(500 * time.Millisecond)
		for _, row := range l.query("db1", "processes") {
			if slices.Contains(row, group.HotText) {
				seen++
			}
		}
	}
	if seen == 0 {
		t.Error("nobody runs the statement on the hot row")
	}
}

func TestFlushStatusIsReplicatedAndSparesWhatTheProviderKeeps(t *testing.T) {
	l := newLab(t, Options{Seed: 33}).act(Action{Do: Slow, Node: "db3", Value: 0.02}).after(20 * time.Second)
	kept := []string{"wsrep_replicated", "wsrep_local_commits", "wsrep_flow_control_paused_ns", "wsrep_received"}
	zeroed := []string{"wsrep_flow_control_recv", "wsrep_flow_control_paused", "wsrep_local_recv_queue_avg", "wsrep_cert_deps_distance", "Aborted_clients"}
	before := make(map[string]float64)
	for _, name := range kept {
		before[name] = l.number("db1", name)
	}
	seqno := l.Views[0].Seqno
	l.do(Flush, "db2")
	if l.Views[0].Seqno != seqno+1 {
		t.Error("FLUSH STATUS costs a seqno")
	}
	for _, name := range kept {
		l.atLeast("db1", name, before[name])
	}
	for _, n := range []string{"db1", "db2", "db3"} {
		for _, name := range zeroed {
			l.wantStatus(n, name, "0")
		}
	}
}

func TestAveragesBeginWithTheServer(t *testing.T) {
	l := newLab(t, Options{Seed: 33}).after(2 * time.Second)
	if share := l.number("db1", "wsrep_flow_control_paused"); share > 0.01 {
		t.Errorf("a healthy cluster was paused for %g of the time", share)
	}
	l.wantStatus("db1", "Uptime_since_flush_status", l.status("db1", "Uptime"))
}

func TestAScenarioGetsTheNodesItNeeds(t *testing.T) {
	c := start(t, Options{Seed: 34, Nodes: 3, Scenario: "even-split"})
	if got := len(c.Addresses()); got != 4 {
		t.Errorf("%d nodes, want 4", got)
	}
	c = start(t, Options{Seed: 34, Nodes: 1, Scenario: "split-brain"})
	if got := len(c.Addresses()); got != 3 {
		t.Errorf("%d nodes, want the 3 that the script names", got)
	}
	c = start(t, Options{Seed: 34, Nodes: 6, Scenario: "garbd"})
	if got := len(c.Addresses()); got != 6 {
		t.Errorf("%d nodes, want 6", got)
	}
	if got := c.conn(0).value("SHOW GLOBAL STATUS LIKE 'wsrep_cluster_size'"); got != "7" {
		t.Errorf("size %s, want 7 with the arbitrator", got)
	}
}

func TestScenariosLeaveTheClusterHealthyForTheNextRound(t *testing.T) {
	testkit.SkipIfShort(t)
	for _, o := range []Options{
		{Seed: 35},
		{Seed: 35, Flavour: group.PXC},
		{Seed: 36, Nodes: 6},
		{Seed: 37, Nodes: 5, Arbitrator: true},
	} {
		for _, s := range testkit.ShortSample(Scenarios()) {
			if s.Every == 0 {
				continue // does not heal by itself
			}
			o.Scenario = s.Name
			t.Run(fmt.Sprintf("%s%d %s", o.Flavour, o.Nodes, s.Name), func(t *testing.T) {
				l := newLab(t, o)
				for range 2 {
					l.after(s.Every)
					l.wantHealthy()
					for _, n := range l.Nodes {
						if n.Flow.Queue > 500 || n.Lag != 0 || n.Flow.Speed != 1 || n.Frozen {
							t.Errorf("%s: queue %d, lag %g, speed %g, frozen %v", n.Name, n.Flow.Queue, n.Lag, n.Flow.Speed, n.Frozen)
						}
					}
				}
			})
		}
	}
}

func TestAnEmptyAddressAtRuntimeBootstrapsOnlyTheLastMember(t *testing.T) {
	l := newLab(t, Options{Seed: 36}).after(time.Second)
	set := Action{Do: Set, Node: "db3", Text: "wsrep_cluster_address=gcomm://"}
	l.act(set).after(10*time.Second).wantStatus("db3", clusterStatus, "Disconnected", clusterSize, "0", readiness, "OFF")
	l.wantStatus("db1", clusterSize, "2")
	l.do(Stop, "db2").do(Stop, "db3").after(time.Second)
	set.Node = "db1"
	l.act(set).after(5*time.Second).wantStatus("db1", clusterStatus, "Primary", clusterSize, "1", confID, "1")
}

func TestANodeAheadOfItsGroupAborts(t *testing.T) {
	l := newLab(t, Options{Seed: 37}).after(time.Second)
	l.do(Stop, "db3")
	n := l.Node("db3")
	n.Committed += 100_000
	l.do(Launch, "db3").after(10 * time.Second)
	if !stopped(n) {
		t.Error("it joined")
	}
	l.wantStatus("db1", clusterSize, "2", clusterStatus, "Primary")
}

func TestKillEndsTheThreadsThatBlockTheGroup(t *testing.T) {
	l := newLab(t, Options{Seed: 38}).after(time.Second)
	l.do(Freeze, "db2").do(LockTables, "db3").do(Alter, "db1").after(5 * time.Second)
	altering := l.Node("db1").Threads.Clients[slices.IndexFunc(l.Node("db1").Threads.Clients, func(t *group.Thread) bool { return t.Role == group.RoleDDL })]
	altering.Kill(false)
	if l.after(5 * time.Second); !altering.Running {
		t.Error("KILL ended a DDL in total order isolation")
	}
	l.after(10 * time.Second)
	if l.DDL == nil {
		t.Fatal("the ALTER is over")
	}
	holder := func(node, role string) *group.Thread {
		n := l.Node(node)
		i := slices.IndexFunc(n.Threads.Clients, func(t *group.Thread) bool { return t.Role == role })
		return n.Threads.Clients[i]
	}
	for node, role := range map[string]string{"db2": group.RoleFreezer, "db3": group.RoleTables} {
		h := holder(node, role)
		h.Kill(true)
		if !l.Node(node).Threads.HasRole(role) {
			t.Errorf("%s: KILL QUERY took the lock away", node)
		}
		h.Kill(false)
	}
	l.after(group.AlterTime + 5*time.Second)
	l.wantHealthy()
	if l.DDL != nil {
		t.Error("the ALTER still waits")
	}
}
