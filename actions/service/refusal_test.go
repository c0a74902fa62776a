package service

import (
	"errors"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
)

func contains(text, part string) bool { return strings.Contains(text, part) }

// down stops db1 a few write-sets behind.
func down(m *machines) { m.stop(1, 990) }

// hostRefusals lists each operation's refusals and their wording.
var hostRefusals = []struct {
	id     string
	change func(m *machines)
	reason string
}{
	{Start, func(m *machines) { m.hosts = &actions.Hosts{} }, "set host_command for the cluster"},
	{Start, func(m *machines) { m.readings = nil }, "it has not been read yet"},
	{Start, func(m *machines) { m.readings[0].Err = errors.New("db1 cannot be reached") }, "db1 cannot be reached"},
	{Start, func(*machines) {}, "the server of db1 is stopped; found: it answers at db1:3306"},
	{Start, func(m *machines) { m.Silence(1) }, "it is running, as process 710"},
	{Start, func(m *machines) { down(m); m.state(1).Server.Unknown = "hidden" }, "the server of db1 is stopped; found: hidden"},
	{Start, func(m *machines) { down(m); m.state(1).Server.Value.Scripts = []string{"9"} }, "no state transfer script is running"},
	{Start, func(m *machines) {
		down(m)
		m.state(1).Bootstraps.Value = "wsrep_cluster_address in the option files is an empty gcomm://"
	}, "an empty gcomm://: correct that first"},
	{Start, func(m *machines) { down(m); m.state(1).Bootstraps.Unknown = "unreadable" }, "does not bootstrap a new cluster; found: unreadable"},
	{Start, func(m *machines) {
		down(m)
		m.state(1).Gvwstate.Value = &host.Gvwstate{Me: "a", Members: []string{"a"}}
	}, "its gvwstate.dat lists only itself"},
	{Start, func(m *machines) { down(m); m.state(1).Leftovers.Value = []string{"sst_in_progress"} }, "sst_in_progress is in its data directory"},
	{Start, func(m *machines) { *m = *allDown() }, "the cluster needs a recovery"},
	{Start, func(m *machines) { down(m); m.losers = []string{"db1"} }, "its side is given up; an IST would silently keep what was written there, it must come back by SST"},
	{Start, func(m *machines) { down(m); m.Status(1, "wsrep_incoming_addresses", "db1:3306") }, "it was last seen Primary without any of the present members"},
	{Start, func(m *machines) { down(m); m.Status(1, "wsrep_local_state", "5") }, "it left the group as inconsistent"},
	{Start, func(m *machines) { m.stop(1, 1003) }, "it is at seqno 1003, ahead of the group at 1000"},
	{Start, func(m *machines) { down(m); m.grastate(1).UUID = "ffffffff-0000-11f0-9b1e-8e0d5e3c1a77" }, "its history is ffffffff"},
	{Start, func(m *machines) {
		down(m)
		m.Status(2, "wsrep_local_state", "2", "wsrep_desync_count", "1")
		m.Status(3, "wsrep_local_state", "1", "wsrep_ready", "OFF")
	}, "a donor is free, and no other transfer is running; found: db2 is serving db3"},
	{Start, func(m *machines) {
		m.stop(1, 50)
		m.state(1).Disk.Value.Free = 100 << 20
		m.state(2).Data.Value.Size = 90 << 30
	}, "the disk has room for a donor's data; found: 20 GiB available, the data of db2 takes at most 90 GiB"},
	{Start, func(m *machines) {
		down(m)
		m.others = &actions.Others{Busy: []string{"\"Restart the server of db2\""}}
	}, "no other console is working on the cluster; found: \"Restart the server of db2\""},
	{Start, func(m *machines) {
		down(m)
		m.provider("26.4.23", 2, 3)
		m.state(1).Library.Value = galera.Library{Major: 4, Minor: 20}
	}, "is new enough, as far as known; found: Galera 26.4.20 is older than Galera 26.4.23 on db2 and db3"},
	{Restart, func(m *machines) {
		m.provider("26.4.20", 1)
		m.provider("26.4.23", 2, 3)
		m.state(1).Library.Value = galera.Library{Major: 4, Minor: 20}
	}, "aborts when it joins; upgrade it first"},
	{Restart, func(m *machines) {
		m.provider("26.4.20", 1)
		m.provider("26.4.23", 2, 3)
		for n := range 3 { // and an arbitrator
			m.Status(n+1, "wsrep_cluster_size", "4", "wsrep_cluster_weight", "4")
		}
		m.state(1).Library.Value = galera.Library{Major: 4, Minor: 20}
	}, "depends on members that do not answer"},
	{Stop, down, "it is already stopped"},
	{Stop, func(m *machines) { m.stop(2, 900); m.stop(3, 900) }, "db1 is the last member"},
	{Stop, func(m *machines) { m.Silence(2) }, "db2 does not answer"},
	{Stop, func(m *machines) { m.Status(2, "wsrep_local_state", "3") }, "db2 is Primary, Joined"},
	{Kill, func(*machines) {}, "db1 has not answered for a while; found: it answers at db1:3306: stop it instead"},
	{Kill, func(m *machines) { m.Silence(1) }, "db1 has not answered for a while; found: it has been silent for "},
	{Kill, down, "it is already stopped"},
	{Kill, func(m *machines) { m.Silence(2); m.longSilent(1) }, "it does not answer but is still a member; weight 1 of 3 remains"},
	{Kill, func(m *machines) {
		m.longSilent(1)
		m.longSilent(2)
		m.Status(3, "wsrep_local_recv_queue", "7") // it may not know yet that db2 is gone
	}, "it does not answer but is still a member; weight 1 of 3 remains"},
	{Restart, func(m *machines) { m.state(1).Bootstraps.Value = "wsrep_new_cluster is in the option files" }, "wsrep_new_cluster is in the option files"},
	{Restart, func(m *machines) {
		m.Status(2, "wsrep_local_cached_downto", "0")
		m.Status(3, "wsrep_local_cached_downto", "0")
	}, "it comes back by IST after a short stop"},
	{Restart, func(m *machines) {
		m.Status(1, "wsrep_cluster_status", "Disconnected", "wsrep_local_state", "5", "wsrep_incoming_addresses", "")
	}, "it left the group as inconsistent"},
	{Upgrade, func(m *machines) {
		m.readings[0].Service.Custom = map[host.Operation][]string{host.Upgrade: {"apt-get", "upgrade"}}
	}, "the server of db1 is stopped; found: it answers"},
	{Upgrade, down, "no command to upgrade the server; set upgrade under the cluster's service"},
	{Start, func(m *machines) {
		down(m)
		m.readings[0].Installed = host.Version{Flavour: model.FlavourMariaDB, Release: 101000}
	}, "10.10.0 is installed, 10.11.0 ran: downgrades are not possible"},
	{RecoverPosition, func(*machines) {}, "the server of db1 is stopped; found: it answers"},
	{CopyData, func(*machines) {}, "the server of db1 is stopped; found: it answers"},
	{CopyData, func(m *machines) { down(m); m.state(1).Data.Value.ParentDisk.Free = 20 << 30 }, "the disk has room for a copy; found: 20 GiB free in /var/lib, the data takes 20 GiB"},
	{CopyData, func(m *machines) { down(m); m.state(1).Data.Value.Outside = []string{"/var/lib/mysql/big"} }, "/var/lib/mysql/big points outside it"},
	{CopyData, func(m *machines) { down(m); m.state(1).Options.Value.Values["innodb_log_group_home_dir"] = "/fast" }, "innodb_log_group_home_dir is /fast"},
	{CopyData, func(m *machines) { down(m); m.state(1).Data.Unknown = "/ is odd" }, "/ is odd"},
	{ForceSST, func(m *machines) { down(m); m.state(1).Grastate.Unknown = "it is torn" }, "it is torn"},
	{ForceSST, func(m *machines) { *m = *allDown() }, "there is one Primary Component to join"},
	{ForceSST, func(m *machines) {
		down(m)
		m.Status(2, "wsrep_local_state", "3")
		m.Status(3, "wsrep_local_state", "3")
	}, "no other node is Synced"},
	{ForceSST, func(m *machines) {
		down(m)
		m.state(1).Options.Value.Values["wsrep_provider_options"] = "gcache.dir=/etc"
	}, "gcache.name and gcache.dir give no plain path"},
	{ForceSSTAnew, func(*machines) {}, "the server of db1 is stopped"},
	{ForceSSTWithCopy, func(m *machines) { down(m); m.state(1).Data.Value.ParentDisk.Free = 1 << 30 }, "the disk has room for a copy"},
	{ClearLeftovers, down, "there are leftovers of a state transfer; found: nothing to remove"},
	{ClearLeftovers, func(m *machines) {
		down(m)
		m.state(1).Leftovers.Value = []string{"sst_in_progress"}
		m.state(1).Server.Value.Scripts = []string{"9"}
	}, "no state transfer script is running"},
	{Stop, func(m *machines) { m.Status(1, "wsrep_local_state", "2") }, "db1 is not serving a joiner; found: it is Primary, Donor/Desynced"},
	{Stop, func(m *machines) {
		m.stop(2, 1000)
		m.stop(3, 1000)
		m.Status(1, "wsrep_local_state", "2", "wsrep_cluster_size", "1", "wsrep_incoming_addresses", "db1:3306")
		m.Findings = []model.Finding{{Rule: "donor-stuck", About: m.Nodes[0].ID}}
	}, "db1 is the last member, and cannot be a donor until it is restarted"},
	{MarkAndBootstrap, down, "db2 and db3 are Primary: a second one would be a split brain"},
	{MarkAndBootstrap, func(m *machines) { *m = *allDown() }, "its safe_to_bootstrap is 0"},
	{MarkSafe, func(m *machines) { *m = *allDown() }, "its safe_to_bootstrap is 0"},
	{Bootstrap, func(*machines) {}, "the server of db1 is stopped; found: it answers"},
	{Bootstrap, down, "db2 and db3 are Primary: a second one would be a split brain"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(1).SafeToBootstrap = false }, "its safe_to_bootstrap is 1"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.state(2).Server.Value.Running = true }, "the server of db2 is running"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.readings[2].Err = errors.New("db3 cannot be reached") }, "db3 cannot be reached; unreachable does not mean down"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(2).Seqno = 1009 }, "db1 is at seqno 1007, db2 at 1009: start with db2 instead"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(2).Seqno = -1 }, "the position of db2 is " + groupHistory + ":-1: recover it first"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(1).Seqno = -1 }, "the position of db1 is " + groupHistory + ":-1: recover it first"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.grastate(3).UUID = "ffffffff-0000-11f0-9b1e-8e0d5e3c1a77" }, "the histories differ"},
	{Bootstrap, func(m *machines) {
		*m = *allDown()
		m.state(2).Arbitrators.Value = []host.Arbitrator{{PID: "5", Group: "shop"}}
	}, "garbd is running on the host of db2 as process 5"},
	{Bootstrap, func(m *machines) {
		*m = *allDown()
		m.state(2).Gvwstate.Value = &host.Gvwstate{Me: "a", Members: []string{"a", "b", "c", "d"}}
	}, "gvwstate.dat of db2 lists 4 members, but only 3 nodes are here"},
	{Bootstrap, func(m *machines) {
		*m = *allDown()
		m.state(2).Options.Value.Values["wsrep_cluster_address"] = "gcomm://a,b,c,d?x=y"
	}, "names 4 addresses"},
	{Bootstrap, func(m *machines) { *m = *allDown(); m.state(1).Leftovers.Value = []string{"sst_in_progress"} }, "its data is complete; found: sst_in_progress"},
	{"dance", func(*machines) {}, "there is no operation dance on a host"},
}

func TestOperationsOnHostsAreRefusedWithTheReason(t *testing.T) {
	for _, c := range hostRefusals {
		m := newMachines()
		c.change(m)
		if got := m.plan(actions.Session{}, c.id).Refusal(); !contains(got, c.reason) {
			t.Errorf("%s: refused with %q, not %q", c.id, got, c.reason)
		}
	}
	for _, row := range hostRows {
		m := newMachines()
		if got := m.plan(actions.Session{ReadOnly: true}, row.id).Refusal(); got != actions.ReadOnly {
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
	if p.Refusal() != "" || !contains(strings.Join(p.Effects, "; "), "writes that only db3 has are lost") {
		t.Errorf("%q %q", p.Refusal(), p.Effects)
	}
	// A node that answers is not dead, whatever was declared.
	m.Nodes[2].Link = model.LinkUp
	m.Status(3, "wsrep_cluster_status", "non-Primary", "wsrep_cluster_conf_id", "-1")
	galera.Complete(m.Snapshot)
	if got := actions.Replan(m.Snapshot, actions.Session{}, p).Refusal(); !contains(got, "no node declared dead answers; found: db3 answers") {
		t.Error(got)
	}
}

func TestWhatIsRunMustStayWhatWasShown(t *testing.T) {
	m := newMachines()
	m.stop(1, 990)
	p := m.plan(actions.Session{}, Start)
	m.readings[0].Service.Unit = "mysqld"
	if got := actions.Replan(m.Snapshot, actions.Session{}, p).Refusal(); !contains(got, "no longer the one that was shown: systemctl start mysqld instead of systemctl start mariadb") {
		t.Error(got)
	}
}
