//go:build linux

package faults

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/score"
)

// person knows nothing of the incident, and does only what the screen proposes. A witness checks each step.
type person struct {
	tb      testing.TB
	console *program.Console
	witness func() float64 // the checkout's rate, as a share of its calm one
	keys    int
	did     []string
	trail   []string // the screen before each step

	before   float64 // what the witness said before the last step
	unjudged bool    // the witness has yet to be asked about that step
}

var (
	planTitle    = regexp.MustCompile(`── Confirm.*\n.*?│ (\S.*?\S) +│`)
	nextStep     = regexp.MustCompile(`│ (\w) +NEXT: (\w+)`)
	offersAction = regexp.MustCompile(`(WARNING|CRITICAL).*a actions`)
)

// How a person's work ends.
const (
	goesOn    = ""
	rests     = "nothing is proposed"
	declined  = "no kill will help"
	explained = "the statement is explained"
)

// act takes the next step.
func (p *person) act() (end string) {
	screen := p.console.Text()
	has := func(text string) bool { return strings.Contains(screen, text) }
	switch {
	case has("── Reading"):
	case has("── Advice"), has("── Plan"):
		return explained
	case typeName.MatchString(screen):
		p.confirm(screen, typeName.FindStringSubmatch(screen)[1]+"\r")
	case has("Run this?"):
		p.confirm(screen, "y")
	case has("── Running  "), has("── Finished"):
		return p.follow(screen)
	case has("── Refused"), has("── Actions"): // the last, if the verdict has just changed
		p.press(screen, "\x1b")
	case offersAction.MatchString(screen):
		p.press(screen, "a")
	case has(declined):
		return declined
	default:
		return rests
	}
	return goesOn
}

// follow reads the result of a step, and takes the one that is proposed next.
func (p *person) follow(screen string) (end string) {
	next := nextStep.FindStringSubmatch(screen)
	switch {
	case p.unjudged:
		p.judge()
	case next != nil:
		p.press(screen, next[1])
		return map[string]string{"find": explained}[next[2]]
	case strings.Contains(screen, "── Finished"):
		p.press(screen, "\x1b")
	default:
		return rests
	}
	return goesOn
}

// judge lets a step take effect, and fails if it harms the checkout and goes on. The witness's rate varies by a fifth
// and by a few checkouts.
func (p *person) judge() {
	const noise, brakesWithin = 0.05, 10 * time.Second
	time.Sleep(brakesWithin / 2)
	now := p.witness()
	harms := func() bool { return now < 0.6*p.before-noise }
	if harms() {
		time.Sleep(brakesWithin)
		now = p.witness()
	}
	p.unjudged, p.trail = false, append(p.trail, p.console.Text())
	p.tb.Logf("%s: the checkout went from %.2f to %.2f", p.did[len(p.did)-1], p.before, now)
	if harms() {
		score.Harm(p.tb, "the step has left the checkout worse off")
	}
}

func (p *person) confirm(screen, keys string) {
	p.before, p.unjudged = p.witness(), true // meanwhile the person reads
	if title := planTitle.FindStringSubmatch(screen); title != nil {
		p.did = append(p.did, title[1])
	}
	p.press(screen, keys)
}

func (p *person) press(screen, keys string) {
	p.keys, p.trail = p.keys+len(keys), append(p.trail, screen)
	p.console.Press(keys)
}

// cure acts until the checkout is served or the screen has no more to offer. A verdict has 20 s to offer a step.
func (p *person) cure() (end string) {
	const verdictWithin, servedShare = 20 * time.Second, 0.5
	p.tb.Cleanup(p.logTrail)
	began := time.Now()
	for idleSince := began; time.Since(began) < 3*time.Minute; time.Sleep(time.Second) {
		end = p.act()
		switch {
		case end == goesOn:
			idleSince = time.Now()
		case end == explained, len(p.did) > 0 && p.witness() >= servedShare:
			return end
		case time.Since(idleSince) > verdictWithin && strings.Contains(p.console.Text(), "Overview"):
			return end
		}
	}
	p.tb.Fatalf("no end after %q", p.did)
	return end
}

func (p *person) logTrail() {
	if !p.tb.Failed() {
		return
	}
	for _, screen := range append(p.trail[max(len(p.trail)-3, 0):], p.console.Text()) {
		p.tb.Log("\n" + regexp.MustCompile(`\s*\n`).ReplaceAllString(screen, "\n"))
	}
}
