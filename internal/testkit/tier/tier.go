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

// A Trait is something else that the runner knows of a test.
type Trait int

// What a test needs of the machine.
const (
	Heavy Trait = iota // it runs whole hosts, or a load: it counts as two tests
	Alone              // what it asserts does not hold on starved servers: nothing runs beside it
)

// The surroundings in which a test also runs, or only. Each is a part of .ci/long.
const (
	On105      Trait = iota + Alone + 1 // MariaDB 10.5
	On118                               // MariaDB 11.8
	OnOtherLTS                          // MariaDB 11.4 and 12.3
	MidUpgrade                          // db1 has 11.8, and the others 10.11
	To114                               // it starts that release itself, beside an older one
	To123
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

// Moot begins the reason of a skip where there is nothing to try. Any other skip fails a run.
const Moot = "nothing to try: "
