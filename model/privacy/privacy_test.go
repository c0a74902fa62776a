package privacy

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// public lists the snapshot fields that may survive redaction, as Type.Field. A new text field fails the test until it
// is redacted or listed here.
var public = []string{
	"Node.SharedName", "HostUsage.Device", "HostUsage.DiskLimit", "HostWait.",
	"Snapshot.ArbitratorHosts",
	"Snapshot.Cluster", "Snapshot.Home", "Finding.Cluster", "Node.ID", "Node.Name", "Node.Address", "Node.Link", "Node.Aliases", "Node.FedBy", "Failure.Kind",
	"Server.", "Status.", "Component.", "Site.", "Quorum.", "QuorumVote.", "Vote.", "LogPosition.", "BinaryLogs.", "Replication.Position", "Replication.Logged", "Replication.Keyless", "Transfer.", "Flow.", "FlowNode.", "Member.",
	"Process.DB", "Process.Command", "Processes.Grant", "Reading.Grant", "Variables.Values", "Settings.Rows",
	"Assignment.Value", "Assignment.Default", "Assignment.Persisted", "Assignment.Origin", "Assignment.Path",
	"Transaction.State", "Transactions.Keyless", "Digest.ID", "Digest.Schema", "LockWait.Kind", "LockWait.Mode", "Lock.Kind",
	"Lock.Mode", "Locks.Blind", "Disk.Path", "Disk.Holds",
	"Finding.Cause", "Finding.Grade", "Rival.", "Lowering.Reason", "Outage.Probe",
	"PeerLink.State", "PeerLink.Fault", "PeerLink.Via",
	"Unseen.ID", "Unseen.What", "Unseen.Nodes", "Unseen.Source",
	"SourceReading.Source", "SourceReading.State", "SourceReading.Grant",
	"NodeWork.Phase", "Standing.", "Dir.", "ResourceLimit.Of", "ResourceLimit.Name",
	"Step.Nodes", "Step.Effect", "Finding.AcknowledgedBy",
	"Finding.Rule", "Event.Rule", "Finding.Kind", "Finding.About", "Finding.Action", "Finding.Nodes", "Evidence.Node", "Evidence.Variable",
	"Event.Kind", "Event.Nodes", "PartedSide.Nodes", "Founding.Node", "FormerPosition.", "Finding.SQL", "Finding.Cost", "Parting.Known", "Exit.Reason", "Registered.", "GroupMember.",
	"Source.Connection", "Source.Host", "Source.GotGTID", "Source.DoneGTID", "Source.FailedGTID", "Source.RelayFile", "Source.Filters", "Source.LateBy",
	"DeadlockParty.Table", "DeadlockParty.Partition", "DeadlockParty.Index", "DeadlockParty.Mode",
	"Manager.", "NextStart.", "ManagerRecord.", "Pod.", "PodEnd.",
	"Chain.Hold", "Chain.HeldAt", "PartedSide.Kept", "Backup.", "BackupPath.Path",
	"Balancer.", "Backend.Pool", "Backend.Role", "Backend.Name", "Backend.Address", "Backend.Node", "Backend.State", "Backend.Check",
}

// fillWithMarkers sets every string in v to a statement with a unique marker and records each marker's field.
func fillWithMarkers(v reflect.Value, place string, markers map[string]string) {
	switch v.Kind() {
	case reflect.String:
		marker := strconv.Itoa(700000000 + len(markers))
		markers[marker] = place
		v.SetString("SELECT '" + marker + "'")
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillWithMarkers(v.Elem(), place, markers)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		for i := range v.Len() {
			fillWithMarkers(v.Index(i), place, markers)
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		fillWithMarkers(key, place, markers)
		fillWithMarkers(value, place, markers)
		v.SetMapIndex(key, value)
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			return
		}
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() && f.Name != "SysVar" {
				name := v.Type().Name() + "." + f.Name
				if f.Anonymous {
					name = f.Name
				}
				fillWithMarkers(v.Field(i), name, markers)
			}
		}
	}
}

func TestNoTextOfASnapshotSurvivesRedactionUnlessItIsPublic(t *testing.T) {
	var s model.Snapshot
	markers := make(map[string]string)
	fillWithMarkers(reflect.ValueOf(&s).Elem(), "Snapshot", markers)
	s.Private = false
	before, err := json.Marshal(&s)
	if err != nil {
		t.Fatal(err)
	}
	private := NewRedactor().Snapshot(&s)
	left := fmt.Sprintf("%s %+v", asJSON(t, private), private.Events)
	for marker, place := range markers {
		isPublic := slices.ContainsFunc(public, func(p string) bool { return place == p || strings.HasSuffix(p, ".") && strings.HasPrefix(place, p) })
		if survives := strings.Contains(left, marker); survives && !isPublic {
			t.Errorf("%s survives", place)
		}
	}
	if after, _ := json.Marshal(&s); string(after) != string(before) {
		t.Error("Redact changed the snapshot that it was given")
	}
	if NewRedactor().Snapshot(private) != private {
		t.Error("a private snapshot was redacted again")
	}
}

func asJSON(t *testing.T, v any) string {
	t.Helper()
	out, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func clients(n int) *model.Snapshot {
	node := &model.Node{ID: "db1", Name: "db1", Address: "10.0.0.11:3306", Link: model.LinkUp, Sample: &model.Sample{Server: model.Server{ClusterName: "shop"}}}
	for i := range n {
		node.Sample.Processes.Rows = append(node.Sample.Processes.Rows, model.Process{
			ID: uint64(i), User: fmt.Sprintf("app%d", i%200), Host: fmt.Sprintf("10.1.%d.%d:%d", i/250%250, i%250, 30000+i), Command: "Query",
			Query: fmt.Sprintf("SELECT o.id, c.name, SUM(total) FROM orders o JOIN customers c USING (id) WHERE o.state = 'x%d' AND o.id > %d GROUP BY 1, 2 LIMIT 10", i, i),
		})
	}
	return &model.Snapshot{Cluster: "shop-prod", Nodes: []*model.Node{node}}
}

func TestAPseudonymIsTheSameOnEveryConsoleOfACluster(t *testing.T) {
	a, b, c := NewRedactor(), NewRedactor(), NewRedactor()
	one, other := clients(3), clients(3)
	one.Cluster = "as another console calls it"
	other.Nodes[0].Sample.Server.ClusterName = "bank"
	a.Learn(one)
	b.Learn(clients(9))
	c.Learn(other)
	user, host := a.User("app1"), a.Host("10.1.0.1:30001")
	if !strings.HasPrefix(user, "user-") || !strings.HasPrefix(host, "host-") || len(user) != 11 || user[5:] == host[5:] {
		t.Errorf("%s at %s", user, host)
	}
	if b.User("app1") != user || b.Host("10.1.0.1:45678") != host || a.Host("10.1.0.1") != host {
		t.Error("another console, or another port, gives another pseudonym")
	}
	if c.User("app1") == user || c.Host("10.1.0.1") == host {
		t.Error("another cluster has the same pseudonyms")
	}
	if a.User(user) != user || a.Host(host) != host {
		t.Error("a pseudonym got a pseudonym")
	}
	for _, name := range []string{"", "root", "system user", "event_scheduler"} {
		if a.User(name) != name {
			t.Errorf("%q became %q", name, a.User(name))
		}
	}
	for address, want := range map[string]string{"localhost": "localhost", "127.0.0.1:4000": "127.0.0.1", "": "", "::1": "::1", "[::1]:4000": "::1"} {
		if got := a.Host(address); got != want {
			t.Errorf("%q became %q", address, got)
		}
	}
	if a.Host("10.0.0.11:40112") == "10.0.0.11" {
		t.Error("a client on a node's host keeps its address")
	}
	if a.Host("2001:db8::7:40112") != a.Host("[2001:db8::7]:40113") {
		t.Error("the port of an IPv6 address counts")
	}
}

func TestPseudonymsDoNotCollide(t *testing.T) {
	r, seen := NewRedactor(), make(map[string]string)
	for i := range 3000 {
		for _, p := range []string{r.User(fmt.Sprintf("user%d", i)), r.Host(fmt.Sprintf("10.%d.%d.9", i/256, i%256))} {
			if before, taken := seen[p]; taken {
				t.Errorf("%d: %s is taken by %s", i, p, before)
			}
			seen[p] = strconv.Itoa(i)
		}
	}
}

func TestSentencesNameNoClient(t *testing.T) {
	r := NewRedactor()
	s := clients(2)
	s.Nodes[0].Sample.Processes.Rows[0].User = "odd name"
	r.Learn(s)
	app, odd, host, gone := r.User("app1"), r.User("odd name"), r.Host("10.1.0.1:1"), r.User("left")
	for text, want := range map[string]string{
		"thread 5 of app1, Query 3s, Sending data: HANDLER x OPEN 'a' 5":     "thread 5 of " + app + ", Query 3s, Sending data: HANDLER x OPEN ? ?",
		"thread 5 of odd name, Sleep 3s":                                     "thread 5 of " + odd + ", Sleep 3s",
		"thread 5 of left, Query 3s: KILL 7":                                 "thread 5 of " + gone + ", Query 3s: KILL ?",
		"Find the program behind app1@10.1.0.1:30001 and have it commit":     "Find the program behind " + app + "@" + host + " and have it commit",
		"written most now: shop.orders by app1":                              "written most now: shop.orders by " + app,
		"db1 at 10.0.0.11:3306 has 4 of 5 connections in use.":               "db1 at 10.0.0.11:3306 has 4 of 5 connections in use.",
		"db1 runs SELECT * FROM cards WHERE number = 4111":                   "db1 runs SELECT * FROM cards WHERE number = ?",
		"Set read_only=ON on 10.0.0.11, in its option file too.":             "Set read_only=ON on 10.0.0.11, in its option file too.",
		"db1 runs SELECT 4111 /* 10.0.0.11 */ /* from 10.0.0.11 for 4111 */": "db1 runs SELECT ? /*?*/ /*?*/",
		"app1: waits": app + ": waits",
	} {
		if got := r.Sentence(text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
	for text, want := range map[string]string{
		"Error 1045 (28000): Access denied for user 'app1'@'10.9.9.9' (using password: YES)": "Error 1045 (28000): Access denied for user ?@? (using password: YES)",
		"dial tcp 10.0.0.11:3306: can't connect":                                             "dial tcp 10.0.0.11:3306: can't connect",
		"near 'SELECT 1":                                                                     "near ?",
	} {
		if got := r.Error(text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

func BenchmarkRedact5000Threads(b *testing.B) {
	s, r := clients(5000), NewRedactor()
	for b.Loop() {
		sample := *s.Nodes[0].Sample // a new sample, as on every tick
		s.Nodes[0].Sample = &sample
		r.Snapshot(s)
	}
}

func TestASchemaChangesAuthorIsHiddenAndNothingElse(t *testing.T) {
	r := NewRedactor()
	user := r.User("migrator")
	if got := r.Sentence("No writes for 12s: ALTER TABLE shop.orders by migrator on db2, 43%"); got != "No writes for 12s: ALTER TABLE shop.orders by "+user+" on db2, 43%" {
		t.Error(got)
	}
	if got := r.Sentence("thread 7 of migrator, Query 3s: ALTER TABLE t COMMENT 'by Bob on 5 May'"); strings.Contains(got, "Bob") || strings.Contains(got, "migrator") {
		t.Error(got)
	}
}

func TestALockNameAfterACutOrMissingStatementIsMasked(t *testing.T) {
	r := NewRedactor()
	for _, text := range []string{
		"thread 5 of app, Query 3s: UPDATE t SET a = 'cut…, on GET_LOCK('+alice')",
		"thread 5 of app, Sleep 3s, on GET_LOCK('+alice')",
		"UPDATE t SET a = 'mysql://u: ********, on GET_LOCK('+alice')",
	} {
		if got := r.Sentence(text) + r.Error(text); strings.Contains(got, "alice") {
			t.Error(got)
		}
	}
}

func TestNestedQuotesInAServerMessageAreMasked(t *testing.T) {
	for _, text := range []string{
		"Error 'Duplicate entry '+alice' for key 'PRIMARY'' on query",
		"Error 'Lock wait timeout' on query. Query: 'INSERT INTO t VALUES ('alice')'",
		"Error 'Lock wait timeout' on query. Query: 'DELETE FROM t WHERE a='%alice''",
	} {
		if got := NewRedactor().Error(text); strings.Contains(got, "alice") {
			t.Error(got)
		}
	}
}

func TestARedactedHeadlineKeepsItsCount(t *testing.T) {
	const title, suffix = "db1 runs SELECT 'cut…", " (+2 more)"
	s := NewRedactor().Snapshot(&model.Snapshot{Findings: []model.Finding{{Title: title}}, Headline: model.Headline{Text: title + suffix, Suffix: suffix}})
	if s.Headline.Text != "db1 runs SELECT ?"+suffix {
		t.Error(s.Headline.Text)
	}
}

func TestRowValuesInReplicationErrorsAreMaskedWhereverTheyAreQuoted(t *testing.T) {
	for _, message := range []string{
		"Error 'Truncated incorrect DOUBLE value: 'alice@example.com'' on query",
		"Error 'Lock wait timeout' on query. Query: 'INSERT INTO t VALUES (_binary'{alice}', 1)'",
		"Worker 1 failed executing transaction 'ANONYMOUS'; Error 'Duplicate entry 'alice' for key 'u'' on query",
		"Could not execute Write_rows_v1 event on table shop.c; Duplicate entry 'O'Brien alice' for key 'u'",
		"Could not execute Write_rows_v1 event on table shop.c; Duplicate entry 'James' Bakery, alice' for key 'u'",
	} {
		r, text := NewRedactor(), "db2 stopped: "+message
		f := r.Finding(&model.Finding{Title: text, Why: text, Evidence: []model.Evidence{{Value: text}}})
		for _, got := range []string{f.Title, f.Why, f.Evidence[0].Value, r.Error(text), r.Event(&model.Event{Text: text}).Text} {
			if strings.Contains(got, "alice") || !strings.HasPrefix(got, "db2 stopped: ") {
				t.Error(got)
			}
		}
	}
}

func TestRefusedHostsAndAccountsAreMaskedThoughTheyHaveNoThread(t *testing.T) {
	s := clients(0)
	s.Nodes[0].Sample.Slow.Tallies = &model.Tallies{Rows: []model.Tally{
		{Kind: model.TallyHost, Name: "10.9.8.7"}, {Kind: model.TallyAccount, Name: "payroll"},
	}}
	s.Findings = []model.Finding{{Title: "Logins are refused on db1, account payroll, from 10.9.8.7"}}
	private := NewRedactor().Snapshot(s)
	title := private.Findings[0].Title
	if strings.Contains(title, "payroll") || strings.Contains(title, "10.9.8.7") || private.Nodes[0].Sample.Slow.Tallies != nil {
		t.Error(title)
	}
}

func TestALogLineThatIsCutInsideAQuoteIsMaskedToItsEnd(t *testing.T) {
	for _, line := range []string{"denied for 'mon'@'alice…", "denied for 'mon'@'+alice…", "denied for 'mon'@'alice"} {
		if got := NewRedactor().LogLine(line); got != "denied for ?" {
			t.Error(got)
		}
	}
}

func TestRefusedHostsAndAccountsAreMaskedInARecordingWithoutMarks(t *testing.T) {
	s := clients(0)
	s.Events = []model.Event{{Text: "over after 9s: Logins are refused on db1, 3 a second, account payroll, from 10.9.8.7"}}
	s.Findings = []model.Finding{{Evidence: []model.Evidence{
		{Variable: "most refused account", Value: "audit"}, {Variable: "most refused host", Value: "10.9.8.6"},
	}}}
	private := NewRedactor().Snapshot(s)
	left := private.Events[0].Text + asJSON(t, private.Findings)
	if strings.Contains(left, "payroll") || strings.Contains(left, "audit") || strings.Contains(left, "10.9.8.") {
		t.Error(left)
	}
}
