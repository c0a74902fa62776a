//go:build linux

package faults

import (
	"strings"
	"time"
)

// actByOneKey presses only a, what confirms, and Esc.
func (p *person) actByOneKey() {
	screen := p.console.Text()
	has := func(text string) bool { return strings.Contains(screen, text) }
	switch {
	case has("── Reading"), has("── Running  "):
	case typeName.MatchString(screen):
		p.agree(screen, typeName.FindStringSubmatch(screen)[1]+"\r")
	case has("Run this?"):
		p.agree(screen, "y")
	case has("── Finished"), has("── Refused"), has("── Actions"), has("── Advice"), has("── Plan"):
		p.press(screen, "\x1b")
	case offersAction.MatchString(screen):
		p.press(screen, "a")
	}
}

func (p *person) agree(screen, keys string) {
	step := "a plan without a title"
	if title := planTitle.FindStringSubmatch(screen); title != nil {
		step = title[1]
	}
	p.did = append(p.did, step)
	p.press(screen, keys)
}

// endStall acts while nothing is written. Writes must go on for a while, since a queue that moves up once is no cure.
func (p *person) endStall(within time.Duration, writes func(time.Duration) bool) (took time.Duration, back bool) {
	began := time.Now()
	for time.Since(began) < within {
		if !writes(time.Second) {
			p.actByOneKey()
			continue
		}
		took = time.Since(began)
		time.Sleep(time.Second)
		if writes(time.Second) {
			return took, took <= within
		}
	}
	return time.Since(began), false
}
