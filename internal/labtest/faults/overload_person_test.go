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

// person knows nothing of the incident, and does only what the screen proposes.
type person struct {
	tb      testing.TB
	console *program.Console
	node    *cluster.Node // where root runs what is printed for an administrator
	keys    int
	did     []string
	trail   []string // the screen before each step
}

var (
	planTitle    = regexp.MustCompile(`── Confirm.*\n *(\S.*\S)`)
	nextStep     = regexp.MustCompile(`(?m)^ a +\S.*; asks first`)
	forAnAdmin   = regexp.MustCompile(`(?m)^ (ALTER USER [^;]+);`)
	offersAction = regexp.MustCompile(`(WARNING|CRITICAL).*a actions`)
)

// act takes the next step, and reports whether the screen leaves nothing to do or to wait for.
func (p *person) act() (rests bool) {
	screen := p.console.Text()
	has := func(text string) bool { return strings.Contains(screen, text) }
	switch {
	case has("── Reading"):
	case typeName.MatchString(screen):
		p.confirm(screen, typeName.FindStringSubmatch(screen)[1]+"\r")
	case has("Run this?"):
		p.confirm(screen, "y")
	case forAnAdmin.MatchString(screen):
		if p.node.Exec(p.tb.Context(), forAnAdmin.FindStringSubmatch(screen)[1]) == nil {
			p.did = slices.Compact(append(p.did, "ALTER USER as root"))
		}
	case nextStep.MatchString(screen):
		p.press(screen, "a")
	case has("── Running  "):
		return has("It has helped:")
	case has("── Refused"), has("── Finished"), has("── Actions"): // the last, if the verdict has just changed
		p.press(screen, "\x1b")
	case offersAction.MatchString(screen) && !has("galeratop has limited"): // that says to fix the fault first
		p.press(screen, "a")
	default:
		return true
	}
	return false
}

func (p *person) confirm(screen, keys string) {
	const reads = 2 * time.Second
	time.Sleep(reads)
	if title := planTitle.FindStringSubmatch(screen); title != nil {
		p.did = append(p.did, title[1])
	}
	p.press(screen, keys)
}

func (p *person) press(screen, keys string) {
	p.keys, p.trail = p.keys+len(keys), append(p.trail, screen)
	p.console.Press(keys)
}

// cure acts until the clients are served.
func (p *person) cure(served func() bool) {
	p.tb.Helper()
	for end := time.Now().Add(3 * time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
		if p.act() && len(p.did) > 0 && served() {
			return
		}
	}
	for _, screen := range append(p.trail[max(len(p.trail)-5, 0):], p.console.Text()) {
		p.tb.Log("\n" + regexp.MustCompile(`\s*\n`).ReplaceAllString(screen, "\n"))
	}
	p.tb.Fatalf("the bystander is not served after %q", p.did)
}
