//go:build linux

package systemd

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// needsSST returns a round in which db3 is stopped, and can only come back by SST.
func needsSST(t *testing.T, stop string, traits ...systemd.Trait) *blackout {
	t.Helper()
	lab := startSystemd(t, systemd.Build(t), traits...)
	t.Cleanup(lab.Close)
	b := newBlackout(t, lab)
	b.story = blackoutStory{hasty: true, keepsCopy: true, disabled: true}
	b.prepare()
	b.on(lab.Hosts[2], `mariadb -e "SET wsrep_on = OFF; CREATE TABLE shop.own (id INT PRIMARY KEY);
INSERT INTO shop.own SELECT seq FROM shop.seq_1_to_900"`)
	b.on(lab.Hosts[2], stop+"; rm /var/lib/mysql/grastate.dat")
	return b
}

func (b *blackout) obey() *obedient {
	b.Helper()
	o := &obedient{blackout: b, since: time.Now(), typed: map[string]int{}}
	if stuck := o.heal(); stuck != "" {
		b.Fatalf("DEAD END: %s", stuck)
	}
	return o
}

func TestUnderSystemdOurRenameIsTakenBackIfNoOtherDataIsLeft(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	for moment, file := range map[string]string{
		"before the start": "/var/lib/mysql.galeratop-*/ibdata1", "during the SST": "/var/lib/mysql/sst_in_progress",
	} {
		t.Run(moment, func(t *testing.T) {
			b := needsSST(t, "systemctl stop mariadb")
			db3 := b.lab.Hosts[2]
			b.confirmed = func() {
				b.confirmed = nil
				b.on(db3, "timeout 60 sh -c 'until [ -e "+file+" ]; do sleep 0.05; done'")
				must(t, systemd.Cut(t.Context(), b.lab.Hosts[:2]...))
			}
			b.obey()
			if !wording.takesBack.MatchString(b.screen.String()) {
				t.Error("the data was not taken back")
			}
			b.on(db3, `[ $(mariadb -Ne 'SELECT COUNT(*) FROM shop.own') = 900 ]; ! ls -d /var/lib/mysql.galeratop-*Z`)
			t.Log(b.screen.String())
		})
	}
}

func TestUnderSystemdAnOldCopyMakesRoomForANewOne(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	const old, newer = "/var/lib/mysql.galeratop-20250101T000000Z", "/var/lib/mysql.galeratop-20260101T000000Z"
	b := needsSST(t, "systemctl stop mariadb", systemd.XFS)
	db3 := b.lab.Hosts[2]
	b.on(db3, "mkdir "+old+" "+newer+"; echo >"+newer+"/ibdata1; "+
		"fallocate -l $(($(df --output=avail /var/lib | tail -1) - 40000))K "+old+"/ibdata1")
	b.obey()
	b.on(db3, "[ ! -e "+old+" ]; [ -e "+newer+" ]; ls /var/lib/mysql.galeratop-*/shop/own.ibd")
	t.Log(b.screen.String())
}

func TestUnderSystemdThePrintedLinesGetRowsOutOfACopy(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	const crash = "pkill -KILL -x mariadbd; systemctl stop mariadb"
	const encrypt = `echo "1;$(printf %064d 7)" >/etc/mysql/keys; printf '[mariadbd]
plugin_load_add = file_key_management
file_key_management_filename = /etc/mysql/keys
innodb_encrypt_tables = ON
' >/etc/mysql/mariadb.conf.d/82.cnf; systemctl restart mariadb
mariadb -e 'SET wsrep_on = OFF; ALTER TABLE shop.own ENCRYPTED = YES'; systemctl stop mariadb`
	for name, stop := range map[string]string{"clean": "systemctl stop mariadb", "crashed": crash, "encrypted": encrypt} {
		t.Run(name, func(t *testing.T) {
			b := needsSST(t, stop)
			db3, screen := b.lab.Hosts[2], b.obey().plainText()
			b.on(db3, "systemctl stop mariadb; find /var/lib/mysql -printf '%p %s %T@\\n' >/tmp/before")
			for _, c := range byHandCommand.FindAllStringSubmatch(screen, -1) {
				b.on(db3, "cd; "+strings.Replace(c[3], "SCHEMA TABLE", "shop own", 1))
			}
			b.on(db3, "grep -q '(900)' ~/kept-rows.sql; find /var/lib/mysql -printf '%p %s %T@\\n' | cmp - /tmp/before")
			t.Log(screen)
		})
	}
}
