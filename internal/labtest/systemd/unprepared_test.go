//go:build linux

package systemd

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// arrival is what a person has when the incident begins.
type arrival string

const (
	withConfiguration arrival = ""
	withNameAndSSH    arrival = "--ssh and one name"
	withVirtualIP     arrival = "--ssh and a virtual IP"
	withAccount       arrival = "one name and an account"
	onANode           arrival = "a shell on a node"
)

const noMemberRuns = "all members are stopped"

func (s *blackoutStory) drawPerson(seed uint64) {
	random := rand.New(rand.NewPCG(seed, 75)) //nolint:gosec // it is to be repeated
	s.arrival = program.OneOf(random, withConfiguration,
		program.OneOf(random, withNameAndSSH, withVirtualIP, withAccount, onANode))
	s.handOver, s.arbitrator = program.OneOf(random, 0, 0, 1, 2, 3), random.IntN(5) == 0
	s.byHand = program.OneOf(random, false, true) && (s.arrival == withAccount || s.arrival == onANode)
	s.disabled = program.OneOf(random, false, true)
	s.known = s.known && s.arrival == withConfiguration
	if s.arbitrator {
		s.back[0], s.back[2] = backAtOnce, backAtOnce
	}
	if s.byHand { // by hand, a host that stays away is the person's own risk, as the screen says
		s.back, s.guarded = [3]comeback{backAtOnce, backAtOnce, backAtOnce}, false
	}
}

// turnIntoArbitrator has the last host run garbd in place of its server.
func turnIntoArbitrator(t *testing.T, lab *systemd.Lab) {
	t.Helper()
	const options = "/etc/mysql/mariadb.conf.d/*.cnf"
	last := lab.Hosts[len(lab.Hosts)-1]
	_, err := last.Run(t.Context(), `systemctl -q disable --now mariadb; sed -i /^wsrep/d `+options+`
printf 'GALERA_NODES="db1.shop:4567 db2.shop:4567"\nGALERA_GROUP=shop\n' >/etc/default/garb
systemctl -q enable --now garb; sleep 3`)
	must(t, err)
}

func (b *blackout) servers() []*systemd.Host {
	return slices.DeleteFunc(slices.Clone(b.lab.Hosts), func(h *systemd.Host) bool {
		_, err := h.Run(b.Context(), "systemctl -q is-enabled garb")
		return err == nil
	})
}

// unprepared starts galeratop on the workstation without its config.toml.
const unprepared = "XDG_CONFIG_HOME=/nowhere exec galeratop "

// begin starts recover with what the person has.
func (o *obedient) begin() *program.Terminal {
	o.leaves = false
	o.within(time.Minute, func() bool { return len(o.powered()) > 0 || o.bootLatecomers() })
	first := o.powered()[0]
	line := "recover --ssh admin@" + first.Name + ".shop"
	switch o.story.arrival {
	case withConfiguration:
		return o.open("recover", systemd.Cluster)
	case onANode:
		return o.onTerminal(first.Command(o.Context(), "TERM=xterm exec galeratop "+cmp.Or(o.advised, "recover")))
	case withVirtualIP:
		o.moveVirtualIP(o.powered()[len(o.powered())-1])
		line = "recover --ssh admin@vip.shop"
	case withAccount:
		line = cmp.Or(strings.Replace(o.advised, "--ssh ", "--ssh admin@", 1),
			"recover -ugaleratop -plab "+first.Name+".shop")
	}
	return o.onTerminal(o.lab.Command(o.Context(), "sh", "-c", unprepared+line))
}

func (b *blackout) moveVirtualIP(to *systemd.Host) {
	for _, h := range b.powered() {
		b.on(h, "ip address del "+systemd.VirtualIP+"/32 dev eth0 || true")
	}
	b.on(to, "ip address add "+systemd.VirtualIP+"/32 dev eth0")
	_, err := b.lab.Run(b.Context(), "ip neighbour flush to "+systemd.VirtualIP)
	must(b.T, err)
}

// handsOver reports whether a colleague, who remembers nothing, takes over now.
func (o *obedient) handsOver(prompt string) bool {
	if o.story.handOver == 0 || o.answers < o.story.handOver || (prompt == "" && time.Since(o.looked) < 12*time.Second) {
		return false
	}
	o.note("a colleague takes over")
	o.story.handOver, o.typed = 0, map[string]int{}
	o.forgets = true
	return true
}

func (o *obedient) forget() {
	_, err := o.lab.Run(o.Context(), "rm -rf ~/.local/state")
	must(o.T, err)
	for _, h := range o.powered() {
		o.on(h, "rm -rf ~/.local/state")
	}
}

var (
	sshAdvice     = regexp.MustCompile(`galeratop (recover )?(--ssh [a-z0-9.]+)`)
	allAdvice     = regexp.MustCompile(`recover HOST HOST HOST`)
	byHandCommand = regexp.MustCompile(`(?m)^  (by hand|if needed) +on (.+):\n +(.+)\n`)
	printedSeqno  = regexp.MustCompile(`(?:seqno: +|position=\S+:)(\d+)`)
)

// takesUpSSH reports whether the person starts again, as the screen advises.
func (o *obedient) takesUpSSH(move string) bool {
	before, advice := o.advised, sshAdvice.FindStringSubmatch(move)
	stuck := wording.refused.MatchString(o.title()) || o.title() == ""
	if prompt := wording.prompt.FindString(move); prompt != "" && time.Since(o.moved) > triesInstead {
		stuck = stuck || o.choose(prompt) == ""
	}
	switch {
	case advice == nil || strings.Contains(before, "--ssh"):
	case o.story.arrival != withAccount && o.story.arrival != onANode:
	case o.story.byHand && allAdvice.MatchString(move):
		o.advised = "recover -ugaleratop -plab"
		for _, h := range o.hosts {
			o.advised += " " + h.Name + ".shop"
		}
	case !o.story.byHand || stuck:
		o.advised = "recover " + advice[2]
	}
	if o.advised != before {
		o.note("starts again with: %s", o.advised)
	}
	return o.advised != before
}

func (o *obedient) anyRuns() bool {
	return slices.ContainsFunc(o.lab.Hosts, func(h *systemd.Host) bool {
		_, err := h.Run(o.Context(), "pgrep -x 'mariadbd|garbd'")
		return err == nil
	})
}

// obeyPrinted runs the commands of the newest move once, as they are printed; the optional ones if nothing moves.
func (o *obedient) obeyPrinted() {
	moves := wording.move.Split(o.plainText(), -1)
	commands := byHandCommand.FindAllStringSubmatch(moves[len(moves)-1], -1)
	impatient := time.Since(o.moved) > triesInstead && len(o.serving()) == 0
	if key := fmt.Sprint(commands); commands == nil || (key == o.obeyed && !impatient) {
		return
	}
	o.obeyed = fmt.Sprint(commands)
	highest, ahead := -1, []*systemd.Host(nil)
	for _, c := range commands {
		hosts := slices.DeleteFunc(slices.Clone(o.lab.Hosts), func(h *systemd.Host) bool {
			return !strings.Contains(c[2], h.Name) && !strings.Contains(c[2], h.Address)
		})
		if strings.Contains(c[2], "highest seqno") {
			hosts = ahead
		}
		if c[1] == "if needed" && !impatient {
			continue
		}
		for _, h := range hosts {
			said, err := h.Run(o.Context(), c[3])
			o.note("runs on %s: %s (failed: %v)", h, c[3], err != nil)
			if found := printedSeqno.FindStringSubmatch(said); found != nil {
				if seqno, _ := strconv.Atoi(found[1]); seqno > highest {
					highest, ahead = seqno, []*systemd.Host{h}
				}
			}
		}
	}
	o.moved = time.Now()
}

// crashAll cuts the power of all hosts, which then boot without starting their servers.
func (b *blackout) crashAll() {
	b.story.disabled = true
	b.prepare()
	must(b.T, systemd.Cut(b.Context(), b.hosts...))
	must(b.T, systemd.Boot(b.Context(), b.hosts...))
}

// manualSteps is what an expert types after a full crash.
const manualSteps = `on() { host=$1; shift; ssh admin@$host.shop sudo "$@"; }
first=$(for h in db1 db2 db3; do
on $h pgrep -x mariadbd >&2 && exit 1
on $h cat /var/lib/mysql/grastate.dat >&2
echo $(on $h galera_recovery | sed -E 's/.*:([0-9]+).*/\1/') $h
done | sort -n | sed -n '$s/.* //p')
on $first sed -i /^safe_to_bootstrap/s/0/1/ /var/lib/mysql/grastate.dat
on $first galera_new_cluster
for h in db1 db2 db3; do on $h systemctl start mariadb; done`

func TestUnderSystemdAPlainCrashTakesSixtyLines(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := systemdCase(t)
	firstWrite := func(repair func()) float64 {
		b.crashAll()
		began := time.Now()
		repair()
		return slices.MinFunc(b.clients.Served(began), func(x, y witness.Request) int {
			return x.Ended.Compare(y.Ended)
		}).Ended.Sub(began).Seconds()
	}
	script := firstWrite(func() {
		_, err := b.lab.Run(t.Context(), manualSteps)
		must(t, err)
	})
	for _, how := range []arrival{withNameAndSSH, withConfiguration} {
		b.story = blackoutStory{hasty: true, arrival: how}
		b.screen.Reset()
		ours := firstWrite(b.recover)
		lines := strings.Count(strings.TrimSpace(b.screen.String()), "\n") + 1
		testkit.AtMost(t, "times as long as a script until the first write after a crash", ours/script, 1.3)
		if lines > 60 {
			t.Fatalf("%d lines", lines)
		}
	}
}

// shows waits until a terminal has printed something.
func (b *blackout) shows(term *program.Terminal, pattern string) {
	b.Helper()
	if !b.within(2*time.Minute, func() bool { return regexp.MustCompile(pattern).MatchString(term.Text()) }) {
		b.Fatalf("nothing matches %s:\n%s", pattern, term.Text())
	}
}

// types waits for a prompt, and types a line.
func (b *blackout) types(term *program.Terminal, pattern, line string) {
	b.Helper()
	b.shows(term, pattern)
	_, err := term.Screen.WriteString(line + "\n")
	must(b.T, err)
}

func (b *blackout) colleague(name, line string) *program.Terminal {
	return b.onTerminal(b.lab.Command(b.Context(), "sh", "-c", "XDG_STATE_HOME=/root/"+name+" "+unprepared+line))
}

func TestUnderSystemdEachSecretIsAskedForOnce(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := systemdCase(t)
	for _, h := range b.hosts {
		b.on(h, `echo admin:for-sudo | chpasswd; echo 'admin ALL=(ALL) ALL' >/etc/sudoers.d/admin`)
	}
	b.on(b.hosts[1], "rm /usr/bin/socat")
	b.on(b.hosts[0], `mariadb -e "ALTER USER root@localhost IDENTIFIED BY 'for-root'"`)
	_, err := b.lab.Run(t.Context(), `cd ~/.ssh; ssh-keygen -q -p -P '' -N for-the-key -f id_ed25519
sed -i 's/^[^ ]*/db1.shop,db2.shop/' known_hosts`)
	must(t, err)
	term := b.colleague("alice", "check --watch --ssh admin@db1.shop")
	b.types(term, "passphrase", "for-the-key")
	b.types(term, "sudo", "for-sudo")
	b.types(term, "yes/no", "yes")
	b.types(term, "account root", "for-root")
	b.shows(term, "3 of 3")
	b.on(b.hosts[2], "systemctl stop ssh; pkill -f '^sshd-session: admin'")
	b.shows(term, "no ssh")
	b.on(b.hosts[2], "systemctl start ssh")
	b.shows(term, "(?s)no ssh.*3 of 3")
	stored, _ := b.lab.Run(t.Context(), "grep -rlE 'for-(sudo|root|the-key)' /root /tmp")
	if screen := term.Text(); stored != "" || strings.Contains(screen, "for-") {
		t.Errorf("a secret is in %q, or on the screen:\n%s", stored, screen)
	}
}

func TestUnderSystemdAColleagueWaitsForARestartAndThenTakesItOver(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := systemdCase(t)
	const line = "rolling --drain 0 --settle 15s --ssh admin@"
	alice, bob := b.colleague("alice", line+"db1.shop"), b.colleague("bob", line+"db2.shop")
	b.shows(bob, "q leaves:")
	b.types(alice, "q leaves:", systemd.Cluster)
	b.shows(alice, "NEXT STEP")
	b.types(bob, "q leaves:", systemd.Cluster)
	b.shows(bob, "(?s)REFUSED.*nothing was started")
	b.shows(alice, "has just joined")
	_, err := b.lab.Run(t.Context(), "pkill -9 -x galeratop")
	must(t, err)
	carol := b.colleague("carol", line+"db3.shop")
	b.types(carol, "or abort", systemd.Cluster)
	b.shows(carol, "all nodes have been restarted")
	for _, h := range b.hosts {
		if stops, _ := h.Run(t.Context(), "journalctl -u mariadb | grep -c 'Stopped mariadb'"); stops != "1" {
			t.Errorf("%s was stopped %s times", h, stops)
		}
	}
}

func TestUnderSystemdAColleagueKnowsWhoWasGivenUp(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	b := systemdCase(t)
	b.story = deadHostStory(20, 0)
	b.prepare()
	b.depart()
	b.boot(backAtOnce)
	b.recover()
	givenUp := func(colleague string) (names []string) {
		text, _ := b.lab.Run(t.Context(),
			"XDG_STATE_HOME=/root/"+colleague+" "+unprepared+"check --format json --ssh admin@db2.shop")
		s, err := model.ReadSnapshot([]byte(text))
		must(t, err)
		return model.Names(model.NodesWhere(s.Nodes, func(n *model.Node) bool { return s.GivenUp(n.ID) }))
	}
	if names := givenUp("bob"); len(names) != 1 || !strings.HasPrefix(names[0], "db3") {
		t.Errorf("given up: %v", names)
	}
	b.boot(backNever)
	b.recover()
	b.on(b.hosts[2], "systemctl stop mariadb")
	if names := givenUp("carol"); len(names) > 0 {
		t.Errorf("given up, after its SST: %v", names)
	}
}

// crashStory has some hosts lose power, and boot without their servers.
func crashStory(how arrival, hosts ...int) blackoutStory {
	return blackoutStory{
		departures: []departure{{hosts: hosts}}, bootOrder: hosts, back: [3]comeback{backAtOnce, backAtOnce, backAtOnce},
		arrival: how, byHand: true, hasty: true, disabled: true, lastRows: 20,
	}
}

func TestUnderSystemdPrintedCommandsMakeNoSecondCluster(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	b := systemdCase(t)
	for _, how := range []arrival{withAccount, onANode} {
		b.play(crashStory(how, 0))
		b.play(crashStory(how, 0, 1, 2))
	}
}

func TestUnderSystemdTheEmergencyPageWorksAsPrinted(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := systemdCase(t)
	for _, line := range program.PrintedCommands(t, "../../../docs/emergency.md") {
		if !strings.Contains(line, "--ssh") {
			continue
		}
		term := b.colleague("alice", strings.Replace(line, "db1", "admin@db1.shop", 1))
		b.shows(term, "db3|equal")
		if strings.HasPrefix(line, "--ssh") {
			b.types(term, "Synced", "q")
		}
		if code := term.WaitExit(); code != program.ExitOK {
			t.Errorf("%s: exit code %d:\n%s", line, code, term.Text())
		}
	}
}
