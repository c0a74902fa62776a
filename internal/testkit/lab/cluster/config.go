package cluster

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// writeConfig writes the node's my.cnf. It runs at every start to keep the member list current.
func (n *Node) writeConfig() error {
	if n.software.mysql {
		return n.writeMySQLConfig()
	}
	return n.writeGaleraConfig()
}

func (n *Node) writeGaleraConfig() error {
	c := n.cluster
	provider := append([]string{
		"gcache.size=16M",
		fmt.Sprintf("gmcast.listen_addr=tcp://%s:%d", n.ip, groupPort),
		fmt.Sprintf("ist.recv_addr=%s:%d", n.ip, istPort),
		string(c.settings.timeouts),
	}, c.settings.provider...)
	if c.trust != nil {
		provider = append(provider, trustOptions(n.groupPrefix()))
	}

	lines := []setting{
		{"datadir", n.DataDir},
		{"tmpdir", n.tmpDir()},
		{"socket", n.Socket},
		{"pid-file", n.dir + "/pid"},
		{"log-error", n.ErrorLog},
		{"bind-address", n.ip},
		{"skip-name-resolve", "ON"},
		{"innodb_buffer_pool_size", "32M"},
		{"innodb_flush_log_at_trx_commit", "0"},
		{"binlog_format", "ROW"},
		{"innodb_autoinc_lock_mode", "2"},
		{"wsrep_on", "ON"},
		{"wsrep_provider", n.software.provider},
		{"wsrep_cluster_name", c.Name},
		{"wsrep_cluster_address", c.GroupAddress()},
		{"wsrep_node_name", n.Name},
		{"wsrep_node_address", n.ip},
		{"wsrep_sst_method", "rsync"},
		{"wsrep_sst_receive_address", fmt.Sprintf("%s:%d", n.ip, sstPort)},
	}
	if c.settings.toOutput {
		lines = slices.DeleteFunc(lines, func(s setting) bool { return s.key == "log-error" })
	}
	if n.plain {
		lines = slices.DeleteFunc(lines, func(s setting) bool { return strings.HasPrefix(s.key, "wsrep_") })
		lines = append(lines, setting{"port", strconv.Itoa(sqlPort)})
	} else if !c.settings.defaultPort {
		lines = append(lines, setting{"port", strconv.Itoa(sqlPort)}, setting{"wsrep_node_incoming_address", n.Address})
	}
	group, lines := n.addFlavour(lines)
	if c.software.user != "" {
		lines = append(lines, setting{"user", c.software.user})
	}
	if c.authority != nil {
		lines = append(lines, setting{"ssl_ca", c.CA()}, setting{"ssl_cert", n.dir + "/cert.pem"}, setting{"ssl_key", n.dir + "/key.pem"})
	}
	lines = append(lines, c.settings.server...)
	lines = append(lines, c.settings.node[n.Name]...)
	for _, s := range n.options {
		if s.key == "wsrep_provider_options" {
			provider = append(provider, s.value)
			continue
		}
		lines = append(lines, s)
	}
	if n.plain {
		// Members may share a server_id; a replica needs its own.
		lines = append(lines, setting{"server_id", strings.TrimPrefix(n.Name, "plain") + "01"})
	} else {
		lines = append(lines, setting{"wsrep_provider_options", `"` + strings.Join(provider, ";") + `"`})
	}
	return os.WriteFile(n.DefaultsFile, []byte(optionFile(group, lines)), 0o644)
}

// addFlavour adds the options that differ between MariaDB and PXC, and returns the group that the server reads.
func (n *Node) addFlavour(lines []setting) (group string, all []setting) {
	if n.software.pxc {
		lines = slices.DeleteFunc(lines, func(s setting) bool { return s.key == "wsrep_on" })
		return "mysqld", append(lines, n.pxcSettings()...)
	}
	for _, o := range engineOptions {
		key, value, _ := strings.Cut(o, "=")
		lines = append(lines, setting{key, value})
	}
	return "mariadbd", lines
}

func optionFile(group string, lines []setting) string {
	var b strings.Builder
	b.WriteString("[" + group + "]\n")
	for _, s := range lines {
		fmt.Fprintf(&b, "%s=%s\n", s.key, s.value)
	}
	// With certificates configured the transfer script insists on stunnel; what the lab tests is the client's TLS.
	b.WriteString("[sst]\nssl-mode=DISABLED\n")
	return b.String()
}
