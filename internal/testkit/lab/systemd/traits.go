//go:build linux

package systemd

import "context"

// Trait is a way in which ordinary hosts differ from a stock Debian.
type Trait string

// The traits.
const (
	Greets         Trait = "the login prints"
	German         Trait = "German"
	OldSudo        Trait = "sudo 1.9.5"
	SudoRS         Trait = "sudo-rs"
	BuiltInDataDir Trait = "another built-in datadir"
	LinkedDataDir  Trait = "the datadir is a link"
	RedHat         Trait = "Red Hat's unit and paths"
	BareLogError   Trait = "log_error without a value"
	OtherUnit      Trait = "the unit is mysql.service"
	SecondUnit     Trait = "mysqld.service is a unit of its own"
	XFS            Trait = "XFS"
	MountedDataDir Trait = "the datadir is a mount point"
	LogsElsewhere  Trait = "binary logs and gcache elsewhere"
)

// traitDisks has the directories that a trait puts on a disk of their own. A lab can have one such trait.
var traitDisks = map[Trait]string{XFS: "/var/lib", MountedDataDir: "/var/lib/mysql"}

func (h *Host) addDisks(ctx context.Context) error {
	for _, trait := range h.lab.traits {
		if dir := traitDisks[trait]; dir != "" {
			_, err := output(h.lab.call(ctx, "add_disk", h.Name, dir))
			return err
		}
	}
	return nil
}

// traitScripts run on each host before its server first starts. Red Hat's packaging is staged after its sources.
var traitScripts = map[Trait]string{
	Greets: `sed -i '1i echo Welcome; echo "Permission denied to strangers" >&2; trap "echo Bye" EXIT' /home/*/.bashrc
echo 'Authorised use only' >/etc/banner; echo 'Banner /etc/banner' >>/etc/ssh/sshd_config; systemctl restart ssh`,

	German: `printf 'LANG=de_DE.UTF-8\nLANGUAGE=de\n' >/etc/default/locale
sed -i /^AcceptEnv/d /etc/ssh/sshd_config; systemctl restart ssh`,

	OldSudo: `cp -a /opt/old-sudo/usr/. /usr; cp -a /opt/old-sudo/etc/pam.d /etc; rm /etc/sudoers.d/galeratop
sudo -V | grep -q 1.9.5`,

	SudoRS: `ln -sf sudo-rs /usr/bin/sudo; rm /etc/sudoers.d/galeratop; sudo -V 2>&1 | grep -q sudo-rs`,

	// Only the start of the name: the linker lets the word "mysql" share its end.
	BuiltInDataDir: `LC_ALL=C sed -i s,/var/lib/mysql,/var/opt/mysql,g /usr/sbin/mariadbd; mv /var/lib/mysql /var/opt`,

	LinkedDataDir: `mkdir /srv/db; mv /var/lib/mysql /srv/db/data; ln -s /srv/db/data /var/lib/mysql`,

	// The alias keeps galera_new_cluster working, and the lab's own commands.
	OtherUnit: `systemctl -q disable mariadb; cd /usr/lib/systemd/system; rm -f mysql.service mysqld.service
mv mariadb.service mysql.service; ln -s mysql.service mariadb.service; systemctl daemon-reload
systemctl -q enable mysql`,

	SecondUnit: `cd /usr/lib/systemd/system; cp --remove-destination mariadb.service mysqld.service
systemctl daemon-reload`,

	LogsElsewhere: `install -d -o mysql -m 750 /srv/binlog /srv/gcache
printf '[mariadbd]\nlog_bin = /srv/binlog/bin\n' >/etc/mysql/mariadb.conf.d/80-binlog.cnf
sed -i 's|^wsrep_provider_options = |&gcache.dir=/srv/gcache;|' /etc/mysql/mariadb.conf.d/60-galera.cnf
grep -q /srv/gcache /etc/mysql/mariadb.conf.d/60-galera.cnf`,

	BareLogError: `printf '[mariadbd]\nlog_error\n' >/etc/mysql/mariadb.conf.d/80-log.cnf`,

	RedHat: `install -d -o mysql -m 750 /var/log/mariadb; install -D -t /usr/lib64/galera /usr/lib/galera/libgalera_smm.so
mv /usr/sbin/mariadbd /usr/libexec; ln -s /usr/libexec/mariadbd /usr/sbin
printf '%s\n' [client-server] socket=/var/lib/mysql/mysql.sock [mariadbd] datadir=/var/lib/mysql \
  log-error=/var/log/mariadb/mariadb.log wsrep_provider=/usr/lib64/galera/libgalera_smm.so \
  >/etc/mysql/mariadb.conf.d/90.cnf
printf '%s\n' '#!/bin/sh' '[ "$(ls /var/lib/mysql)" ] || mariadb-install-db --rpm --skip-test-db >/dev/null' \
  'test -d /var/lib/mysql/mysql' >/usr/libexec/mariadb-prepare-db-dir
chmod +x /usr/libexec/mariadb-prepare-db-dir; mkdir -p /etc/systemd/system/mariadb.service.d
printf '%s\n' [Service] ExecStart= ExecStartPost= 'ExecStartPre=/usr/libexec/mariadb-prepare-db-dir %n' \
  Restart=on-abort 'ExecStart=/usr/libexec/mariadbd --basedir=/usr $MYSQLD_OPTS $_WSREP_NEW_CLUSTER' \
  >/etc/systemd/system/mariadb.service.d/el.conf
systemctl daemon-reload`,
}
