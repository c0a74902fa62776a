//go:build linux

package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// output is what a test has printed with -v.
type output struct {
	notes   string   // a line for each score and each skip
	log     string   // the rest, for a failure
	passed  []string // the names of tests and subtests
	untried bool     // something has skipped, although there was something to try
}

var (
	turnLine   = regexp.MustCompile(`^=== \w+ +(\S+)`)
	resultLine = regexp.MustCompile(`^ *--- (PASS|SKIP): (\S+)`)
	logLine    = regexp.MustCompile(`^ +\S+\.go:\d+: (.*)`)
)

func read(text string) output {
	var notes, log strings.Builder
	var passed []string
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
		} else if name := result[2]; result[1] == "PASS" {
			passed = append(passed, name)
		} else {
			notes.WriteString("skipped " + name + ": " + lastWords[name] + "\n")
			untried = untried || !strings.HasPrefix(lastWords[name], tier.Moot)
		}
	}
	return output{notes.String(), log.String(), passed, untried}
}

// triedAll fails for a skip, and for a subtest that was asked for and is not there: go test passes without it.
func (o output) triedAll(t test) error {
	if o.untried || (len(o.passed) == 0 && o.notes == "") {
		return errors.New("not all of it was tried")
	}
	for _, asked := range strings.FieldsFunc(t.subtests, func(r rune) bool { return strings.ContainsRune("/(|)", r) }) {
		if !slices.ContainsFunc(o.passed, func(name string) bool { return strings.Contains(name, asked) }) {
			return fmt.Errorf("no subtest has %q in its name", asked)
		}
	}
	return nil
}
