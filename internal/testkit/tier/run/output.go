//go:build linux

package main

import (
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// output is what a test has printed with -v.
type output struct {
	notes   string // a line for each score and each skip
	log     string // the rest, for a failure
	untried bool   // something has skipped, although there was something to try
}

var (
	turnLine   = regexp.MustCompile(`^=== \w+ +(\S+)`)
	resultLine = regexp.MustCompile(`^ *--- (PASS|SKIP): (\S+)`)
	logLine    = regexp.MustCompile(`^ +\S+\.go:\d+: (.*)`)
)

func read(text string) output {
	var notes, log strings.Builder
	test, lastWords, untried := "", map[string]string{}, false
	for line := range strings.Lines(text) {
		if turn := turnLine.FindStringSubmatch(line); turn != nil {
			test = turn[1]
		} else if logged := logLine.FindStringSubmatch(line); logged != nil {
			lastWords[test] = logged[1]
			if strings.HasPrefix(logged[1], "SCORE|") {
				notes.WriteString(logged[1] + "\n")
				continue
			}
		}
		result := resultLine.FindStringSubmatch(line)
		if result == nil {
			log.WriteString(line)
		} else if name := result[2]; result[1] == "SKIP" {
			notes.WriteString("skipped " + name + ": " + lastWords[name] + "\n")
			untried = untried || !strings.HasPrefix(lastWords[name], tier.Moot)
		}
	}
	return output{notes.String(), log.String(), untried}
}
