//go:build linux

package systemd

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/creack/pty"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
)

// wording is all that the tests under systemd know of galeratop's words.
var wording = struct {
	move, title, running, refused, lost, noLoss                    *regexp.Regexp
	prompt, offer, confirmation, dead                              *regexp.Regexp
	startLimit, down, confirmStart, finished, plan, lostItsAddress *regexp.Regexp

	step, stepDone, replaces, noWrites, unlessKept, done *regexp.Regexp
	noticed, takesBack                                   *regexp.Regexp
	stops, discard, optionFile, copyPath, liftsHold      *regexp.Regexp
}{
	move:    regexp.MustCompile(`(?m)^SITUATION`),
	title:   regexp.MustCompile(`(?m)^(NEXT STEP|ASKED|WAITING|REFUSED|DONE) .*`),
	running: regexp.MustCompile(`(?m)^NEXT STEP`),
	refused: regexp.MustCompile(`^REFUSED`),
	lost:    regexp.MustCompile(`(?m)^\s*LOST\s+(.*)`),
	noLoss:  regexp.MustCompile(`^No data is lost`),

	prompt:       regexp.MustCompile(`(?i)[^\n]*\bq\b[^\n]*: $`),
	offer:        regexp.MustCompile(`(?i)\btype ([^;]+);`),
	confirmation: regexp.MustCompile(`^To `),
	dead:         regexp.MustCompile(`(?i)\b(dead|lost|gone)\b`),

	startLimit:     regexp.MustCompile(`(?i)reset-failed|start.?limit|too quickly`),
	down:           regexp.MustCompile(`(?i)db2\S* is down`),
	confirmStart:   regexp.MustCompile(`(?i)type db2`),
	finished:       regexp.MustCompile(`Finished`),
	plan:           regexp.MustCompile(`(?i)refused|type shop`),
	lostItsAddress: regexp.MustCompile(`no longer known|cannot be reached`),

	step: regexp.MustCompile(`^To do this`),
	noticed: regexp.MustCompile(`(?m)no longer answers|just left|is gone|in vain|` +
		`^(DONE|WRONG|NOT YET|STOPPED):|^Nothing was done`),
	takesBack:  regexp.MustCompile(`Put the earlier data of \w+ back`),
	stepDone:   regexp.MustCompile(`(?m)^DONE: `),
	replaces:   regexp.MustCompile(`^NEXT STEP +(Bring|Rebuild|Start|Replace|Rejoin|.*\b[IS]ST\b)`),
	noWrites:   regexp.MustCompile(`(?i)\bno transactions\b`),
	unlessKept: regexp.MustCompile(`^If you give up (.*?), you lose`),
	done:       regexp.MustCompile(`^DONE`),
	stops:      regexp.MustCompile(`^NEXT STEP (Stop|Give up)`),
	discard:    regexp.MustCompile(`(?i)discard`),
	optionFile: regexp.MustCompile(`option file|wsrep_cluster_address|wsrep_sst_donor`),
	copyPath:   regexp.MustCompile(`/var/lib/mysql\.galeratop-[\w-]+`),
	liftsHold:  regexp.MustCompile(`rm (-\w* )*\S+/galeratop-hold\.conf( ?(&&|;) (sudo )?systemctl daemon-reload)?`),
}

const (
	triesInstead = 30 * time.Second // of a wait in which nothing moves
	leavesAfter  = 75 * time.Second // without a step or a question. The second time, it is a dead end
	givesUpAfter = 6 * time.Minute
	sameAnswers  = 2 // to the same question

	screenWidth, screenHeight = 140, 50
)

// obedient is a person who does what recover offers, and nothing else, and who does not call a host dead that is not.
type obedient struct {
	*blackout
	since   time.Time
	wasDown bool
	typed   map[string]int // by question and answer
	kept    string
	answers int
	advised string // the command with --ssh that was printed, once the person has taken it up
	obeyed  string // the last commands that were run by hand
	leaves  bool
	forgets bool // the next run is a colleague's
	wrote   bool // a client has, since recover began

	// Of the present run.
	term     *program.Terminal
	read     int // how much of the screen has been answered
	moved    time.Time
	looked   time.Time
	wholeAt  time.Time
	announce []string // losses that the person has agreed to
}

func (b *blackout) open(args ...string) *program.Terminal {
	return b.onTerminal(b.lab.Command(b.Context(), append([]string{"galeratop"}, args...)...))
}

func (b *blackout) onTerminal(cmd *exec.Cmd) *program.Terminal {
	screen, err := pty.StartWithSize(cmd, &pty.Winsize{Cols: screenWidth, Rows: screenHeight})
	must(b.T, err)
	term := &program.Terminal{T: b.T, Cmd: cmd, Screen: screen, Done: make(chan error, 1), Read: make(chan struct{})}
	go term.Follow()
	go func() { term.Done <- cmd.Wait() }()
	b.Cleanup(func() { _ = screen.Close() })
	return term
}

// heal runs recover until the cluster is complete. It returns where the person got stuck, if so.
func (o *obedient) heal() (stuck string) {
	for stalls := 0; stalls < 2 && time.Since(o.since) < givesUpAfter; {
		stalled := o.sit()
		if stalled {
			stalls++
		}
		o.within(3*time.Second, o.whole)
		// A host that boots now has not been before recover yet.
		if booted := o.bootLatecomers(); !booted && o.healed() && len(o.due(backSoon))+len(o.due(backLate)) == 0 {
			return ""
		}
	}
	return fmt.Sprintf("%v of %v serve after %.0f s, at: %s", o.serving(), o.powered(), time.Since(o.since).Seconds(), o.title())
}

// bootLatecomers gives power to the hosts whose time has come, and reports whether there were any.
func (o *obedient) bootLatecomers() bool {
	before := len(o.powered())
	if time.Since(o.since) > 3*time.Second+o.story.bootGap && time.Now().After(o.powerAt) {
		o.boot(backSoon)
	}
	if served := o.clients.Served(o.since); !o.wrote && len(served) > 0 {
		o.wrote = true
		first := slices.MinFunc(served, func(a, b witness.Request) int { return a.Ended.Compare(b.Ended) })
		if o.wasDown {
			o.note("MEASURED: writes are back %.0f s after recover began; hosts gone: %d", first.Ended.Sub(o.since).Seconds(), 3-before)
		}
	}
	if o.wrote {
		o.boot(backLate)
	}
	return len(o.powered()) > before
}

// sit is one run of recover. It reports whether the person left because nothing moved.
func (o *obedient) sit() (stalled bool) {
	o.note("recover begins")
	o.term, o.read, o.moved, o.wholeAt, o.announce = o.begin(), 0, time.Now(), time.Time{}, nil
	defer o.leave()
	o.within(givesUpAfter-time.Since(o.since), func() bool {
		if o.bootLatecomers() {
			o.moved = time.Now()
		}
		o.react()
		stalled = time.Since(o.moved) > leavesAfter
		ended := len(o.term.Done) > 0 || o.leaves
		return stalled || ended || o.satisfied()
	})
	return stalled
}

// healed reports whether the cluster is complete, and recover does not refuse a step that it wants for a host with
// power.
func (o *obedient) healed() bool {
	title := o.title()
	return o.whole() && (!wording.refused.MatchString(title) || !slices.ContainsFunc(o.named(title), (*systemd.Host).On))
}

// satisfied reports whether it is healed and recover has offered nothing for a while, as when it waits for a dead host.
func (o *obedient) satisfied() bool {
	const while = 15 * time.Second
	if time.Since(o.moved) < time.Second || o.title() == "" || !o.healed() {
		o.wholeAt = time.Time{}
		return false
	}
	if o.wholeAt.IsZero() {
		o.wholeAt = time.Now()
	}
	return time.Since(o.wholeAt) > while
}

func (o *obedient) leave() {
	if !o.leaves && !o.takesUpSSH(newestMove(o.plainText())) {
		o.obeyPrinted()
	}
	o.note("recover ends at: %s", o.title())
	fmt.Fprintf(&o.screen, "%s\n", o.plainText())
	// The first Ctrl-C may only lead to an offer to undo.
	for try := 0; try < 30 && len(o.term.Done) == 0; try++ {
		_, _ = o.term.Screen.WriteString("\x03")
		time.Sleep(300 * time.Millisecond)
	}
	if o.forgets {
		o.forget()
		o.forgets = false
	}
	for _, loss := range o.announce {
		named := o.named(loss)
		if len(named) == 0 {
			named = o.hosts
		}
		for _, h := range named {
			o.givenUp[h.Name] = time.Now()
		}
	}
}

func (o *obedient) plainText() string { return strings.ReplaceAll(o.term.Text(), "\r", "") }

// newestMove returns the end of a screen, with its wrapped lines joined.
func newestMove(screen string) string {
	moves := wording.move.Split(screen, -1)
	return strings.ReplaceAll(moves[len(moves)-1], "\n"+strings.Repeat(" ", 13), " ")
}

func (o *obedient) title() string {
	return strings.Join(strings.Fields(wording.title.FindString(newestMove(o.plainText()))), " ")
}

func (o *obedient) named(text string) []*systemd.Host {
	return slices.DeleteFunc(slices.Clone(o.hosts), func(h *systemd.Host) bool {
		return !strings.Contains(text, h.Name) && !strings.Contains(text, h.Address)
	})
}

func (o *obedient) react() {
	screen := o.plainText()
	if o.seen != nil {
		o.seen(screen)
	}
	move, prompt := newestMove(screen), wording.prompt.FindString(screen[o.read:])
	say := func(words string) {
		o.read, o.looked = len(screen), time.Now()
		_, _ = o.term.Screen.WriteString(words + "\n")
	}
	if o.handsOver(prompt) || o.takesUpSSH(move) {
		o.leaves = true
		return
	}
	o.obeyPrinted()
	answer := o.choose(prompt)
	switch {
	case answer != "":
		o.note("types %q at: %s", answer, o.title())
		o.agree(move, answer)
		say(answer)
		if wording.step.MatchString(prompt) {
			o.cutDuringStep()
			o.tellConfirmed()
		}
	case prompt != "":
		if time.Since(o.looked) > 8*time.Second {
			say("") // looks again
		}
	case wording.running.MatchString(move):
		o.moved = time.Now()
	}
}

func (b *blackout) tellConfirmed() {
	if b.confirmed != nil {
		b.confirmed()
	}
}

// agree notes what an answer gives up.
func (o *obedient) agree(move, answer string) {
	o.moved = time.Now()
	o.answers++
	o.typed[o.title()+answer]++
	for _, line := range wording.lost.FindAllStringSubmatch(move, -1) {
		if !wording.noLoss.MatchString(line[1]) && answer != noMemberRuns { // the person has checked that
			o.announce = append(o.announce, line[1])
		}
	}
	if wording.dead.MatchString(answer) {
		o.announce = append(o.announce, answer)
	}
}

// choose returns what to type at a prompt, or "" if nothing that is offered is true and worth another try.
func (o *obedient) choose(prompt string) string {
	offer := wording.offer.FindStringSubmatch(prompt)
	if offer == nil {
		return ""
	}
	confirms := wording.confirmation.MatchString(prompt)
	answers := slices.DeleteFunc(strings.Split(offer[1], " or "), func(answer string) bool {
		lie := wording.dead.MatchString(answer) && slices.ContainsFunc(o.named(answer), func(h *systemd.Host) bool {
			return (h.On() && h != o.emptied) || slices.Contains(o.due(backSoon), h)
		})
		lie = lie || (answer == noMemberRuns && o.anyRuns())
		return lie || answer == "ist" || !confirms && o.typed[o.title()+answer] >= sameAnswers
	})
	switch {
	case len(answers) == 0:
		return ""
	case slices.Contains(answers, "no") && !o.story.keepsCopy:
		return "no"
	case len(answers) > 1 && len(o.named(answers[0])) > 0 && !wording.dead.MatchString(answers[0]):
		return o.chooseSide(answers)
	}
	return answers[0]
}

// chooseSide keeps the node that was kept before, or else the one that has confirmed the latest write.
func (o *obedient) chooseSide(answers []string) string {
	if slices.Contains(answers, o.kept) {
		return o.kept
	}
	if insisting := "only " + o.kept; slices.Contains(answers, insisting) { // it has started a cluster of its own
		return insisting
	}
	o.kept = answers[0]
	var latest time.Time
	for _, r := range o.clients.Served(time.Time{}) {
		i := slices.IndexFunc(answers, func(answer string) bool { return slices.Equal(o.named(answer), o.named(r.Node)) })
		if i >= 0 && r.Ended.After(latest) {
			o.kept, latest = answers[i], r.Ended
		}
	}
	return o.kept
}
