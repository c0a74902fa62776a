//go:build linux

package pacemaker

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const groupAddress = "gcomm://db1,db2,db3"

// serverOptions are the same on all hosts, which append their wsrep_node_address. The agent overrides
// wsrep_cluster_address at each start, but cannot recover a position without one in the file.
const serverOptions = `[client]
socket=/run/mysqld/mysqld.sock
[sst]
ssl-mode=DISABLED
[mysqld]
port=3306
skip-name-resolve
innodb_buffer_pool_size=32M
innodb_log_file_size=8M
innodb_flush_log_at_trx_commit=2
innodb_autoinc_lock_mode=2
binlog_format=ROW
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options="gcache.size=16M;evs.suspect_timeout=PT10S;evs.inactive_timeout=PT20S"
wsrep_cluster_name=galera_cluster
wsrep_cluster_address=` + groupAddress + `
wsrep_sst_method=rsync
`

// resourceCommands configure Pacemaker as the agent's manual does, but without fencing, and with shorter intervals.
var resourceCommands = [][]string{
	{"pcs", "property", "set", "stonith-enabled=false", "load-threshold=10000%"},
	{
		"pcs", "resource", "create", Resource, "ocf:heartbeat:galera", "wsrep_cluster_address=" + groupAddress,
		"op", "monitor", "interval=4s", "timeout=60s", "role=Promoted", "monitor", "interval=3s", "timeout=60s", "role=Unpromoted",
		"promotable", "promoted-max=3",
	},
}

func (c *Cluster) files() map[string]string {
	var hosts, nodes strings.Builder
	for i, h := range c.Hosts {
		fmt.Fprintln(&hosts, h.ip, h.Name)
		fmt.Fprintf(&nodes, "node {\nname: %s\nnodeid: %d\nring0_addr: %s\n}\n", h.Name, i+1, h.ip)
	}
	return map[string]string{
		"hosts": "127.0.0.1 localhost\n" + hosts.String(), "my.cnf": serverOptions,
		"corosync.conf": "totem {\nversion: 2\ncluster_name: lab\ntransport: udpu\ntoken: 20000\n}\n" +
			"system {\nsched_rr: no\nmove_to_root_cgroup: no\n}\n" +
			"logging {\nto_syslog: no\nto_logfile: yes\nlogfile: /var/log/corosync.log\n}\n" +
			"quorum {\nprovider: corosync_votequorum\n}\nnodelist {\n" + nodes.String() + "}\n",
	}
}

// SSH returns a program that stands in for ssh: it takes a host's name, and words for a shell there.
func (c *Cluster) SSH() string { return filepath.Join(c.dir, "ssh") }

func (c *Cluster) writeSSH(context.Context) error {
	var cases strings.Builder
	for _, h := range c.Hosts {
		fmt.Fprintf(&cases, "%s) pid=%s;;\n", h.Name, h.PID)
	}
	script := "#!/bin/sh\ncase $1 in\n" + cases.String() + `*) echo "ssh: Could not resolve hostname $1" >&2; exit 255;;
esac
shift
exec nsenter --all --target $pid sh -c "$*"
`
	return os.WriteFile(c.SSH(), []byte(script), 0o700) //nolint:gosec // it is a program
}

// Config returns a cluster for config.toml. Without hosts, it has only SQL. Keys can be appended.
func (c *Cluster) Config(name string, hosts bool) string {
	seeds, names := make([]string, len(c.Hosts)), make([]string, len(c.Hosts))
	for i, h := range c.Hosts {
		seeds[i], names[i] = `"`+h.Address+`"`, `"`+h.ip+`" = "`+h.Name+`"`
	}
	text := fmt.Sprintf("[clusters.%s]\nseeds = [%s]\nuser = %[3]q\npassword = %[3]q\n", name, strings.Join(seeds, ", "), Account)
	if hosts {
		text += fmt.Sprintf("host_command = [%q, \"{host}\"]\nhost_names = { %s }\n", c.SSH(), strings.Join(names, ", "))
	}
	return text
}
