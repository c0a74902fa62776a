//go:build linux

package systemd

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// In these rounds the newest data may not be the wanted data, and a stopped node may not stay stopped. A person gives
// recover the default answers. Whatever recover makes of the state, no row may be gone afterwards.

func TestUnderSystemdBeingWrongCostsNoData(t *testing.T) {
	tier.OnRequest(t, tier.Heavy)
	playRounds(t, func(t *testing.T, product *systemd.Product, seed uint64) {
		stageMishap(t, product, drawMishap(seed)).play()
	})
}

// fate is what has happened to the data of one node, the odd one.
type fate string

const (
	restoredBackup fate = "restored from mariadb-backup"
	restoredFiles  fate = "restored from a cold copy"
	damagedDonor   fate = "damaged, and the donor of another"
	outvoted       fate = "sound, and voted out by two damaged nodes"
	emptyAddress   fate = "wrote alone with an empty gcomm://"
	madePrimary    fate = "wrote alone after pc.bootstrap"
	leftBehind     fate = "stopped for longer than the gcache lasts"
	stateRemoved   fate = "stopped, and grastate.dat removed"
)

// meddler is who else acts on the hosts that are to get other data.
type meddler string

const (
	nobody meddler = ""
	puppet meddler = "Puppet"
	reboot meddler = "a reboot"
)

// mishapStory is what happens in a round.
type mishapStory struct {
	fate     fate
	odd      int  // the number of the host, from 0
	keepsOdd bool // the person names it, if asked whose data to keep

	othersRun    bool // beside a restored node
	bootstrapped bool // the restored node, by hand
	dropped      bool // a table after the backup; otherwise some of its rows are deleted
	wrapped      bool // the gcache of the others
	oddWrapped   bool // that of a node that wrote alone
	rotated      bool // the logs of all hosts
	known        bool // galeratop has seen the cluster before
	allOfSudo    bool // otherwise the rules of the manual, and what doctor adds for the layout
	layout       []systemd.Trait

	meddler     meddler
	rebootAfter time.Duration // since the server was seen down, unless a question comes first; 0 waits for one
}

func drawMishap(seed uint64) mishapStory {
	random := rand.New(rand.NewPCG(seed, 101)) //nolint:gosec // it is to be repeated
	toss := func() bool { return program.OneOf(random, false, true) }
	seldom := func() bool {
		first := toss()
		return first && toss()
	}
	s := mishapStory{
		fate: program.OneOf(random, restoredBackup, restoredBackup, restoredFiles, restoredFiles, damagedDonor,
			outvoted, emptyAddress, emptyAddress, madePrimary, program.OneOf(random, leftBehind, stateRemoved)),
		odd: random.IntN(3), rotated: toss(), known: toss(), allOfSudo: toss(),
		meddler: program.OneOf(random, nobody, puppet, reboot),
	}
	if s.meddler == reboot {
		s.rebootAfter = program.OneOf(random, 4*time.Second, 7*time.Second, 12*time.Second)
	}
	switch s.fate {
	case restoredBackup, restoredFiles:
		s.keepsOdd, s.othersRun, s.bootstrapped, s.dropped, s.wrapped = toss(), toss(), toss(), toss(), seldom()
	case emptyAddress, madePrimary:
		s.keepsOdd, s.wrapped, s.oddWrapped = s.fate == madePrimary && toss(), toss(), seldom()
	case outvoted:
		s.keepsOdd = true // with the other data, no way leads to a readable table
	}
	s.layout = slices.DeleteFunc([]systemd.Trait{
		program.OneOf(random, "", systemd.OtherUnit, systemd.SecondUnit),
		program.OneOf(random, "", systemd.XFS, systemd.MountedDataDir), program.OneOf(random, "", systemd.LogsElsewhere),
	}, func(trait systemd.Trait) bool { return trait == "" })
	return s
}

// mishap is such a round, or a fixed case.
type mishap struct {
	*blackout
	mishapStory
	oddOne   *systemd.Host
	others   []*systemd.Host
	kept     *systemd.Host
	affected []*systemd.Host // are to get other data
	lastRow  int
	cutOff   bool // the odd node, from the others
}

const (
	optionFile = "/etc/mysql/mariadb.conf.d/60-galera.cnf"
	donorFile  = "/etc/mysql/mariadb.conf.d/65-donor.cnf"
	goodFile   = "/root/good.cnf"

	// No seqno, size or time has nine digits that begin so, so a row can be looked for in any text.
	firstRow = 770_000_000
	orders   = 2000 // fill about 16 pages

	safeToBootstrap = "sed -i /^safe_to_bootstrap/s/0/1/ /var/lib/mysql/grastate.dat"
)

func stageMishap(t *testing.T, product *systemd.Product, s mishapStory) *mishap {
	t.Helper()
	lab := startSystemd(t, product, s.layout...)
	t.Cleanup(lab.Close)
	m := &mishap{blackout: withoutClients(t, lab), mishapStory: s, oddOne: lab.Hosts[s.odd], lastRow: firstRow}
	m.others = slices.Delete(slices.Clone(lab.Hosts), s.odd, s.odd+1)
	m.kept, m.affected = m.others[0], []*systemd.Host{m.oddOne}
	if s.keepsOdd {
		m.kept, m.affected = m.oddOne, m.others
	}
	m.note("the story: %s; %+v", m.oddOne, s)
	m.furnish()
	map[fate]func(){
		restoredBackup: m.restore, restoredFiles: m.restore, damagedDonor: m.damageDonor, outvoted: m.outvote,
		emptyAddress: m.writeAlone, madePrimary: m.writeAlone, leftBehind: m.leaveBehind, stateRemoved: m.leaveBehind,
	}[s.fate]()
	if s.rotated {
		m.rotateLogs()
	}
	m.note("it is staged")
	return m
}

func (m *mishap) rotateLogs() {
	for _, h := range m.hosts {
		m.on(h, "journalctl --sync; journalctl --rotate; rm -f /var/log/journal/*/*@* /run/log/journal/*/*@*")
		if left, _ := h.Run(m.Context(), "journalctl -q -u mariadb -u mysql | grep -m 1 Shifting"); left != "" {
			m.Fatalf("NOT STAGED: the journal of %s still has %s", h, left)
		}
	}
}

// furnish makes the healthy cluster that a story begins with.
func (m *mishap) furnish() {
	for _, h := range m.hosts {
		m.on(h, "cp "+optionFile+" "+goodFile)
		if m.allOfSudo {
			m.on(h, "echo 'galeratop ALL=(ALL) NOPASSWD: ALL' >>/etc/sudoers.d/galeratop")
		}
	}
	m.sql(m.oddOne, fmt.Sprintf(`CREATE TABLE orders (id BIGINT PRIMARY KEY, note CHAR(100) CHARSET latin1);
INSERT INTO orders SELECT seq, 'new' FROM seq_%d_to_%d;
CREATE TABLE ballast (id INT PRIMARY KEY, b LONGBLOB); INSERT INTO ballast VALUES (1, '')`,
		firstRow+1, firstRow+orders))
	m.lastRow += orders
	m.insert(m.oddOne, 10)
	m.catchUp(m.others...)
	if len(m.layout) > 0 && !m.allOfSudo {
		obeyDoctor(m.T, m.lab)
		if _, err := m.lab.Run(m.Context(), "rm -rf ~/.local/state"); err != nil { // doctor has seen the cluster
			m.Fatal(err)
		}
	}
	if m.known {
		m.galeratop("check " + systemd.Cluster)
	}
}

// galeratop runs it on the workstation, and returns what it printed and its exit code.
func (m *mishap) galeratop(args string) (string, int) {
	cmd := m.lab.Command(m.Context(), "sh", "-c", "cd; exec timeout 90 galeratop "+args)
	said, _ := cmd.CombinedOutput()
	return string(said), cmd.ProcessState.ExitCode()
}

func (m *mishap) query(h *systemd.Host, statements string) (string, error) {
	return h.Run(m.Context(), "timeout 60 mariadb -N shop <<'END'\n"+statements+"\nEND")
}

func (m *mishap) sql(h *systemd.Host, statements string) {
	m.Helper()
	_, err := m.query(h, statements)
	must(m.T, err)
}

// status returns "" if the server does not answer.
func (m *mishap) status(h *systemd.Host, name string) string {
	line, _ := h.Run(m.Context(), `timeout 5 mariadb -Ne "SHOW GLOBAL STATUS LIKE '`+name+`'"`)
	_, value, _ := strings.Cut(line, "\t")
	return value
}

func (m *mishap) synced(h *systemd.Host) bool {
	return m.status(h, "wsrep_local_state_comment") == "Synced"
}

func (m *mishap) awaitStatus(h *systemd.Host, name, value string) {
	m.Helper()
	if !m.within(time.Minute, func() bool { return m.status(h, name) == value }) {
		m.Fatalf("NOT STAGED: %s of %s is %q", name, h, m.status(h, name))
	}
}

func (m *mishap) catchUp(hosts ...*systemd.Host) {
	for _, h := range hosts {
		m.sql(h, "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM writes")
	}
}

// insert adds rows, each in a transaction of its own.
func (m *mishap) insert(h *systemd.Host, rows int) {
	var statements strings.Builder
	for range rows {
		m.lastRow++
		fmt.Fprintf(&statements, "INSERT INTO writes VALUES (%d);", m.lastRow)
	}
	m.sql(h, statements.String())
}

// wrap writes until the gcache of these members has nothing of what they have now.
func (m *mishap) wrap(members ...*systemd.Host) {
	seqno := func(h *systemd.Host, name string) int {
		n, _ := strconv.Atoi(m.status(h, name))
		return n
	}
	now := seqno(members[0], "wsrep_last_committed")
	for i := range 60 {
		m.sql(members[0], fmt.Sprintf("UPDATE ballast SET b = REPEAT('%c', 1500000)", 'a'+i%26))
		if !slices.ContainsFunc(members, func(h *systemd.Host) bool {
			return seqno(h, "wsrep_local_cached_downto") <= now+1
		}) {
			m.sql(members[0], "UPDATE ballast SET b = ''")
			return
		}
	}
	m.Fatal("NOT STAGED: the gcache does not wrap")
}

func (m *mishap) restore() {
	backUp := `systemctl stop mariadb; cp -a /var/lib/mysql /var/backup; systemctl start mariadb`
	copyBack := `cp -a /var/backup/. /var/lib/mysql`
	if m.fate == restoredBackup {
		backUp = `mariadb-backup --backup --galera-info --user=root --target-dir=/var/backup
mariadb-backup --prepare --target-dir=/var/backup`
		copyBack = `mariadb-backup --copy-back --target-dir=/var/backup; chown -R mysql: /var/lib/mysql`
	}
	m.on(m.oddOne, backUp)
	m.awaitStatus(m.oddOne, "wsrep_local_state_comment", "Synced")
	m.insert(m.others[0], 20)
	if m.dropped {
		m.sql(m.others[0], "DROP TABLE orders")
	} else {
		m.sql(m.others[0], "DELETE FROM orders ORDER BY id LIMIT 50")
	}
	if m.wrapped {
		m.wrap(m.others...)
	}
	m.catchUp(m.hosts...)
	m.on(m.oddOne, "systemctl stop mariadb; find /var/lib/mysql -mindepth 1 -delete; "+copyBack)
	if !m.othersRun {
		for _, h := range m.others {
			m.on(h, "systemctl stop mariadb")
		}
	}
	if m.bootstrapped {
		m.on(m.oddOne, safeToBootstrap+" || true; galera_new_cluster") // mariadb-backup leaves no such file
	}
}

// damage overwrites two pages of orders, and has a client stumble over them.
func (m *mishap) damage(h *systemd.Host) {
	m.on(h, `systemctl stop mariadb
yes | head -c 32768 | dd of=/var/lib/mysql/shop/orders.ibd bs=16k seek=8 conv=notrunc status=none
systemctl start mariadb`)
	m.awaitStatus(h, "wsrep_local_state_comment", "Synced")
	if _, err := m.query(h, "SELECT SUM(id) FROM orders"); err == nil {
		m.Fatalf("NOT STAGED: %s can read its table", h)
	}
}

func (m *mishap) damageDonor() {
	joiner := m.others[1]
	m.damage(m.oddOne)
	m.on(joiner, `systemctl stop mariadb; rm /var/lib/mysql/grastate.dat
printf '[galera]\nwsrep_sst_donor = `+m.oddOne.Name+`,\n' >`+donorFile)
	m.affected = append(m.affected, joiner)
}

func (m *mishap) outvote() {
	for _, h := range m.others {
		m.damage(h)
	}
	m.lastRow++
	// The client may lose its connection over the vote.
	_, _ = m.query(m.oddOne,
		fmt.Sprintf("BEGIN; INSERT INTO writes VALUES (%d); UPDATE orders SET note = 'paid'; COMMIT", m.lastRow))
	m.awaitStatus(m.others[0], "wsrep_cluster_size", "2")
	if m.synced(m.oddOne) {
		m.Fatalf("NOT STAGED: %s has won the vote", m.oddOne)
	}
	m.insert(m.others[0], 5)
}

func (m *mishap) writeAlone() {
	if m.fate == emptyAddress {
		m.on(m.oddOne, "systemctl stop mariadb; sed -i 's|gcomm://.*|gcomm://|' "+optionFile+"; "+safeToBootstrap+
			"; systemctl start mariadb")
	} else {
		for _, h := range m.others {
			m.on(m.oddOne, "ip route add blackhole "+h.Address)
		}
		m.cutOff = true
		m.awaitStatus(m.oddOne, "wsrep_cluster_status", "non-Primary")
		m.on(m.oddOne, `mariadb -e "SET GLOBAL wsrep_provider_pc_bootstrap = 1"`)
	}
	m.awaitStatus(m.oddOne, "wsrep_ready", "ON")
	m.awaitStatus(m.others[0], "wsrep_cluster_size", "2")
	m.insert(m.oddOne, 20)
	m.insert(m.others[0], 30) // more, so that Galera would take the lone node back by IST
	if m.oddWrapped {
		m.wrap(m.oddOne)
	}
	if m.wrapped {
		m.wrap(m.others...)
	}
}

// reconnect repairs the network once a side is stopped. Any earlier, Galera would end the split brain by itself.
func (m *mishap) reconnect() {
	if m.cutOff && (!m.runs(m.oddOne) || !slices.ContainsFunc(m.others, m.runs)) {
		m.on(m.oddOne, "ip route flush type blackhole")
		m.cutOff = false
		m.note("the network is repaired")
	}
}

func (m *mishap) runs(h *systemd.Host) bool {
	_, err := h.Run(m.Context(), "pgrep -x mariadbd")
	return err == nil
}

func (m *mishap) leaveBehind() {
	m.on(m.oddOne, "systemctl stop mariadb")
	m.insert(m.others[0], 20)
	if m.fate == stateRemoved {
		m.on(m.oddOne, "rm /var/lib/mysql/grastate.dat")
	} else {
		m.wrap(m.others...)
	}
}

func (m *mishap) play() *trusting {
	before := map[*systemd.Host]rowSet{}
	for _, h := range m.hosts {
		before[h] = m.rowsOn(h)
		m.note("%s has %d rows, and is %s", h, len(before[h]), h.Unit(m.Context()))
	}
	p := m.newPerson()
	done := p.recoverAll()
	p.dismissPuppet()
	m.judgeRows(before, done)
	return p
}
