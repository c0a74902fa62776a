package cluster

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
)

const (
	pxcProvider = "/usr/lib/galera3/libgalera_smm.so"
	// pxcSSTPort differs from that of other clusters, since PXC's rsync listens on all addresses.
	pxcSSTPort = 14444
)

//go:embed pxc.sh
var enterPXC string

// pxcAccounts are made besides mysqlAccounts.
var pxcAccounts = []string{
	"CREATE USER ops@'%' IDENTIFIED BY 'ops'",
	"GRANT PROCESS, REPLICATION CLIENT, SUPER, SHUTDOWN, RELOAD ON *.* TO ops@'%'",
	"GRANT SELECT ON performance_schema.* TO ops@'%'",
}

// StartPXC is Start for three nodes of Percona XtraDB Cluster 5.7. It skips the test unless PXC_HOME names a directory
// with the files of its package. It requires root.
func StartPXC(tb testing.TB, opts ...Option) *Cluster {
	tb.Helper()
	return Start(tb, 3, append(opts, WithRelease(Release(daemon.Program(tb, "PXC_HOME"))))...)
}

func (r Release) isPXC() bool {
	_, err := os.Stat(filepath.Join(string(r), pxcProvider))
	return r != "" && err == nil
}

func findPXC(r Release) (software, error) {
	sw := software{release: r, pxc: true, series: "5.7", server: "/usr/sbin/mysqld", provider: pxcProvider}
	err := sw.findOwner()
	return sw, err
}

// pxcSettings replace MariaDB's engineOptions.
func (n *Node) pxcSettings() []setting {
	return append(n.software.seriesSettings(),
		setting{"secure_file_priv", "NULL"}, // its default is a directory that this machine lacks
		setting{"log_bin", "binlog"},        // as in the package; without it, 5.7.18 may not start after a crash
		setting{"server_id", strings.TrimPrefix(n.Name, "db")},
		setting{"wsrep_slave_threads", "4"},
		setting{"wsrep_sst_receive_address", fmt.Sprintf("%s:%d", n.ip, pxcSSTPort)},
		setting{"pxc_maint_transition_period", "1"}, // each stop waits this long
	)
}
