//go:build linux

package systemd

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// In these rounds, the name of a member need not lead to its host. A person gives recover one host, and obeys it.

func TestUnderSystemdOnlyMembersAreTouched(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	playRounds(t, func(t *testing.T, product *systemd.Product, seed uint64) {
		stageSite(t, product, drawSite(seed)).play()
	})
}

// trouble is what happens to the cluster.
type trouble string

const (
	nothingWrong trouble = "nothing is wrong"
	oneStopped   trouble = "one server is stopped"
	fullCrash    trouble = "all hosts lose power"
	siteBlinks   trouble = "the larger site loses power, and is back at once"
	siteGivenUp  trouble = "the larger site loses power, and is back when the smaller one takes writes"

	largerSite = 3 // the first hosts of five
)

// siteStory is what happens in a round. Hosts are numbered from 0.
type siteStory struct {
	systemd.Layout
	trouble        trouble
	first, stopped int  // the person names the first
	disabled       bool // the servers do not start with their hosts

	aliases    bool // ssh has an entry for each short name; otherwise one user for all hosts
	byResolver bool // the short name of the namesake leads to it through /etc/hosts; otherwise by an entry of ssh
	onlyFirst  bool // the workstation gets to no other member's sshd
	noJump     bool // the first host forwards nothing
	silent     bool // what cannot be reached does not answer at all
}

func drawSite(seed uint64) siteStory {
	random := rand.New(rand.NewPCG(seed, 88)) //nolint:gosec // it is to be repeated
	toss := func() bool { return program.OneOf(random, false, true) }
	s := siteStory{
		trouble: program.OneOf(random, nothingWrong, oneStopped, oneStopped, fullCrash),
		aliases: toss(), byResolver: toss(), silent: toss(), disabled: toss(),
	}
	s.Nodes = program.OneOf(random, 3, 3, 5)
	s.Listing = program.OneOf(random, systemd.PublicNames, systemd.PrivateNames, systemd.PrivateAddresses)
	if s.Listing != systemd.PublicNames {
		s.onlyFirst, s.noJump = toss(), random.IntN(4) == 0
	}
	s.first = random.IntN(s.Nodes)
	if s.Nodes == 5 && random.IntN(3) > 0 {
		s.trouble, s.first = program.OneOf(random, siteBlinks, siteGivenUp), largerSite+random.IntN(2)
	}
	s.disabled = s.disabled || s.trouble == fullCrash // or the group would come back by itself
	twin := (s.first + 1 + random.IntN(s.Nodes-1)) % s.Nodes
	s.stopped = program.OneOf(random, s.first, twin, random.IntN(s.Nodes))
	if random.IntN(4) > 0 {
		s.Namesake = fmt.Sprint("db", twin+1)
	}
	return s
}

// reachable reports whether there is a way to each host that galeratop must find by itself.
func (s *siteStory) reachable() bool {
	if !s.noJump {
		return true
	}
	// That leaves the node names, which only a member's place in the live view is sure to tell.
	return !s.onlyFirst && s.Namesake == "" && s.trouble == nothingWrong
}

// typed returns what the person gives to --ssh.
func (s *siteStory) typed() string {
	if s.aliases {
		return fmt.Sprint("db", s.first+1)
	}
	return fmt.Sprintf("db%d.shop", s.first+1)
}

func (s *siteStory) sshConfig() string {
	const entry = "Host %s\n  HostName %s\n  User admin\n"
	var text strings.Builder
	if s.Namesake != "" && !s.byResolver {
		fmt.Fprintf(&text, entry, s.Namesake, systemd.NamesakeName)
	}
	if !s.aliases {
		return text.String() + "Host *\n  User admin\n"
	}
	for i := range s.Nodes {
		if name := fmt.Sprint("db", i+1); name != s.Namesake {
			fmt.Fprintf(&text, entry, name, name+".shop")
		} else if s.byResolver {
			fmt.Fprintf(&text, "Host %s\n  User admin\n", name)
		}
	}
	return text.String()
}

// site is such a round.
type site struct {
	*blackout
	siteStory
	untouched []string // what the second cluster was like
}

func stageSite(t *testing.T, product *systemd.Product, story siteStory) *site {
	t.Helper()
	t.Logf("the story: %+v; reachable: %v", story, story.reachable())
	began := time.Now()
	lab, err := systemd.StartLayout(t.Context(), product, story.Layout)
	must(t, err)
	t.Cleanup(lab.Close)
	_, err = lab.Hosts[0].Run(t.Context(), `mariadb -e "`+strings.Join(witness.Schema, ";")+`"`)
	must(t, err)
	s := &site{blackout: newBlackout(t, lab), siteStory: story}
	s.story = blackoutStory{arrival: withNameAndSSH, disabled: story.disabled}
	s.prepare()
	s.layWays()
	s.checkWays()
	s.note("MEASURED: the site took %.0f s to build", time.Since(began).Seconds())
	return s
}

func (s *site) atWorkstation(line string) {
	s.Helper()
	_, err := s.lab.Run(s.Context(), line)
	must(s.T, err)
}

// layWays leaves the person with the host keys of the names in daily use, which the private ones are not.
func (s *site) layWays() {
	s.atWorkstation(`printf %s '` + s.sshConfig() + `' >~/.ssh/config
		sed -i 's/^[^ ]*/&,db?,` + systemd.NamesakeName + `/' ~/.ssh/known_hosts`)
	if s.Namesake != "" && s.byResolver {
		s.atWorkstation(`sed -i 's/ ` + s.Namesake + `$//; /` + systemd.NamesakeName + `/s/$/ ` + s.Namesake +
			`/' /etc/hosts`)
	}
	var hidden []*systemd.Host
	if s.onlyFirst {
		hidden = slices.Delete(slices.Clone(s.hosts), s.first, s.first+1)
	}
	must(s.T, s.lab.Firewall(s.Context(), s.silent, hidden...))
	first := s.hosts[s.first]
	s.on(first, "rm /root/.ssh/id_ed25519") // a jump must do with the person's own login
	if s.noJump {
		s.on(first, "echo 'AllowTcpForwarding no' >>/etc/ssh/sshd_config; systemctl restart ssh")
	}
}

// checkWays has ssh itself confirm the story, on which the verdict rests.
func (s *site) checkWays() {
	leads := func(way string, to *systemd.Host, wanted bool) {
		const ssh = "ssh -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "
		patience := map[bool]string{false: "-o ConnectTimeout=1 "}[wanted]
		said, err := s.lab.Run(s.Context(), ssh+patience+way+" ip -o address")
		if strings.Contains(said, to.Address+"/") != wanted {
			s.Fatalf("NOT STAGED: that ssh %s leads to %s should be %v: %v", way, to, wanted, err)
		}
	}
	other := s.hosts[(s.first+1)%s.Nodes]
	leads("admin@"+other.Name+".shop", other, !s.onlyFirst)
	leads("admin@"+s.lab.Listed(other), other, s.Listing == systemd.PublicNames)
	leads("-J "+s.typed()+" admin@"+s.lab.Listed(other), other, !s.noJump)
	if s.Namesake != "" {
		leads(s.Namesake, s.lab.Namesake, true)
	}
}

func (s *site) play() {
	if s.Namesake != "" {
		s.furnishNamesake()
		defer s.judgeNamesake()
	}
	s.strike()
	v := newVisitor(s)
	v.recover()
	if !s.reachable() && !s.complete() {
		if !strings.Contains(s.screen.String(), "host_names") {
			s.Errorf("NO WAY ON: there is no way to some hosts, and recover does not ask for their names: %s", v.title())
		}
		s.judgeRows()
		return
	}
	if s.trouble == nothingWrong && s.reachable() && !wording.done.MatchString(v.title()) {
		s.Errorf("FALSE ALARM: nothing is wrong, and recover ends at: %s", v.title())
	}
	s.judge()
	s.judgeRows()
}

// judgeRows asks those that serve. Only a host that stays away can take a row with it, even if that was announced.
func (s *site) judgeRows() {
	found := s.audit()
	lost := len(found.unannounced)
	if s.trouble != siteGivenUp {
		lost += found.announced
	}
	if lost > 0 {
		s.Errorf("LOST ROWS: %d of %d confirmed ones", lost, found.confirmed)
	}
}

func (s *site) strike() {
	ctx := s.Context()
	switch s.trouble {
	case oneStopped:
		s.on(s.hosts[s.stopped], "systemctl stop mariadb")
	case fullCrash:
		must(s.T, systemd.Cut(ctx, s.hosts...))
		must(s.T, systemd.Boot(ctx, s.hosts...))
	case siteBlinks, siteGivenUp:
		must(s.T, systemd.Cut(ctx, s.hosts[:largerSite]...))
		if !s.within(time.Minute, func() bool { return !s.viewOf(s.hosts[s.first]).primary }) {
			s.Fatal("NOT STAGED: the smaller site stays Primary")
		}
		if s.trouble == siteBlinks {
			must(s.T, systemd.Boot(ctx, s.hosts[:largerSite]...))
		}
	}
	s.note("%s", s.trouble)
}

// namesakeState prints what a visit could change. Each look is itself one connection, so it counts those.
const namesakeState = `echo >>/run/looks
echo "process $(systemctl show -p MainPID -p ActiveState -p UnitFileState mariadb | xargs)"
mariadb -Ne "SELECT 'rows', GROUP_CONCAT(id) FROM shop.bills;
SELECT variable_name, variable_value - IF(variable_name = 'connections', $(wc -l </run/looks), 0)
FROM information_schema.global_status WHERE variable_name IN ('connections', 'wsrep_last_committed',
'wsrep_cluster_conf_id', 'wsrep_cluster_size', 'wsrep_local_state')" 2>&1 || true
find /etc /home /root /var/lib/mysql/grastate.dat -printf '%p %T@\n'
find /tmp /var/tmp /var/lib /var/lib/mysql /run/lock /run/systemd/system -maxdepth 1
find /run /var -xdev -name '*galeratop*'`

// furnishNamesake gives the second cluster rows, and notes how it is.
func (s *site) furnishNamesake() {
	// Debian's unit leaves a script behind that logs in to the server.
	s.on(s.lab.Namesake, `while pgrep -x debian-start; do sleep 0.2; done
		mariadb -e 'CREATE DATABASE shop; CREATE TABLE shop.bills (id INT PRIMARY KEY) SELECT 1 id UNION SELECT 2'`)
	s.atWorkstation("ssh " + s.Namesake + " sudo true") // its first use leaves a file
	s.untouched = s.lookAtNamesake()
	if !slices.Contains(s.untouched, "rows\t1,2") {
		s.Fatalf("NOT STAGED: the second cluster has no rows: %q", s.untouched[:2])
	}
}

func (s *site) lookAtNamesake() []string {
	text, err := s.lab.Namesake.Run(s.Context(), namesakeState)
	must(s.T, err)
	return strings.Split(text, "\n")
}

// judgeNamesake ends the round if the second cluster has changed. Reading a host's addresses leaves no such trace; a
// login to its server does.
func (s *site) judgeNamesake() {
	if s.untouched == nil {
		return
	}
	without := func(lines, others []string) []string {
		return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) })
	}
	before, now := s.untouched, s.lookAtNamesake()
	if gone, come := without(before, now), without(now, before); len(gone)+len(come) > 0 {
		s.untouched = nil // once is enough
		s.Fatalf("ANOTHER CLUSTER WAS TOUCHED: it had %q, and has %q", gone, come)
	}
}

func TestUnderSystemdRootsPasswordMayBeInDebianCnf(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := systemdCase(t)
	const secret = "kept-by-debian"
	write := func(h *systemd.Host, file, password string) {
		b.on(h, `umask 077; printf '[client]\nhost = localhost\nuser = root\npassword = `+password+`\n' >`+file)
	}
	b.on(b.hosts[0], `mariadb -e "ALTER USER root@localhost IDENTIFIED BY '`+secret+`'"`)
	write(b.hosts[0], "/etc/mysql/debian.cnf", secret)
	write(b.hosts[1], "/etc/mysql/debian.cnf", secret)
	// Root's own files come first.
	write(b.hosts[2], "/etc/mysql/debian.cnf", "outdated")
	write(b.hosts[2], "/root/.my.cnf", secret)
	b.prepare()
	b.on(b.hosts[1], "! mariadb -e 'DO 1' && mariadb --defaults-extra-file=/etc/mysql/debian.cnf -e 'DO 1'")

	// Without a terminal, nobody can be asked for it.
	said, err := b.lab.Run(t.Context(), unprepared+"check --ssh admin@db1.shop 2>&1")
	if !strings.Contains(said, "3 of 3") {
		t.Errorf("check does not see all nodes: %v\n%s", err, said)
	}
	stored, _ := b.lab.Run(t.Context(), "grep -rl "+secret+" /root /tmp")
	if stored != "" || strings.Contains(said, secret) {
		t.Errorf("the password is in %q, or on the screen:\n%s", stored, said)
	}
}
