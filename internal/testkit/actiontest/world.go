package actiontest

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/threads"
)

// Noon is the time of the first snapshot.
var Noon = time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)

// World is a synthetic snapshot of db1, db2 and db3 to make plans against.
type World struct{ *model.Snapshot }

// NewWorld returns three reachable servers without any group status.
func NewWorld() World {
	s := &model.Snapshot{Tick: 1, At: Noon, Interval: time.Second, Cluster: "shop"}
	for _, name := range []string{"db1", "db2", "db3"} {
		s.Nodes = append(s.Nodes, &model.Node{
			ID: name, Name: name, Address: name + ":3306", Link: model.LinkUp, Age: 100 * time.Millisecond,
			Sample: &model.Sample{
				At:     Noon.Add(-100 * time.Millisecond),
				Server: model.Server{Flavour: model.FlavourMariaDB, Release: 101100, WsrepOn: model.On, CanSeeAll: true},
				Status: model.Status{Ready: model.On},
				Slow:   model.Slow{Transactions: &model.Transactions{}},
			},
		})
	}
	return World{s}
}

// On returns the sample of a node, numbered from 1.
func (w World) On(node int) *model.Sample { return w.Nodes[node-1].Sample }

// Thread adds a thread. By default it is a client query that has been running for 5 s.
func (w World) Thread(node int, p model.Process) threads.ThreadKey {
	if p.User == "" {
		p.User = "app"
	}
	if p.Host == "" && p.User != model.SystemUser {
		p.Host = "10.0.0.9:4711"
	}
	if p.Command == "" {
		p.Command, p.Time, p.Query = "Query", 5*time.Second, "SELECT secret FROM cards"
	}
	rows := &w.On(node).Processes.Rows
	*rows = append(*rows, p)
	return threads.ThreadKey{Node: w.Nodes[node-1].ID, Thread: p.ID}
}

// Transaction adds an open transaction.
func (w World) Transaction(node int, t model.Transaction) {
	rows := &w.On(node).Slow.Transactions.Rows
	*rows = append(*rows, t)
}

// Later returns a copy of the world with time and samples advanced by d.
func (w World) Later(d time.Duration) World {
	s := *w.Snapshot
	s.Tick++
	s.At = s.At.Add(d)
	s.Nodes = slices.Clone(s.Nodes)
	for i, n := range s.Nodes {
		node, sample := *n, *n.Sample
		sample.At = sample.At.Add(d)
		sample.Processes.Rows = slices.Clone(sample.Processes.Rows)
		for j := range sample.Processes.Rows {
			sample.Processes.Rows[j].Time += d
		}
		node.Sample = &sample
		s.Nodes[i] = &node
	}
	return World{&s}
}

// Group returns a world whose three nodes are Synced members of one component.
func Group(flavour model.Flavour) World {
	w := NewWorld()
	for i, n := range w.Nodes {
		n.Sample.Server.Flavour, n.Sample.Server.UUID = flavour, fmt.Sprint("server", i)
		for _, row := range [][2]string{
			{"wsrep_cluster_status", "Primary"},
			{"wsrep_cluster_state_uuid", "4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77"},
			{"wsrep_cluster_conf_id", "7"},
			{"wsrep_cluster_size", "3"},
			{"wsrep_cluster_weight", "3"},
			{"wsrep_connected", "ON"},
			{"wsrep_local_state", "4"},
			{"wsrep_incoming_addresses", "db1:3306,db2:3306,db3:3306"},
			{"wsrep_gcomm_uuid", fmt.Sprintf("a1b2c3d4-000%d", i+1)},
			{"wsrep_desync_count", "0"},
			{"wsrep_evs_state", "OPERATIONAL"},
			{"wsrep_last_committed", "1000"},
			{"wsrep_local_cached_downto", "100"},
			{"wsrep_local_recv_queue", "0"},
			{"Threads_connected", "12"},
		} {
			n.Sample.Status.Set(row[0], row[1])
		}
		n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{
			"wsrep_desync": "OFF", "wsrep_reject_queries": "NONE", "wsrep_slave_threads": "4",
			"wsrep_cluster_address":  "gcomm://db1,db2,db3",
			"wsrep_provider_options": "gcs.fc_limit = 16; gcs.fc_factor = 1.0; pc.weight = 1; gcs.fc_single_primary = no",
		}}
		if flavour == model.FlavourPXC {
			n.Sample.Slow.Variables.Values["pxc_maint_mode"] = "DISABLED"
		}
		n.Sample.Slow.Members = &model.Members{}
		for j, m := range w.Nodes {
			n.Sample.Slow.Members.Rows = append(n.Sample.Slow.Members.Rows, model.Member{UUID: fmt.Sprintf("a1b2c3d4-000%d", j+1), Name: m.Name, Address: m.Address})
		}
	}
	galera.Complete(w.Snapshot)
	return w
}

// Set changes settings of a node.
func (w World) Set(node int, settings ...string) {
	values := maps.Clone(w.On(node).Slow.Variables.Values)
	for i := 0; i < len(settings); i += 2 {
		values[settings[i]] = settings[i+1]
	}
	w.On(node).Slow.Variables = &model.Variables{Values: values}
}

// Status changes status variables of a node.
func (w World) Status(node int, rows ...string) {
	for i := 0; i < len(rows); i += 2 {
		w.On(node).Status.Set(rows[i], rows[i+1])
	}
}

// Silence makes a node unreachable.
func (w World) Silence(node int) { w.Nodes[node-1].Link = model.LinkDown }

// LoseQuorum takes the Primary Component away: every node sees itself alone.
func (w World) LoseQuorum() {
	for i := range w.Nodes {
		w.Status(i+1, "wsrep_cluster_status", "non-Primary", "wsrep_cluster_conf_id", "18446744073709551615", "wsrep_cluster_size", "1",
			"wsrep_cluster_weight", "0", "wsrep_local_state", "0", "wsrep_ready", "OFF", "wsrep_incoming_addresses", w.Nodes[i].Address)
	}
}

// SplitBrain makes a split brain: db1 is Primary alone, db2 and db3 are together.
func (w World) SplitBrain() {
	w.Status(1, "wsrep_cluster_size", "1", "wsrep_cluster_weight", "1", "wsrep_incoming_addresses", "db1:3306", "wsrep_cluster_conf_id", "9")
	for _, n := range []int{2, 3} {
		w.Status(n, "wsrep_cluster_size", "2", "wsrep_cluster_weight", "2", "wsrep_incoming_addresses", "db2:3306,db3:3306", "wsrep_cluster_conf_id", "9")
	}
}

// TempAudit returns an empty audit log in a temporary directory.
func TempAudit(t *testing.T) *actions.Audit {
	t.Helper()
	return &actions.Audit{Path: filepath.Join(t.TempDir(), "state", "audit.jsonl")}
}

// PlanText renders a plan for assertions and failure messages.
func PlanText(p *actions.Plan) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\nlevel %d, word %q\nrefused: %s\n", p.Title, p.Level, p.Word, p.Refusal())
	for _, s := range p.Steps {
		fmt.Fprintf(&b, "%s: %s (%s)\n", s.Name, s.Text, s.About)
	}
	for _, e := range p.Excluded {
		fmt.Fprintf(&b, "without %s: %s\n", e.What, e.Reason)
	}
	for _, e := range p.Effects() {
		fmt.Fprintf(&b, "effect: %s\n", e)
	}
	for _, u := range p.Unknowns() {
		fmt.Fprintf(&b, "unknown: %s\n", u)
	}
	return b.String()
}

// CrashedReading returns the host reading of a crashed node.
func CrashedReading() *inventory.Reading {
	return &inventory.Reading{Node: "db1:3306", State: &host.State{
		Server: host.Part[host.Server]{},
		Grastate: host.Part[*host.Grastate]{Value: &host.Grastate{
			Position: history.Position{UUID: "6d0a2a1e-e792-11f1-a0f5-824a4f6df442", Seqno: -1},
		}},
		Log: host.Part[host.Log]{Value: host.Log{Lines: []string{"killed"}}},
	}}
}
