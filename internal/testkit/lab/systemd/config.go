//go:build linux

package systemd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Without skip_ssl, each start of a server spends most of its time on a new key.
const galeraOptions = `[galera]
wsrep_on = ON
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_provider_options = gcache.size=8M
wsrep_cluster_name = shop
wsrep_cluster_address = gcomm://%s
wsrep_node_address = %s
binlog_format = row
default_storage_engine = InnoDB
innodb_autoinc_lock_mode = 2
bind-address = 0.0.0.0
skip_ssl

[client-mariadb]
skip_ssl
`

const clusterConfig = `[clusters.shop]
seeds = ["db1.shop", "db2.shop", "db3.shop"]
user = "galeratop"
password_command = "echo lab"
`

// A round calls sudo hundreds of times. This makes a call cheaper, and allows nothing.
const (
	sudoDefaults = "Defaults !pam_session, !pam_acct_mgmt, !pam_setcred, !log_allowed\n"
	sudoSettings = "Set probe_interfaces false\n"
)

// Clients have the account shop, with its name as password.
const accounts = `CREATE USER galeratop IDENTIFIED BY 'lab'; GRANT ALL ON *.* TO galeratop;
CREATE USER shop IDENTIFIED BY 'shop'; GRANT ALL ON shop.* TO shop`

// addAdmin makes the account of a person who has not prepared anything: it has ssh, and all of sudo.
const addAdmin = `useradd -m -s /bin/bash admin; cp -r ~galeratop/.ssh ~admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin; chmod 440 /etc/sudoers.d/admin
echo 'User admin' >/root/.ssh/config; `

// put writes a file of a host that has not booted yet, or of "all".
func (l *Lab) put(host, path, text string, mode os.FileMode) error {
	path = filepath.Join("/proc", l.hub, "root/run/lab", host, "files", path)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text), mode)
}

func (l *Lab) install(context.Context) error {
	binary, err := os.ReadFile(l.product.binary)
	members := make([]string, len(l.Hosts))
	for i, h := range l.Hosts {
		members[i] = l.Listed(h)
	}
	for _, h := range l.Hosts {
		err = errors.Join(err, l.installHost(h, h.Name, strings.Join(members, ",")))
	}
	return errors.Join(err,
		l.put("all", "/usr/bin/galeratop", string(binary), 0o755),
		l.put("all", "/etc/hosts", l.publicNames()+l.privateNames(), 0o644),
		l.put("all", "/etc/sudo.conf", sudoSettings, 0o644),
		l.put("all", "/etc/resolv.conf", "", 0o644),
		l.put("ws", "/root/.ssh/config", l.product.ssh, 0o600),
		l.put("ws", "/root/.config/galeratop/config.toml", clusterConfig+l.product.hostCommand, 0o600))
}

func (l *Lab) installHost(h *Host, hostname, members string) error {
	options := fmt.Sprintf(galeraOptions, members, h.Address)
	return errors.Join(
		l.put(h.Name, "/etc/hostname", hostname+"\n", 0o644),
		l.put(h.Name, "/etc/machine-id", fmt.Sprintf("%032x\n", h.public), 0o644),
		l.put(h.Name, "/etc/mysql/mariadb.conf.d/60-galera.cnf", options, 0o644),
		l.put(h.Name, "/etc/sudoers.d/galeratop", sudoDefaults+l.product.sudoers, 0o440))
}

// equipWorkstation lets it log in to the hosts, which ssh knows by their names only.
func (l *Lab) equipWorkstation(ctx context.Context) error {
	if _, err := output(l.call(ctx, "workstation", workstation)); err != nil {
		return err
	}
	key, err := l.Run(ctx, `cd ~/.ssh; echo "*.shop $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >known_hosts
		ssh-keygen -q -t ed25519 -N '' -f id_ed25519; cat id_ed25519.pub`)
	for _, h := range l.machines() {
		err = errors.Join(err, l.put(h.Name, "/home/galeratop/.ssh/authorized_keys", key+"\n", 0o644))
		for _, file := range []string{"/root/.ssh/id_ed25519", "/root/.ssh/known_hosts"} { // for a person on that host
			text, unread := l.Run(ctx, "cat "+file)
			err = errors.Join(err, unread, l.put(h.Name, file, text+"\n", 0o600))
		}
	}
	return err
}

// found boots the hosts for the first time, and makes a cluster of them.
func (l *Lab) found(ctx context.Context) error {
	if err := each(l.Hosts, func(h *Host) error { return h.addDisks(ctx) }); err != nil {
		return err
	}
	if err := Boot(ctx, l.Hosts...); err != nil {
		return err
	}
	setup := append(make([]string, 0, 1+len(l.traits)), addAdmin+"visudo -cq; systemctl -q enable mariadb")
	for _, trait := range l.traits {
		setup = append(setup, traitScripts[trait])
	}
	start := `galera_new_cluster; mariadb -e "` + accounts + `"`
	for _, h := range l.Hosts {
		if err := h.setUp(ctx, strings.Join(setup, "\n")+"\n"+start); err != nil {
			return err
		}
		start = "systemctl start mariadb"
	}
	return nil
}

// Guard gives each host the manual's drop-in for mariadb.service, or takes it away.
func (l *Lab) Guard(ctx context.Context, guarded bool) error {
	text := ""
	if guarded {
		text = l.product.guard
	}
	return each(l.Hosts, func(h *Host) error { return h.DropIn(ctx, "override", text) })
}
