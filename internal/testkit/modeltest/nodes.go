package modeltest

import (
	"bufio"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Answering returns a reachable node in a component with the given members.
func Answering(name string, status string, state model.State, members ...string) *model.Node {
	for i, m := range members {
		if m != "" {
			members[i] = m + ":3306"
		}
	}
	s := &model.Sample{}
	s.Server.NodeName, s.Server.Incoming = name, name+":3306"
	s.Status = model.Status{
		ClusterStatus: status, ClusterSize: model.N(int64(len(members))), LocalState: model.N(int64(state)), ConfID: model.N(7),
		IncomingAddrs: strings.Join(members, ","), Ready: model.On,
	}
	if status != model.Primary {
		s.Status.ConfID, s.Status.Ready = model.N(-1), model.Off
	}
	return &model.Node{ID: name + ":3306", Name: name, Address: name + ":3306", Link: model.LinkUp, Sample: s}
}

// Silent makes a node that does not answer.
func Silent(name string) *model.Node {
	return &model.Node{ID: name + ":3306", Name: name, Address: name + ":3306", Link: model.LinkDown}
}

// Noon is the default snapshot time in tests.
var Noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// MarkListed sets Listed on the nodes in a Primary view, as the collector does.
func MarkListed(s *model.Snapshot) {
	for _, n := range s.Nodes {
		n.Listed = slices.ContainsFunc(s.Nodes, func(o *model.Node) bool {
			members, _ := o.Status().Members()
			isCurrent := o.Up() && o.Status().InPrimary() && !model.Superseded(s.Nodes, o)
			return isCurrent && slices.ContainsFunc(members, n.HasAddress)
		})
	}
}

// AtPosition sets the node's state UUID and seqno.
func AtPosition(n *model.Node, uuid string, seqno int64) *model.Node {
	n.Sample.Status.ClusterStateUUID, n.Sample.Status.LastCommitted = uuid, model.N(seqno)
	return n
}

// With replaces the node's global variables with name, value pairs.
func With(n *model.Node, pairs ...string) *model.Node {
	v := &model.Variables{Values: make(map[string]string)}
	for i := 0; i < len(pairs); i += 2 {
		v.Values[pairs[i]] = pairs[i+1]
	}
	n.Sample.Slow.Variables = v
	return n
}

// Synced makes a Synced member of a Primary Component.
func Synced(name string, members ...string) *model.Node {
	return AtPosition(Answering(name, model.Primary, model.StateSynced, slices.Clone(members)...), "u1", 10)
}

// NonPrimary returns a node that has lost quorum.
func NonPrimary(name string, members ...string) *model.Node {
	return AtPosition(Answering(name, model.NonPrimary, model.StateInitialized, slices.Clone(members)...), "u1", 10)
}

// HealthyStart is the time of second 0 for Healthy.
var HealthyStart = time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)

// Healthy returns three Synced nodes at the given second, with sound settings and 100 write-sets a second.
func Healthy(second int) []*model.Node {
	at := HealthyStart.Add(time.Duration(second) * time.Second)
	nodes := make([]*model.Node, 0, 3)
	for _, name := range []string{"db1", "db2", "db3"} {
		n := Answering(name, model.Primary, model.StateSynced, "db1", "db2", "db3")
		n.Listed = true
		s := n.Sample
		s.At, s.Took = at, time.Millisecond
		s.Server.Flavour, s.Server.Version = model.FlavourMariaDB, "10.11.19-MariaDB-log"
		st := &s.Status
		st.ClusterStateUUID, st.LocalStateUUID, st.ProviderVersion, st.EVSState = "u", "u", "4.23", "OPERATIONAL"
		st.LastCommitted, st.CachedDownto = model.N(100_000+100*int64(second)), model.N(1)
		st.RecvQueue, st.SendQueue, st.DesyncCount, st.CertDepsDist = model.N(0), model.N(0), model.N(0), model.R(20)
		st.FCRequested, st.ApplierThreads, st.ThreadsConnected = model.Off, model.N(4), model.N(10)
		st.Replicated, st.Received, st.ReplicatedBytes, st.ReceivedBytes = model.N(10_000), model.N(90_000), model.N(10_000_000), model.N(90_000_000)
		n.Rates = model.Rates{Interval: time.Second, Paused: model.R(0), FCSent: model.R(0), Committed: model.R(100), LocalCommits: model.R(30), CertFailures: model.R(0), BFAborts: model.R(0)}
		s.Slow.Variables = &model.Variables{Reading: model.Reading{At: at}, Values: map[string]string{
			"wsrep_desync": "OFF", "wsrep_cluster_address": "gcomm://db1,db2,db3", "max_connections": "100", "binlog_format": "ROW",
			"innodb_autoinc_lock_mode": "2", "default_storage_engine": "InnoDB", "wsrep_reject_queries": "NONE", "read_only": "OFF",
			"wsrep_max_ws_size": "2147483647", "wsrep_sst_method": "rsync", "log_output": "FILE", "wsrep_auto_increment_control": "ON",
			"wsrep_sst_auth": "", "wsrep_sst_donor": "", "pxc_maint_mode": "DISABLED", "pxc_strict_mode": "ENFORCING",
			"wsrep_ignore_apply_errors": "7",
			"wsrep_provider_options":    "gcache.size = 128M; gcs.fc_limit = 16; gcs.fc_single_primary = no; pc.ignore_sb = false; pc.ignore_quorum = false",
		}}
		nodes = append(nodes, n)
	}
	return nodes
}

// Set sets one global variable.
func Set(n *model.Node, name, value string) { n.Sample.Slow.Variables.Values[name] = value }

// AddThreads appends to the node's process list.
func AddThreads(n *model.Node, p ...model.Process) {
	n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, p...)
}

// Throttle makes the last node pause all nodes for a share of the time.
func Throttle(share float64, queue int64, nodes ...*model.Node) {
	for _, n := range nodes {
		n.Rates.Paused = model.R(share)
	}
	last := nodes[len(nodes)-1]
	last.Sample.Status.FCRequested, last.Sample.Status.RecvQueue, last.Rates.FCSent = model.On, model.N(queue), model.R(2)
}

// WithWeight sets the node's pc.weight.
func WithWeight(n *model.Node, weight string) *model.Node {
	n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"wsrep_provider_options": "base_dir = /x; pc.weight = " + weight + "; socket.ssl = NO"}}
	return n
}

// Donate makes the node a donor.
func Donate(n *model.Node) {
	n.Sample.Status.LocalState, n.Sample.Status.DesyncCount = model.N(int64(model.StateDonor)), model.N(1)
}

// Down makes the node refuse connections.
func Down(n *model.Node) {
	n.Link, n.Failure = model.LinkDown, &model.Failure{Kind: model.FailRefused}
}

// Capture reads a SHOW GLOBAL STATUS that a real server printed.
func Capture(t *testing.T, state string) model.Status {
	t.Helper()
	f, err := os.Open(filepath.Join(capturesDir(), "mariadb-10.11.19-galera-26.4.23-"+state+".tsv"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	var s model.Status
	for lines := bufio.NewScanner(f); lines.Scan(); {
		name, value, _ := strings.Cut(lines.Text(), "\t")
		s.Set(name, value)
	}
	return s
}

// NotAccepted returns a discovered member that the operator has not accepted.
func NotAccepted(name string) *model.Node {
	n := Silent(name)
	n.Failure = &model.Failure{Kind: model.FailNotAccepted}
	return n
}

// capturesDir climbs from the folder of the test, whose depth differs between the packages.
func capturesDir() string {
	dir := filepath.Join("testdata", "captures")
	for range 4 {
		if _, err := os.Stat(dir); err == nil {
			break
		}
		dir = filepath.Join("..", dir)
	}
	return dir
}
