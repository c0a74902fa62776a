// Package tier says when a test on real programs runs. Such a test begins with the name of its tier:
//
//	func TestASplitBrainIsHealed(t *testing.T) {
//		tier.Gate(t, tier.On118)
//
// That skips it unless GALERATOP_LAB is set. The command in ./run finds the tests by this statement.
package tier

import (
	"os"
	"strings"
	"sync"
	"testing"
)

// A Trait is something else that the runner reads of a test.
type Trait int

// Heavy and Alone say what a test needs of the machine. For each of the others, a part of .ci/long runs the test.
const (
	Heavy Trait = iota // it runs whole hosts, or a load, and counts as two tests
	Alone              // it would fail on starved servers, so the runner starts no other test beside it

	On105      // MariaDB 10.5
	On118      // MariaDB 11.8
	OnOtherLTS // MariaDB 11.4 and 12.3
	MidUpgrade // db1 has 11.8, and the others 10.11
	To114      // it needs 11.4 beside an older release
	To123      // likewise 12.3
	OnMySQL57
	OnMySQL80
	OnMySQL84
	OnPXC
	InDocker // in the place of podman
	WithImages
	WithOperator
	WithProxySQL
	WithMaxScale
)

// Quick is for the few tests that .ci/run has.
func Quick(t *testing.T, _ ...Trait) { t.Helper(); enter(t) }

// Gate is for facts about rows, kills, sides and stored formats. They hold up a release.
func Gate(t *testing.T, _ ...Trait) { t.Helper(); enter(t) }

// Nightly is for all else that runs on Debian and conda-forge.
func Nightly(t *testing.T, _ ...Trait) { t.Helper(); enter(t) }

// OnRequest is for random rounds, and for tests whose programs cannot be installed. They run by name or trait.
func OnRequest(t *testing.T, _ ...Trait) { t.Helper(); enter(t) }

// entered has the names of the tests that have named a tier.
var entered sync.Map

func enter(tb testing.TB) {
	tb.Helper()
	if !Asked() {
		tb.Skip("real programs are started with GALERATOP_LAB=1")
	}
	entered.Store(tb.Name(), true)
}

// Asked reports whether tests may start real programs.
func Asked() bool { return os.Getenv("GALERATOP_LAB") != "" }

// InRounds reports whether .ci/rounds plays, where tests try more variants.
func InRounds() bool { return os.Getenv("GALERATOP_LAB") == "long" }

// Require is called by whatever starts a real program. It fails a test without a tier, which nothing would ever run.
func Require(tb testing.TB) {
	tb.Helper()
	if _, ok := tb.(*testing.B); ok {
		enter(tb)
		return
	}
	test, _, _ := strings.Cut(tb.Name(), "/")
	if _, ok := entered.Load(test); !ok {
		tb.Fatalf("%s starts real programs, so it must begin with its tier: see internal/testkit/tier", test)
	}
}

// RequireRoot is Require, and skips the test for other users.
func RequireRoot(tb testing.TB) {
	tb.Helper()
	Require(tb)
	if os.Geteuid() != 0 {
		tb.Skip("this needs root")
	}
}

// Moot begins the reason of a skip where there is nothing to try. The runner fails at any other skip.
const Moot = "nothing to try: "

// NoIncident ends a case whose incident has not come about. A random round may draw such a case; a fixed one fails.
func NoIncident(tb testing.TB, format string, args ...any) {
	tb.Helper()
	if !InRounds() {
		tb.Fatalf(format, args...)
	}
	tb.Skipf(Moot+format, args...)
}
