//go:build linux

package faults

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// person knows nothing of the incident, and does only what the screen proposes. A witness checks each step.
type person struct {
	tb      testing.TB
	console *program.Console
	node    *cluster.Node  // where root runs what is printed for an administrator
	witness func() float64 // the checkout's rate, as a share of its calm one
	keys    int
	did     []string
	trail   []string // the screen before each step

	before   float64 // what the witness said before the last step
	unjudged bool    // the screen's verdict on that step is still to be checked
}

var (
	planTitle    = regexp.MustCompile(`── Confirm.*\n *(\S.*\S)`)
	nextStep     = regexp.MustCompile(`(?m)^ (\w) +NEXT: (\w+)`)
	stepVerdict  = regexp.MustCompile(`It has helped|It has not helped|WORSE|are served better, but|not be measured`)
	forAnAdmin   = regexp.MustCompile(`(?m)^ (ALTER USER [^;]+);`)
	offersAction = regexp.MustCompile(`(WARNING|CRITICAL).*a actions`)
)

// How a person's work ends.
const (
	goesOn    = ""
	rests     = "nothing is proposed"
	declined  = "no kill will help"
	undone    = "the step is undone"
	explained = "the statement is explained"
)

// act takes the next step.
func (p *person) act() (end string) {
	screen := p.console.Text()
	has := func(text string) bool { return strings.Contains(screen, text) }
	switch {
	case has("── Reading"), has("too early to say"):
	case typeName.MatchString(screen):
		p.confirm(screen, typeName.FindStringSubmatch(screen)[1]+"\r")
	case has("Run this?"):
		p.confirm(screen, "y")
	case forAnAdmin.MatchString(screen):
		if p.node.Exec(p.tb.Context(), forAnAdmin.FindStringSubmatch(screen)[1]) == nil {
			p.did = slices.Compact(append(p.did, "ALTER USER as root"))
		}
	case has("── Running  "), has("── Finished"):
		return p.follow(screen)
	case has("── Refused"), has("── Actions"): // the last, if the verdict has just changed
		p.press(screen, "\x1b")
	case offersAction.MatchString(screen) && !has("galeratop has limited"): // that says to fix the fault first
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
		return map[string]string{"end": undone, "find": explained}[next[2]]
	case strings.Contains(screen, "── Finished"):
		p.press(screen, "\x1b")
	default:
		return rests
	}
	return goesOn
}

// judge compares the screen's verdict with the witness, whose rate varies by a fifth and by a few checkouts.
func (p *person) judge() {
	const noise = 0.05
	now, screen := p.witness(), p.console.Text()
	said := stepVerdict.FindString(screen)
	p.unjudged, p.trail = false, append(p.trail, screen)
	p.tb.Logf("%s: the checkout went from %.2f to %.2f: %q", p.did[len(p.did)-1], p.before, now, said)
	denied := said == "It has not helped" || said == "WORSE"
	switch {
	case now < 0.6*p.before-noise:
		p.tb.Error("the step has left the checkout worse off")
	case said == "It has helped" && now < 1.1*p.before, denied && now > 2*p.before+2*noise:
		p.tb.Error("the screen disagrees with the witness")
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
		case end == undone, end == explained, len(p.did) > 0 && p.witness() >= servedShare:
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
