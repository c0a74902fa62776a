//go:build linux

package faults

import (
	"cmp"
	"flag"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

var showScreens = flag.Bool("screens", false, "show the last screens of an overload round that has not failed")

// person knows nothing of the incident, and does only what the screen proposes.
type person struct {
	tb      testing.TB
	console *program.Console
	share   func() float64 // the checkouts of the last seconds, as a share of the calm ones
	keys    int
	did     []string
	trail   []string // the screen before each step

	before    float64   // the highest share at which a step was confirmed
	confirmed time.Time // when the last one was
	firstStep time.Time
	index     indexState
}

type indexState int

const (
	noIndex indexState = iota
	building
	built
	ignored // by the server, so it is no cure
)

var (
	planTitle     = regexp.MustCompile(`── Confirm.*\n.*?│ (\S.*?\S) +│`)
	questionTitle = regexp.MustCompile(`── Question.*\n.*?│ (\S.*?\S) +│`)
	firstAnswer   = regexp.MustCompile(`Type (\S+?),? (or |\S+, )`)
	nextStep      = regexp.MustCompile(`│ (\w) +NEXT: `)
	offersAction  = regexp.MustCompile(`(WARNING|CRITICAL).*a actions`)
)

// How a person's work ends.
const (
	goesOn    = "there was more to do"
	rests     = "nothing is proposed"
	declined  = "no kill will help"
	explained = "the statement is explained, and no way to an index is proposed"
	cured     = "the checkout is served"
)

// act takes the next step.
func (p *person) act() (end string) {
	const patience = 2 * window // for a step to show its effect
	screen := p.console.Text()
	has := func(text string) bool { return strings.Contains(screen, text) }
	switch {
	case has("no way is proposed"):
		return explained
	case has("── Add index "):
		p.buildIndex(screen)
	case has("── Reading"):
	case typeName.MatchString(screen):
		p.confirm(screen, planTitle, typeName.FindStringSubmatch(screen)[1]+"\r")
	case has("Run this?"):
		p.confirm(screen, planTitle, "y")
	case time.Since(p.confirmed) < patience:
	case has("── Running  "), has("── Finished"):
		key := "\x1b"
		if next := nextStep.FindStringSubmatch(screen); next != nil {
			key = next[1]
		}
		p.press(screen, key)
	case has("── Refused"), has("── Actions"): // the last, if the verdict has just changed
		p.press(screen, "\x1b")
	case has("reading the tables"):
	case has("── Advice"), has("── Plan"):
		if !has("ADD INDEX") || p.index == built {
			return explained
		}
		p.press(screen, "F")
	case offersAction.MatchString(screen):
		p.press(screen, "a")
	case has(declined):
		return declined
	default:
		return rests
	}
	return goesOn
}

// buildIndex takes the preset way, and then ends the kills or the rule if that is proposed.
func (p *person) buildIndex(screen string) {
	if strings.Contains(screen, "IGNORES") {
		p.index = ignored
		return
	}
	if answer := firstAnswer.FindStringSubmatch(screen); answer != nil {
		p.index = building
		p.confirm(screen, questionTitle, answer[1]+"\r")
		return
	}
	if !strings.Contains(screen, "Done: ") {
		return
	}
	p.index = built
	if strings.Contains(screen, "no longer needed") {
		p.press(screen, "\r")
	}
}

func (p *person) confirm(screen string, title *regexp.Regexp, keys string) {
	step, share := "a plan without a title", p.share()
	if found := title.FindStringSubmatch(screen); found != nil {
		step = found[1]
	}
	p.tb.Logf("with %.0f %% of the checkouts: %s", 100*share, step)
	p.firstStep = cmp.Or(p.firstStep, time.Now())
	p.press(screen, keys)
	p.did, p.before, p.confirmed = append(p.did, step), max(p.before, share), time.Now()
	time.Sleep(time.Second) // else the same question would be answered again
}

func (p *person) press(screen, keys string) {
	p.keys, p.trail = p.keys+len(keys), append(p.trail, screen)
	p.console.Press(keys)
}

// cure acts until served has held for a window, the time is up, or the screen has no more to offer. took is the time
// until served began to hold.
func (p *person) cure(within time.Duration, served func() bool) (took time.Duration, end string) {
	const verdictWithin = 45 * time.Second // a leak must first have been idle for 30 s
	p.tb.Cleanup(p.logTrail)
	began := time.Now()
	for acted := began; took < within; time.Sleep(300 * time.Millisecond) {
		took = time.Since(began)
		if len(p.did) > 0 && served() {
			if time.Sleep(window); served() {
				return took, cured
			}
		}
		if end = p.act(); end == goesOn {
			acted = time.Now()
		}
		if len(p.did) == 0 && time.Since(acted) > verdictWithin {
			break
		}
	}
	return took, end
}

// finishIndex waits for the other nodes: clients are served once their own has the index.
func (p *person) finishIndex() {
	for end := time.Now().Add(time.Minute); p.index == building && time.Now().Before(end); time.Sleep(time.Second) {
		p.act()
	}
}

func (p *person) logTrail() {
	if !p.tb.Failed() && !*showScreens {
		return
	}
	for _, screen := range append(p.trail[max(len(p.trail)-6, 0):], p.console.Text()) {
		p.tb.Log("\n" + regexp.MustCompile(`\s*\n`).ReplaceAllString(screen, "\n"))
	}
}
