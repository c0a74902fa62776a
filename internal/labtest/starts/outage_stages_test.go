package starts

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestAColdCheckSaysWhyAServerEnded(t *testing.T) {
	tier.Nightly(t)
	runStages(t, []stage{
		{"clean stop", "stopped", "db2", func(*outageLab) {}},
		{"misspelt option", "options", "db2", func(l *outageLab) { l.option("innodb_buffer_pol_size", "1G").fails() }},
		{"kill", "killed", "db2", func(l *outageLab) { l.joined().joiner.Crash(); l.ends() }},
		{"signal", "crashed", "db2", func(l *outageLab) { must(l.T, syscall.Kill(l.joined().joiner.PID(), syscall.SIGSEGV)); l.ends() }},
		{"out of memory", "oom-kill", "db2", func(l *outageLab) {
			l.write(&l.kernel, "kernel", fmt.Sprintf("Out of memory: Killed process %d (mariadbd) total-vm:9kB", l.joined().joiner.PID()))
			l.joiner.Crash()
			l.ends()
		}},
	})
}

func TestAColdCheckSaysWhyAServerDoesNotStart(t *testing.T) {
	tier.Nightly(t)
	runStages(t, []stage{
		{"not the last to leave", "not-last", "db2", func(l *outageLab) { l.fails("--wsrep-new-cluster") }},
		{"statement format", "binlog-format", "db2", func(l *outageLab) { l.fresh().option("binlog_format", "STATEMENT").fails() }},
		{"provider option", "options", "db2", func(l *outageLab) { l.fresh().provider("gcache.sise=1G").fails() }},
		{"no certificate", "tls-files", "db2", func(l *outageLab) {
			l.fresh().provider("socket.ssl=yes;socket.ssl_cert=/none.pem;socket.ssl_key=/none.pem").fails()
		}},
		{"no library", "library", "db2", func(l *outageLab) { l.fresh().option("wsrep_provider", "/usr/lib/none.so").fails() }},
		{"file owner", "owner", "db2", func(l *outageLab) {
			must(l.T, os.WriteFile(l.fresh().joiner.DataDir+"/galera.cache", nil, 0o400))
			l.fails()
		}},
		{"group port taken", "port", "db2", func(l *outageLab) { l.fresh().occupy("4567").fails() }},
		{"no member", "alone", "db2", func(l *outageLab) {
			l.fresh().option("wsrep_cluster_address", "gcomm://"+ipOf(l.donor)+":4566").fails()
		}},
		{"cluster name", "cluster-name", "db1", func(l *outageLab) { l.fresh().option("wsrep_cluster_name", "other").fails() }},
		{"no such method", "sst-method", "db2", func(l *outageLab) { l.fresh().option("wsrep_sst_method", "rsnyc").fails() }},
		{"unknown donor", "no-donor", "db2", func(l *outageLab) { l.fresh().option("wsrep_sst_donor", ipOf(l.donor)).fails() }},
		{"TLS on one side", "tls-one-side", "db2", func(l *outageLab) { l.fresh().ownCertificate().fails() }},
	}, cluster.WithTLS())
}

// ownCertificate has the joiner present to the group the certificate that is meant for its clients.
func (l *outageLab) ownCertificate() *outageLab {
	const options = "socket.ssl=yes;socket.ssl_ca=%s;socket.ssl_cert=%s/cert.pem;socket.ssl_key=%[2]s/key.pem"
	return l.provider(fmt.Sprintf(options, l.c.CA(), filepath.Dir(l.joiner.DataDir)))
}

func TestAColdCheckSaysWhyTheGroupRefusesANode(t *testing.T) {
	tier.Nightly(t)
	runStages(t, []stage{
		{"another authority", "certificates", "db2", func(l *outageLab) { l.fresh().ownCertificate().fails() }},
		{"old protocol", "provider-version", "db2", func(l *outageLab) { l.fresh().provider("repl.proto_max=9").fails() }},
		{"IST port closed", "ist-unreachable", "db1", func(l *outageLab) {
			must(l.T, l.joined().joiner.Stop(l.Context()))
			labtest.Exec(l.T, l.donor, "INSERT INTO d.t VALUES (1)")
			must(l.T, l.joiner.RejectPorts(l.Context(), "4568"))
			l.launch()
		}},
		{"voted out", "outvoted", "db2", func(l *outageLab) {
			labtest.Exec(l.T, l.joined().joiner, "SET wsrep_on=OFF", "INSERT INTO d.t VALUES (2)", "SET wsrep_on=ON")
			labtest.Exec(l.T, l.donor, "INSERT INTO d.t VALUES (2)")
		}},
		{"ahead of the group", "ahead", "db2", func(l *outageLab) {
			must(l.T, l.joined().joiner.Stop(l.Context()))
			state, err := l.joiner.Grastate()
			must(l.T, err)
			ahead := fmt.Sprintf("# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %d\n", state.UUID, state.Seqno+1000)
			must(l.T, os.WriteFile(l.joiner.DataDir+"/grastate.dat", []byte(ahead), 0o600))
			l.launch()
		}},
		{"evicted", "evicted", "db2", func(l *outageLab) {
			status, err := l.joined().joiner.Status(l.Context(), "wsrep_gcomm_uuid")
			must(l.T, err)
			labtest.Exec(l.T, l.donor, "SET GLOBAL wsrep_provider_options='evs.evict="+status["wsrep_gcomm_uuid"]+"'")
		}},
	}, cluster.WithPartitions(), cluster.WithTLS())
}

const sstAccount = "SET GLOBAL wsrep_sst_auth='lab:lab'"

// byBackup has the joiner ask for an SST by mariadb-backup.
func (l *outageLab) byBackup() *outageLab {
	labtest.Exec(l.T, l.donor, sstAccount)
	// socat would listen on all addresses, and other clusters share this host.
	return l.fresh().option("wsrep_sst_method", "mariabackup").sstOption("sockopt", ",bind="+ipOf(l.joiner))
}

func (l *outageLab) occupy(port string) *outageLab {
	listener, err := new(net.ListenConfig).Listen(l.Context(), "tcp", ipOf(l.joiner)+":"+port)
	must(l.T, err)
	l.Cleanup(func() { _ = listener.Close() })
	return l
}

func TestAColdCheckSaysWhyAnSSTFails(t *testing.T) {
	tier.Nightly(t, tier.On118)
	runStages(t, []stage{
		{"password", "sst-password", "db1", func(l *outageLab) {
			l.byBackup().onDonor("SET GLOBAL wsrep_sst_auth='lab:no'", sstAccount).fails()
		}},
		{"grants", "sst-grants", "db1", func(l *outageLab) {
			l.byBackup().onDonor("SET GLOBAL wsrep_sst_auth='monitor:monitor'", sstAccount).fails()
		}},
		{"port taken", "sst-port-taken", "db2", func(l *outageLab) { l.byBackup().occupy("4444").launch() }},
		{"program missing", "sst-program", "db2", func(l *outageLab) { l.byBackup().sstOption("decompressor", "nozip").fails() }},
		{"compression", "sst-compression", "db2", func(l *outageLab) { l.byBackup().sstOption("decompressor", "'gzip -dc'").fails() }},
	})
}

func TestAColdCheckSaysWhatOnTheHostsStopsAnSST(t *testing.T) {
	tier.Nightly(t)
	runStages(t, []stage{
		{"SST port closed", "sst-unreachable", "db1", func(l *outageLab) {
			must(l.T, l.joiner.RejectPorts(l.Context(), "4444"))
			l.fresh().launch()
		}},
		{"firewall", "ist-unreachable", "db1", func(l *outageLab) {
			must(l.T, l.joiner.RejectPorts(l.Context(), "4444, 4567, 4568"))
			l.byBackup().launch()
		}},
		{"start timeout", "start-timeout", "db2", func(l *outageLab) {
			l.byBackup().sstOption("decompressor", "'sleep 60'").launch()
			l.until("the request", func() bool { return strings.Contains(l.joiner.Log(), "-> JOINER") })
			l.write(&l.journal, "systemd[1]", "mariadb.service: start operation timed out. Terminating.")
			l.joiner.Crash()
			l.ends()
		}},
		{"joiner's disk", "space", "db2", func(l *outageLab) {
			labtest.Exec(l.T, l.donor, "CREATE TABLE d.big (id INT PRIMARY KEY, v TEXT)",
				"INSERT INTO d.big SELECT seq, REPEAT('x', 4000) FROM d.seq_1_to_2000")
			must(l.T, l.byBackup().joiner.Wipe(l.Context()))
			l.smallDisk(l.joiner, 28)
			l.fails()
		}},
		{"donor's disk", "space", "db1", func(l *outageLab) {
			must(l.T, l.donor.Stop(l.Context()))
			l.smallDisk(l.donor, 128)
			must(l.T, l.donor.Bootstrap(l.Context()))
			must(l.T, l.donor.FillDisk())
			l.byBackup().launch()
		}},
	})
}
