//go:build linux

package main

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func checkout(body string) fstest.MapFS {
	return fstest.MapFS{"a/b_test.go": {Data: []byte("package a\n" + body)}}
}

func TestTestsAreChosenByTierTraitOrName(t *testing.T) {
	all, err := find(checkout(`
		func TestOne(t *testing.T) { tier.Gate(t, tier.On118) }
		func TestTwo(t *testing.T) { tier.Nightly(t, tier.Heavy, tier.On118) }
		func TestUnit(t *testing.T) { tier.Require(t) }`))
	if err != nil {
		t.Fatal(err)
	}
	for word, want := range map[string][]string{
		"Gate": {"a/TestOne"}, "On118": {"a/TestOne", "a/TestTwo"}, "TestTw/(x|y)": {"a/TestTwo/(x|y)"},
		"./a": {"a/TestOne", "a/TestTwo"}, "Quick": nil, "TestUnit": nil, "Two": nil,
	} {
		chosen, err := choose(all, []string{word})
		var got []string
		for _, c := range chosen {
			got = append(got, c.String()+c.subtests)
		}
		if !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%s: got %q, %v; want %q", word, got, err, want)
		}
	}
}

func TestATierThatTheRunnerWouldMissIsRefused(t *testing.T) {
	for _, body := range []string{
		`func TestLate(t *testing.T) { t.Parallel(); tier.Gate(t) }`,
		`func TestInner(t *testing.T) { t.Run("", func(t *testing.T) { tier.Gate(t) }) }`,
		`func helper(t *testing.T) { tier.Gate(t) }`,
	} {
		if _, err := find(checkout(body)); err == nil {
			t.Errorf("accepted: %s", body)
		}
	}
	if _, err := find(os.DirFS("../../../..")); err != nil {
		t.Error(err)
	}
}

func TestOnlyASkipWithNothingToTryPasses(t *testing.T) {
	const printed = "=== RUN   TestA/x\n    a_test.go:1: REASON\n=== NAME  TestA\n    a_test.go:2: SCORE|n|1|at most|2\n" +
		"--- PASS: TestA (1.00s)\n    --- SKIP: TestA/x (0.00s)\n"
	for reason, untried := range map[string]bool{"this needs root": true, "nothing to try: too old": false} {
		got := read(strings.Replace(printed, "REASON", reason, 1))
		if got.untried != untried || got.notes != "SCORE|n|1|at most|2\nskipped TestA/x: "+reason+"\n" {
			t.Errorf("%s: %+v", reason, got)
		}
	}
}

func TestWhatWasAskedForMustHavePassed(t *testing.T) {
	said := read("--- PASS: TestA (1.00s)\n    --- PASS: TestA/a_lock_is_held (1.00s)\n")
	for subtests, passes := range map[string]bool{"": true, "/a_lock": true, "/(a_lock|renamed)": false} {
		if err := said.triedAll(test{subtests: subtests}); (err == nil) != passes {
			t.Errorf("%q: %v", subtests, err)
		}
	}
	if read("testing: warning: no tests to run\nPASS\n").triedAll(test{}) == nil {
		t.Error("a test that did not run has passed")
	}
}
