//go:build linux

package systemd

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestUnderSystemdAHoldCoversEveryUnitThatCanStartTheServer(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	m := mishapCase(t, mishapStory{fate: emptyAddress, odd: 2, allOfSudo: true})
	m.on(m.oddOne, `systemctl stop mariadb; systemctl -q disable mariadb; cd /usr/lib/systemd/system
rm -f mysql.service mysqld.service /etc/init.d/mariadb; mv mariadb.service mysql.service
cp mysql.service mysqld.service; systemctl daemon-reload; systemctl start mysqld`)
	p := m.newPerson()
	p.sit(func(prompt string) bool { return prompt != "" && !m.runs(m.oddOne) })
	m.on(m.oddOne, "cp "+goodFile+" "+optionFile+"; ! systemctl start mysql; ! systemctl start mysqld")
	if m.runs(m.oddOne) {
		t.Fatal("the node that was given up can be started")
	}
	if said, _ := m.galeratop("check --details " + systemd.Cluster); !strings.Contains(said, "[held]") {
		t.Errorf("check does not show the hold:\n%s", said)
	}
	m.on(m.oddOne, "rm /usr/local/lib/systemd/system/mysqld.service.d/*; systemctl daemon-reload")
	if said, _ := m.galeratop("check --details " + systemd.Cluster); strings.Contains(said, "[held]") {
		t.Errorf("check shows a hold, although one unit has none:\n%s", said)
	}
}

func TestUnderSystemdACopyOnXFSHasWhatIsKeptElsewhere(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	layout := []systemd.Trait{systemd.XFS, systemd.LogsElsewhere}
	m := mishapCase(t, mishapStory{fate: emptyAddress, odd: 2, layout: layout, allOfSudo: true})
	m.on(m.oddOne, `systemctl stop mariadb; install -d -o mysql /srv/redo /srv/fast
mv /var/lib/mysql/ib_logfile0 /srv/redo
printf '[mariadbd]\ninnodb_log_group_home_dir = /srv/redo\n' >/etc/mysql/mariadb.conf.d/81.cnf
systemctl start mariadb`)
	m.sql(m.oddOne, "CREATE TABLE fast (id INT PRIMARY KEY) DATA DIRECTORY = '/srv/fast'")
	if !m.newPerson().recoverAll() {
		t.Fatal("the recovery did not end")
	}
	m.judgeDone()
	m.on(m.oddOne, `[ $(ls -d /var/lib/mysql.galeratop-* | wc -l) = 2 ]; cd /var/lib/mysql.galeratop-*.elsewhere/srv
ls binlog/bin.0* binlog/bin.index gcache/galera.cache redo/ib_logfile0 fast/shop/fast.ibd`)
}

func TestUnderSystemdMyISAMRowsAreKeptInACopy(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	m := mishapCase(t, mishapStory{fate: leftBehind, odd: 1})
	m.on(m.oddOne, `mariadbd --user=mysql --wsrep-on=OFF --bootstrap 2>/dev/null <<'END'
CREATE TABLE shop.legacy (note CHAR(20)) ENGINE = MyISAM;
INSERT INTO shop.legacy VALUES ('only here');
END`)
	m.playKept()
	m.on(m.oddOne, "grep -q 'only here' /var/lib/mysql.galeratop-*/shop/legacy.MYD")
}

// slowCopy takes the place of cp once, and goes on for a while when the files are there.
const slowCopy = `cat >/usr/local/bin/cp <<'END'
#!/bin/sh
mkdir /root/copying 2>/dev/null || exec /usr/bin/cp "$@"
sleep 25; /usr/bin/cp "$@"; pgrep -ax mariadbd >/root/copying/server; touch /root/copying/ended
END
chmod +x /usr/local/bin/cp`

func TestUnderSystemdAnInterruptedCopyIsAwaitedAndUsed(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	m := mishapCase(t, mishapStory{fate: emptyAddress, odd: 2, allOfSudo: true})
	m.on(m.oddOne, "cp "+goodFile+" "+optionFile+"; "+slowCopy)
	interrupted := make(chan error, 1)
	go func() {
		m.within(3*time.Minute, func() bool {
			_, err := m.oddOne.Run(t.Context(), "test -d /root/copying")
			return err == nil
		})
		_, err := m.lab.Run(t.Context(), "pkill -INT -x galeratop")
		interrupted <- err
	}()
	m.newPerson().sit(func(string) bool { return false })
	must(t, <-interrupted)
	m.playKept()
	m.on(m.oddOne, `test -e /root/copying/ended; cat /root/copying/server; test ! -s /root/copying/server
[ $(ls -d /var/lib/mysql.galeratop-* | wc -l) = 1 ]`)
}
