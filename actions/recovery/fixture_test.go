package recovery

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var noon = time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)

const (
	stateID = "4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77"
	foreign = "99999999-0000-11f0-9b1e-8e0d5e3c1a77"
	zero    = "00000000-0000-0000-0000-000000000000"
)

// fixture is synthetic evidence. Initially all nodes are Synced members of one component.
type fixture struct{ *Evidence }

func newFixture(n int) fixture {
	s := &model.Snapshot{Tick: 1, At: noon, Interval: time.Second, Cluster: "shop"}
	var all []string
	for i := range n {
		all = append(all, fmt.Sprintf("db%d:3306", i+1))
	}
	for i := range n {
		name := fmt.Sprintf("db%d", i+1)
		node := &model.Node{
			ID: name + ":3306", Name: name, Address: name + ":3306", Expected: true, Link: model.LinkUp, Since: noon.Add(-time.Hour),
			Age: 100 * time.Millisecond, Sample: &model.Sample{
				At: noon.Add(-100 * time.Millisecond),
				Server: model.Server{
					Flavour: model.FlavourMariaDB, Release: 101100, WsrepOn: model.On, Provider: "/usr/lib/libgalera_smm.so", UUID: name,
					NodeName: name, ClusterName: "shop", Incoming: name + ":3306", CanSeeAll: true,
				},
			},
		}
		node.Sample.Slow.Variables = &model.Variables{Values: map[string]string{
			"datadir": "/var/lib/mysql", "wsrep_desync": "OFF", "wsrep_reject_queries": "NONE", "wsrep_cluster_address": "gcomm://db1,db2,db3",
			"wsrep_provider_options": "pc.weight = 1",
		}}
		s.Nodes = append(s.Nodes, node)
	}
	t := fixture{&Evidence{
		Snapshot: s, Session: actions.Session{Cluster: "shop"}, Readings: map[string]*inventory.Reading{},
		Hosts: &inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}},
	}}
	var members []model.Member
	for i := range n {
		t.member(i+1, n, all)
		members = append(members, model.Member{UUID: t.node(i + 1).Status().GcommUUID, Name: t.node(i + 1).Name, Address: t.node(i + 1).Address})
	}
	for i := range n {
		t.node(i + 1).Sample.Slow.Members = &model.Members{Rows: members}
	}
	t.Logs = map[string]*splitbrain.Log{}
	for i := range n {
		t.Logs[t.node(i+1).ID] = logOf(i, members)
	}
	return t
}

// logOf returns the error log of a node that was always in one view with the others.
func logOf(i int, members []model.Member) *splitbrain.Log {
	var text strings.Builder
	text.WriteString("2026-11-23  9:00:00 0 [Note] Starting MariaDB server_uid u" + strconv.Itoa(i) + "= as process 7\n" +
		"2026-11-23  9:00:01 2 [Note] WSREP: ====\nView:\n  id: " + stateID + ":1\n  status: primary\n  own_index: " +
		strconv.Itoa(i) + "\n  members(" + strconv.Itoa(len(members)) + "):\n")
	for k, m := range members {
		_, _ = fmt.Fprintf(&text, "\t%d: %08d-0000-11f0-9b1e-8e0d5e3c1a77, %s\n", k, k, m.Name)
	}
	parsed, ok := parsedLogs.Load(text.String())
	if !ok {
		parsed = splitbrain.ParseLog(text.String()+"====\n", time.UTC)
		parsedLogs.Store(text.String(), parsed)
	}
	log := *parsed.(*splitbrain.Log) // tests change its fields
	return &log
}

// parsedLogs caches logOf by the text of the log: thousands of random worlds share a few logs.
var parsedLogs sync.Map

// member makes a node a Synced member of a Primary Component.
func (t fixture) member(i, size int, all []string) {
	t.status(i, "wsrep_cluster_status", "Primary", "wsrep_cluster_state_uuid", stateID, "wsrep_local_state_uuid", stateID,
		"wsrep_cluster_conf_id", "7", "wsrep_cluster_size", strconv.Itoa(size), "wsrep_cluster_weight", strconv.Itoa(size),
		"wsrep_connected", "ON", "wsrep_ready", "ON", "wsrep_local_state", "4", "wsrep_incoming_addresses", strings.Join(all, ","),
		"wsrep_gcomm_uuid", fmt.Sprintf("a1b2c3d4-%04d", i), "wsrep_desync_count", "0", "wsrep_evs_state", "OPERATIONAL",
		"wsrep_last_committed", "1000", "wsrep_local_cached_downto", "100", "wsrep_local_recv_queue", "0", "Threads_connected", "12")
}

func (t fixture) node(i int) *model.Node { return t.Snapshot.Nodes[i-1] }

func (t fixture) status(i int, rows ...string) {
	for k := 0; k < len(rows); k += 2 {
		t.node(i).Sample.Status.Set(rows[k], rows[k+1])
	}
}

// view puts nodes into a Primary Component of their own.
func (t fixture) view(nodes ...int) {
	var all []string
	for _, i := range nodes {
		all = append(all, t.node(i).Address)
	}
	for _, i := range nodes {
		t.member(i, len(nodes), all)
	}
}

// alone makes reachable nodes non-Primary.
func (t fixture) alone(nodes ...int) {
	for _, i := range nodes {
		t.status(i, "wsrep_cluster_status", "non-Primary", "wsrep_cluster_conf_id", "18446744073709551615", "wsrep_cluster_size", "1",
			"wsrep_cluster_weight", "0", "wsrep_local_state", "0", "wsrep_ready", "OFF", "wsrep_incoming_addresses", t.node(i).Address)
	}
}

// gone makes nodes unreachable.
func (t fixture) gone(nodes ...int) {
	for _, i := range nodes {
		n := t.node(i)
		n.Link, n.Age = model.LinkDown, time.Minute
		n.Since = noon.Add(-time.Minute)
		n.Failure = &model.Failure{Kind: model.FailRefused, Text: n.Address + ": connection refused", Since: n.Since}
	}
}

func (t fixture) goneAll() {
	for i := range t.Snapshot.Nodes {
		t.gone(i + 1)
	}
}

// read adds a host reading of a server that stopped cleanly at seqno.
func (t fixture) read(i int, seqno int64) *inventory.Reading {
	n := t.node(i)
	values := map[string]string{"wsrep_cluster_name": "shop", "wsrep_cluster_address": "gcomm://" + strings.Join(t.hosts(), ","), "datadir": "/var/lib/mysql"}
	r := &inventory.Reading{Node: n.ID, At: noon.Add(-time.Second), State: &host.State{
		Host: n.Name, Options: host.Part[host.Options]{Value: host.Options{Values: values}},
		DataDir:  host.Part[host.DataDir]{Value: host.DataDir{Path: "/var/lib/mysql"}},
		Grastate: host.Part[*host.Grastate]{Value: &host.Grastate{Position: history.Position{UUID: stateID, Seqno: seqno}}},
		Data: host.Part[host.Data]{Value: host.Data{
			Dir: "/var/lib/mysql", Owner: "mysql:mysql 755", Size: 10 << 30, ParentDisk: host.Disk{Size: 100 << 30, Free: 60 << 30},
		}},
		Disk: host.Part[host.Disk]{Value: host.Disk{Size: 100 << 30, Free: 60 << 30}},
		Log:  host.Part[host.Log]{Value: host.Log{Source: "/var/log/mysql/error.log", Lines: []string{"Shutdown complete"}}},
	}}
	t.Readings[n.ID] = r
	return r
}

func (t fixture) hosts() []string {
	var out []string
	for _, n := range t.Snapshot.Nodes {
		out = append(out, n.Name)
	}
	return out
}

// crashed adds a host reading with a recovered position.
func (t fixture) crashed(i int, seqno int64) *inventory.Reading {
	r := t.read(i, -1)
	r.Recovered = &history.Position{UUID: stateID, Seqno: seqno}
	return r
}

// unreadable adds a failed host reading.
func (t fixture) unreadable(i int) {
	t.Readings[t.node(i).ID] = &inventory.Reading{
		Node: t.node(i).ID, At: noon.Add(-time.Second), State: &host.State{}, Err: errors.New(t.node(i).Name + " cannot be reached: no route to host"),
	}
}

// running adds a host reading of a running server.
func (t fixture) running(i int) *inventory.Reading {
	r := t.read(i, -1)
	r.State.Server = host.Part[host.Server]{Value: host.Server{Running: true, PID: "4711"}}
	return r
}

func (t fixture) addFinding(rule, about string) {
	t.Snapshot.Findings = append(t.Snapshot.Findings, model.Finding{Rule: rule, About: about, Title: rule + " was found", Why: "because it is so"})
}

func (t fixture) declare(words ...string) {
	if t.Choices.Words == nil {
		t.Choices.Words = map[string]Declaration{}
	}
	for _, w := range words {
		t.Choices.Words[w] = Declaration{At: noon.Add(-time.Second)}
	}
}

// next completes the snapshot and returns the next move.
func (t fixture) next() *steps.Move {
	findings := t.Snapshot.Findings
	galera.Complete(t.Snapshot)
	t.Snapshot.Findings = findings
	return Next(t.Evidence)
}

// signature identifies a move by its IDs and nodes: "full-crash act bootstrap db2", "hung watch: unresponsive (db3)".
func signature(m *steps.Move) string {
	out := m.Situation + " " + string(m.Kind)
	switch {
	case m.Question != nil:
		out += " " + string(m.Question.Need) + " " + m.Question.Words
	case m.Order != nil:
		out += " " + m.Order.Action + " " + strings.TrimSuffix(m.Order.Node, ":3306")
	}
	out = strings.Join(strings.Fields(out), " ") + ": " + m.Code
	about := m.Node
	if q := m.Question; q != nil && about == "" {
		about = strings.Join(q.Nodes, " ")
	}
	if about != "" && m.Order == nil {
		out = strings.TrimSpace(out) + " (" + strings.ReplaceAll(about, ":3306", "") + ")"
	}
	return strings.TrimSuffix(out, ": ")
}

// moveText renders everything that a move shows.
func moveText(m *steps.Move) string {
	lines := append([]string{signature(m), m.Title, m.Means}, m.Will...)
	lines = append(lines, m.Losses()...)
	for _, r := range m.Found {
		lines = append(lines, r.Node+" "+r.Variable+" "+r.Value)
	}
	for _, side := range m.Sides {
		lines = append(lines, "side "+side.Names)
	}
	for _, c := range m.ByHand {
		lines = append(lines, c.Node+": "+c.Line+" ("+c.Why+")")
	}
	if m.Instead != nil {
		lines = append(lines, "instead "+signature(m.Instead))
	}
	return strings.Join(lines, "\n")
}

// expect checks that a move's signature starts with begins and that its text contains all the words.
// Anything after "; " in begins must appear in the title.
func expect(t *testing.T, name string, m *steps.Move, begins string, words ...string) {
	t.Helper()
	text := moveText(m)
	expectLossesToStandAlone(t, name, m)
	prefix, inTitle, _ := strings.Cut(begins, "; ")
	if !strings.HasPrefix(text, prefix) || !strings.Contains(m.Title, inTitle) {
		t.Errorf("%s: %s\nwant %s", name, text, begins)
		return
	}
	for _, w := range words {
		if !strings.Contains(text, w) {
			t.Errorf("%s: does not say %q:\n%s", name, w, text)
		}
	}
}
