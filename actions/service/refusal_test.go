package service

import (
	"errors"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func contains(text, part string) bool { return strings.Contains(text, part) }

// down stops db1 a few write-sets behind.
func down(m *machines) { m.stop(1, 990) }

// hostRefusals lists each operation's refusals, as actiontest.Matches takes them.
var hostRefusals = []struct {
	id     string
	change func(m *machines)
	reason string
}{
	{Start, func(m *machines) { m.hosts = &inventory.Hosts{} }, "no-host-command: host_command"},
	{Start, func(m *machines) { m.readings = nil }, "host-unread"},
	{Start, func(m *machines) { m.readings[0].Err = errors.New("db1 cannot be reached") }, "host-unreachable: db1"},
	{Start, func(*machines) {}, "server-answers: db1:3306"},
	{Start, func(m *machines) { m.Silence(1) }, "server-running: 710"},
	{Start, func(m *machines) { down(m); m.state(1).Server.Unknown = "hidden" }, "server-unknown: hidden"},
	{Start, func(m *machines) { down(m); m.state(1).Server.Value.Scripts = []string{"9"} }, "transfer-script: 9"},
	{Start, func(m *machines) {
		down(m)
		m.state(1).Bootstraps.Value = "wsrep_cluster_address in the option files is an empty gcomm://"
	}, "would-bootstrap: gcomm://"},
	{Start, func(m *machines) { down(m); m.state(1).Bootstraps.Unknown = "unreadable" }, "bootstrap-unknown: unreadable"},
	{Start, func(m *machines) {
		down(m)
		m.state(1).Gvwstate.Value = &host.Gvwstate{Me: "a", Members: []string{"a"}}
	}, "restores-primary"},
	{Start, func(m *machines) { down(m); m.state(1).Leftovers.Value = []string{"sst_in_progress"} }, "sst-unfinished"},
	{Start, func(m *machines) { *m = *allDown() }, "no-primary"},
	{Start, func(m *machines) { down(m); m.losers = []string{"db1"} }, "diverged: given up"},
	{Start, func(m *machines) { down(m); m.Status(1, "wsrep_incoming_addresses", "db1:3306") }, "diverged: Primary"},
	{Start, func(m *machines) { down(m); m.Status(1, "wsrep_local_state", "5") }, "diverged: inconsistent"},
	{Start, func(m *machines) { m.stop(1, 1003) }, "diverged: 1003 1000"},
	{Start, func(m *machines) { down(m); m.grastate(1).UUID = "ffffffff-0000-11f0-9b1e-8e0d5e3c1a77" }, "diverged: ffffffff"},
	{Start, func(m *machines) {
		down(m)
		m.Status(2, "wsrep_local_state", "2", "wsrep_desync_count", "1")
		m.Status(3, "wsrep_local_state", "1", "wsrep_ready", "OFF")
	}, "transfer-running: db2 db3"},
	{Start, func(m *machines) {
		m.stop(1, 50)
		m.state(1).Disk.Value.Free = 100 << 20
		m.state(2).Data.Value.Size = 90 << 30
	}, "no-room-for-sst: db2 90 GiB 20 GiB"},
	{Start, func(m *machines) { // what is not free is not all its own data
		m.stop(1, 50)
		m.state(1).Data.Value.Size, m.state(2).Data.Value.Size = -1, 70<<30
	}, "donor-size-unknown: db2 70 GiB 60 GiB"},
	{Start, func(m *machines) { // nor all the donor's
		m.stop(1, 50)
		m.state(2).Data.Value.Size, m.state(3).Data.Value.Size, m.state(2).Disk.Value.Size = -1, -1, 900<<30
	}, "donor-size-unknown: db2 840 GiB"},
	{Start, func(m *machines) { down(m); m.state(1).Failed.Value.Text = "it says why" }, "start-failed: it says why"},
	{ForceSSTWithCopy, func(m *machines) { down(m); m.state(1).Failed.Value.Text = "it says why" }, "start-failed"},
	{ForceSST, down, "no-copy"},
	{ForceSSTAnew, down, "no-copy"},
	{ForceSSTWithCopy, func(m *machines) { down(m); m.readings[0].Unsaved = "a gap" }, "writes-unsaved: gap"},
	{ForceSSTWithCopy, func(m *machines) {
		down(m)
		m.Nodes[2].Flaws = []model.Flaw{{Kind: model.FlawDamaged}}
	}, "donor-damaged: db3"},
	{Start, func(m *machines) { down(m); m.state(1).Hold = "/hold.conf" }, "held"},
	{Restart, func(m *machines) { m.state(1).Hold = "/hold.conf" }, "held"},
	{Hold, func(*machines) {}, "server-answers"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.state(1).Failed.Value.Text = "it says why" }, "start-failed"},
	{Start, func(m *machines) { down(m); m.state(1).Disk.Value.Free = 0 }, "disk-full: /var/lib/mysql"},
	{ForceSST, func(m *machines) { down(m); m.state(1).Disk.Value.Free, m.state(2).Data.Value.Size = 0, 1<<30 }, "disk-full"},
	{Start, func(m *machines) { down(m); m.state(2).Disk.Value.Free, m.state(3).Disk.Value.Free = 0, 0 }, "donor-disk-full"},
	{ForceSST, func(m *machines) { down(m); m.state(2).Disk.Value.Free, m.state(3).Disk.Value.Free = 0, 0 }, "donor-disk-full"},
	{Start, func(m *machines) {
		down(m)
		m.others = &actions.Others{Busy: []string{"\"Restart the server of db2\""}}
	}, "busy: Restart db2"},
	{Start, func(m *machines) {
		down(m)
		m.provider("26.4.23", 2, 3)
		m.state(1).Library.Value = galera.Library{Major: 4, Minor: 20}
	}, "library-too-old: 26.4.20 26.4.23 db2 db3"},
	{Restart, func(m *machines) {
		m.provider("26.4.20", 1)
		m.provider("26.4.23", 2, 3)
		m.state(1).Library.Value = galera.Library{Major: 4, Minor: 20}
	}, "library-too-old"},
	{Restart, func(m *machines) {
		m.provider("26.4.20", 1)
		m.provider("26.4.23", 2, 3)
		for n := range 3 { // and an arbitrator
			m.Status(n+1, "wsrep_cluster_size", "4", "wsrep_cluster_weight", "4")
		}
		m.state(1).Library.Value = galera.Library{Major: 4, Minor: 20}
	}, "library-maybe-too-old"},
	{Stop, down, "server-stopped"},
	{Stop, func(m *machines) { m.stop(2, 900); m.stop(3, 900) }, "last-member: db1"},
	{Stop, func(m *machines) { m.Silence(2) }, "quorum-lost: 2 3 db2"},
	{Stop, func(m *machines) { m.Status(2, "wsrep_local_state", "3") }, "others-not-synced: db2 Joined"},
	{Kill, func(*machines) {}, "server-answers: db1:3306"},
	{Kill, func(m *machines) { m.Silence(1) }, "not-hung"},
	{Kill, func(m *machines) { m.longSilent(1); m.Nodes[0].Wrote = m.At }, "not-hung"},
	{Kill, down, "server-stopped"},
	{Kill, func(m *machines) { m.Silence(2); m.longSilent(1) }, "quorum-lost: 1 3"},
	{Kill, func(m *machines) {
		m.longSilent(1)
		m.longSilent(2)
		m.Status(3, "wsrep_local_recv_queue", "7") // it may not know yet that db2 is gone
	}, "quorum-lost: 1 3"},
	{Restart, func(m *machines) { m.state(1).Bootstraps.Value = "wsrep_new_cluster is in the option files" }, "would-bootstrap: wsrep_new_cluster"},
	{Restart, func(m *machines) {
		m.Status(2, "wsrep_local_cached_downto", "0")
		m.Status(3, "wsrep_local_cached_downto", "0")
	}, "sst-risk"},
	{Restart, func(m *machines) {
		m.Status(1, "wsrep_cluster_status", "Disconnected", "wsrep_local_state", "5", "wsrep_incoming_addresses", "")
	}, "diverged: inconsistent"},
	{Upgrade, func(m *machines) {
		m.readings[0].Service.Custom = map[operations.Operation][]string{operations.Upgrade: {"apt-get", "upgrade"}}
	}, "server-answers"},
	{Upgrade, down, "no-command: upgrade"},
	{Start, func(m *machines) {
		down(m)
		m.readings[0].Installed = host.Version{Flavour: model.FlavourMariaDB, Release: 101000}
	}, "downgrade: 10.10.0 10.11.0"},
	{RecoverPosition, func(*machines) {}, "server-answers"},
	{CopyData, func(*machines) {}, "server-answers"},
	{CopyData, func(m *machines) { down(m); m.state(1).Data.Value.ParentDisk.Free = 20 << 30 }, "no-room-for-copy: 20 GiB /var/lib 20 GiB"},
	{CopyData, func(m *machines) { down(m); m.state(1).Data.Value.Missed = []string{"/big"} }, "data-outside: /big"},
	{CopyData, func(m *machines) { down(m); m.state(1).Data.Value.ElsewhereSize = 1 << 50 }, "no-room-for-copy"},
	{CopyData, func(m *machines) { down(m); m.state(1).Server.Value.Copier.Who = "process 7" }, "locked: 7"},
	{CopyData, func(m *machines) { down(m); m.state(1).Data.Unknown = "/ is odd" }, "no-command: / is odd"},
	{ForceSST, func(m *machines) { down(m); m.state(1).Grastate.Unknown = "it is torn" }, "grastate-unknown: torn"},
	{ForceSST, func(m *machines) { *m = *allDown() }, "no-primary"},
	{ForceSST, func(m *machines) {
		down(m)
		m.Status(2, "wsrep_local_state", "3")
		m.Status(3, "wsrep_local_state", "3")
	}, "no-donor"},
	{ForceSST, func(m *machines) {
		down(m)
		m.state(1).Options.Value.Values["wsrep_provider_options"] = "gcache.dir=/etc"
	}, "gcache-unknown: gcache.dir"},
	{ForceSSTAnew, func(*machines) {}, "server-answers"},
	{ForceSSTAnew, func(m *machines) { down(m); m.readings[0].Flavour = model.FlavourPXC }, "needs-empty-directory"},
	{ForceSSTWithCopy, func(m *machines) { down(m); m.state(1).Data.Value.ParentDisk.Free = 1 << 30 }, "no-room-for-copy"},
	{ClearLeftovers, down, "no-leftovers"},
	{ClearLeftovers, func(m *machines) {
		down(m)
		m.state(1).Leftovers.Value = []string{"sst_in_progress"}
		m.state(1).Server.Value.Scripts = []string{"9"}
	}, "transfer-script: 9"},
	{Stop, func(m *machines) { m.Status(1, "wsrep_local_state", "2") }, "donor: db1 Donor/Desynced"},
	{Stop, func(m *machines) {
		m.stop(2, 1000)
		m.stop(3, 1000)
		m.Status(1, "wsrep_local_state", "2", "wsrep_cluster_size", "1", "wsrep_incoming_addresses", "db1:3306")
		m.Findings = []model.Finding{{Rule: "donor-stuck", About: m.Nodes[0].ID}}
	}, "last-must-restart: db1 donor"},
	{MarkAndBootstrap, down, "primary-exists: db2 db3"},
	{MarkAndBootstrap, func(m *machines) { *m = *allDown() }, "already-safe"},
	{MarkSafe, func(m *machines) { *m = *allDown() }, "already-safe"},
	{Bootstrap, func(*machines) {}, "server-answers"},
	{Bootstrap, down, "primary-exists: db2 db3"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(1).SafeToBootstrap = false }, "not-safe"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.state(2).Server.Value.Running = true }, "member-running: db2"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.readings[2].Err = errors.New("db3 cannot be reached") }, "member-unreachable: db3"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(2).Seqno = 1008 }, "behind: db1 1007 db2 1008"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(2).Seqno = -1 }, "position-unknown: db2 " + groupHistory + ":-1"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(1).Seqno = -1 }, "position-unknown: db1 " + groupHistory + ":-1"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(3).UUID = "ffffffff-0000-11f0-9b1e-8e0d5e3c1a77" }, "other-history: db3 ffffffff"},
	{Bootstrap, func(m *machines) {
		*m = *allDown()
		m.state(2).Arbitrators.Value = []host.Arbitrator{{PID: "5", Group: "shop"}}
	}, "arbitrator-running: db2 5"},
	{Bootstrap, func(m *machines) {
		*m = *allDown()
		m.state(2).Gvwstate.Value = &host.Gvwstate{Me: "a", Members: []string{"a", "b", "c", "d"}}
	}, "member-unknown: gvwstate.dat db2 4 3"},
	{Bootstrap, func(m *machines) {
		*m = *allDown()
		m.state(2).Options.Value.Values["wsrep_cluster_address"] = "gcomm://a,b,c,d?x=y"
	}, "member-unknown: wsrep_cluster_address 4"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.state(1).Leftovers.Value = []string{"sst_in_progress"} }, "sst-unfinished"},
	{bootstrapAnew, down, "primary-exists: db2 db3"},
	{bootstrapAnew, func(m *machines) { *m = *allDown(); m.grastate(2).Seqno = 1009 }, "behind: db1 1007 db2 1009"},
	{retireID, func(m *machines) { m.stop(2, 990); m.stop(3, 990) }, "last-member"},
	{retireID, func(m *machines) { m.stop(1, 1003) }, "own-writes"},
	{"dance", func(*machines) {}, "unknown-action: dance"},
}

func TestOperationsOnHostsAreRefusedWithTheReason(t *testing.T) {
	for _, c := range hostRefusals {
		m := newMachines()
		c.change(m)
		if got := m.plan(actions.Session{}, c.id); !actiontest.RefusedFor(got, c.reason) {
			t.Errorf("%s: refused with %q, not %q", c.id, actiontest.RefusalText(got), c.reason)
		}
	}
	for _, row := range hostRows {
		m := newMachines()
		if got := m.plan(actions.Session{ReadOnly: true}, row.id).RefusalCode(); got != actions.CodeReadOnly {
			t.Errorf("%s, read-only: %q", row.id, got)
		}
	}
}

func TestEveryOperationOnAHostIsRefusedForSomething(t *testing.T) {
	for _, row := range hostRows {
		found := false
		for _, c := range hostRefusals {
			found = found || c.id == row.id
		}
		if !found {
			t.Errorf("no refusal of %s is tested", row.id)
		}
	}
}

func TestALostNodeIsDeclaredByTypingBeforeABootstrap(t *testing.T) {
	m := allDown()
	m.readings[2].Err = errors.New("db3 cannot be reached")
	m.state(3).Server.Unknown = "db3 cannot be reached"
	p := m.plan(actions.Session{}, Bootstrap)
	if w := p.Waivers(); len(w) != 1 || w[0].Words != "db3 is dead" || !contains(w[0].Risk, "split brain") {
		t.Fatalf("%+v, refused %q", w, p.Refusal())
	}
	m.declared = []string{"db3 is dead"}
	p = m.plan(actions.Session{}, Bootstrap)
	if p.Refusal() != "" || !contains(strings.Join(p.Effects(), "; "), "only db3 has are lost") {
		t.Errorf("%q %q", p.Refusal(), p.Effects())
	}
	// A node that answers is not dead, whatever was declared.
	m.Nodes[2].Link = model.LinkUp
	m.Status(3, "wsrep_cluster_status", "non-Primary", "wsrep_cluster_conf_id", "-1")
	galera.Complete(m.Snapshot)
	if got := actions.Replan(m.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "dead-answers: db3") {
		t.Error(actiontest.RefusalText(got))
	}
}

func TestWhatIsRunMustStayWhatWasShown(t *testing.T) {
	m := newMachines()
	m.stop(1, 990)
	p := m.plan(actions.Session{}, Start)
	m.readings[0].Service.Unit = "mysqld"
	if got := actions.Replan(m.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "command-changed: mysqld mariadb") {
		t.Error(actiontest.RefusalText(got))
	}
}
