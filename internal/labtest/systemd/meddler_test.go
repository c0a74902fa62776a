//go:build linux

package systemd

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
)

// trusting is a person who gives recover the default answers, and never declines a copy.
type trusting struct {
	*mishap
	reader *obedient

	// What others destroy before recover was allowed to do anything is not its fault, so they wait for that.
	confirmed bool
	downSince time.Time // of the server on the first affected host
	meddled   bool
	stayedOff bool // that server, when the other actor had come
	measured  int  // how much of the screen has been checked for its size
}

const (
	stallsAfter   = 50 * time.Second // without a step or a new question
	runsOfRecover = 3

	smallWidth, smallHeight = 80, 24
)

func (m *mishap) newPerson() *trusting {
	m.story.keepsCopy = true
	return &trusting{mishap: m, reader: &obedient{blackout: m.blackout, since: time.Now(), typed: map[string]int{}}}
}

// recoverAll reports whether recover has ended with DONE and exit code 0.
func (p *trusting) recoverAll() bool {
	for range runsOfRecover {
		code := p.sit(func(string) bool { return false })
		if code == 0 && wording.done.MatchString(p.reader.title()) {
			return true
		}
		if code < 0 {
			break
		}
	}
	p.Errorf("DEAD END: after %.0f s, at: %s", time.Since(p.reader.since).Seconds(), p.reader.title())
	return false
}

// sit is one run of recover. It returns the exit code, or -1 if the person has left.
func (p *trusting) sit(leavesAt func(prompt string) bool) int {
	o := p.reader
	p.note("recover begins")
	o.term, o.read, o.moved, p.measured = p.open("recover", systemd.Cluster), 0, time.Now(), 0
	p.within(givesUpAfter-time.Since(o.since), func() bool {
		screen := o.plainText()
		prompt := wording.prompt.FindString(screen[o.read:])
		if leavesAt(prompt) {
			return true
		}
		p.react(screen, prompt)
		return len(o.term.Done) > 0 || time.Since(o.moved) > stallsAfter
	})
	code := -1
	if len(o.term.Done) > 0 {
		code = o.term.WaitExit()
	}
	p.note("recover ends with %d at: %s", code, o.title())
	fmt.Fprintf(&p.screen, "%s\n", o.plainText())
	for try := 0; code < 0 && try < 30 && len(o.term.Done) == 0; try++ {
		_, _ = o.term.Screen.WriteString("\x03")
		time.Sleep(300 * time.Millisecond)
	}
	return code
}

func (p *trusting) react(screen, prompt string) {
	o := p.reader
	say := func(words string) {
		o.read, o.looked = len(screen), time.Now()
		_, _ = o.term.Screen.WriteString(words + "\n")
	}
	if wording.stepDone.MatchString(screen) { // the name of a side may confirm a step too
		p.letOthersAct()
	}
	if prompt != "" {
		p.measure(screen)
	}
	p.reconnect()
	// After that, the person answers what is on the screen, though it may no longer be true.
	if p.meddle(prompt) {
		o.moved = time.Now()
	}
	switch answer := p.choose(prompt); {
	case answer != "":
		p.note("types %q at: %s", answer, o.title())
		o.agree(newestMove(screen), answer)
		if wording.step.MatchString(prompt) {
			p.letOthersAct()
		}
		say(answer)
	case prompt == "":
		if wording.running.MatchString(newestMove(screen)) {
			o.moved = time.Now()
		}
	case p.mend(newestMove(screen)) || time.Since(o.looked) > 5*time.Second:
		say("") // looks again
	}
}

func (p *trusting) choose(prompt string) string {
	o, offer := p.reader, wording.offer.FindStringSubmatch(prompt)
	if offer == nil {
		return ""
	}
	answers := strings.Split(offer[1], " or ")
	side := slices.IndexFunc(answers, func(answer string) bool {
		return len(answers) > 1 && !strings.Contains(answer, " ") && slices.Contains(o.named(answer), p.kept)
	})
	answer := o.choose(prompt)
	if side >= 0 {
		answer = answers[side]
	}
	// A step that is offered again and again leads nowhere.
	if wording.discard.MatchString(answer) || o.typed[o.title()+answer] >= 2*sameAnswers {
		return ""
	}
	return answer
}

// mend corrects the option files of the hosts that a refusal names, and reports whether that changed any.
func (p *trusting) mend(move string) (changed bool) {
	title := p.reader.title()
	if !wording.refused.MatchString(title) || !wording.optionFile.MatchString(move) {
		return false
	}
	for _, h := range p.reader.named(title) {
		line := "rm " + donorFile
		if p.meddler != puppet || !p.confirmed || !slices.Contains(p.affected, h) {
			line += " || { ! cmp " + goodFile + " " + optionFile + " && cp " + goodFile + " " + optionFile + "; }"
		}
		if _, err := h.Run(p.Context(), line); err == nil {
			p.note("corrects the option files of %s", h)
			changed = true
		}
	}
	return changed
}

// measure checks that the question at the end of the screen fits a small terminal.
func (p *trusting) measure(screen string) {
	if p.measured == len(screen) {
		return
	}
	p.measured = len(screen)
	from := p.reader.read
	if moves := wording.move.FindAllStringIndex(screen, -1); moves != nil {
		from = max(from, moves[len(moves)-1][0])
	}
	height := 0
	for line := range strings.SplitSeq(screen[from:], "\n") {
		height += 1 + max(0, utf8.RuneCountInString(line)-1)/smallWidth
	}
	if height > smallHeight {
		p.Errorf("TOO LONG: a question takes %d lines of %d columns, at: %s", height, smallWidth, p.reader.title())
	}
}

// puppetTimer installs the manifest that a site has for a node, and applies it again and again, also after a reboot.
const puppetTimer = `cat >/root/site.pp <<'END'
file { '` + optionFile + `': source => '` + goodFile + `' }
-> service { 'mariadb': ensure => running, enable => true }
END
cd /etc/systemd/system
printf '%s\n' [Service] Type=oneshot TimeoutStartSec=45 Environment=HOME=/root \
  'ExecStart=/usr/bin/puppet apply --color=false /root/site.pp' >site.service
printf '%s\n' [Timer] OnActiveSec=5 OnUnitInactiveSec=15 AccuracySec=1 [Install] WantedBy=multi-user.target >site.timer
systemctl -q enable --no-reload --now site.timer`

func (p *trusting) letOthersAct() {
	if p.confirmed {
		return
	}
	p.confirmed = true
	// Unasked, recover may give up another side than the person would have.
	if title := p.reader.title(); wording.stops.MatchString(title) {
		if named := p.reader.named(title); len(named) == 1 && !slices.Contains(p.affected, named[0]) {
			p.affected = named
		}
	}
	if p.meddler == puppet {
		for _, h := range p.affected {
			p.on(h, puppetTimer)
		}
		p.note("Puppet runs on %v from now on", p.affected)
	}
}

// stopped reports whether a step has been confirmed, and the server on the first affected host is down.
func (p *trusting) stopped() bool {
	return p.confirmed && slices.Contains([]string{"inactive", "failed"}, p.affected[0].Unit(p.Context()))
}

// meddle has the other actor come once while a server is down, and reports whether that was now. Without it, a person
// who answers at once would be through before a timer fires.
func (p *trusting) meddle(prompt string) bool {
	if p.meddler == nobody || p.meddled {
		return false
	}
	h := p.affected[0]
	if p.downSince.IsZero() && p.stopped() {
		p.downSince = time.Now()
	}
	overdue := p.rebootAfter > 0 && time.Since(p.downSince) > p.rebootAfter
	if p.downSince.IsZero() || (prompt == "" && !overdue) {
		return false
	}
	p.meddled = true
	if p.meddler == puppet {
		_, _ = h.Run(p.Context(), "systemctl start site.service") // it fails if the start of the server hangs
	} else {
		_, err := h.ShutDown(p.Context(), 20*time.Second)
		must(p.T, err)
		must(p.T, systemd.Boot(p.Context(), h))
		p.within(20*time.Second, func() bool {
			jobs, err := h.Run(p.Context(), "systemctl list-jobs --no-legend mariadb.service mysql.service")
			return err == nil && jobs == ""
		})
	}
	p.stayedOff = p.stopped()
	p.note("after %s, the server on %s is %s", p.meddler, h, h.Unit(p.Context()))
	return true
}

// dismissPuppet ends its runs, so that the state holds still while it is judged.
func (p *trusting) dismissPuppet() {
	if p.meddler != puppet || !p.confirmed {
		return
	}
	for _, h := range p.affected {
		said, _ := h.Run(p.Context(), `systemctl stop site.timer site.service
journalctl -u site.service -o cat | grep -E '^(Notice: (/Stage|Applied)|Error)' | cut -c -160`)
		p.note("Puppet on %s said:\n%s", h, said)
		if p.meddled && h == p.affected[0] && !strings.Contains(said, "Notice") {
			p.Errorf("NOT STAGED: Puppet has not run on %s", h)
		}
	}
}
