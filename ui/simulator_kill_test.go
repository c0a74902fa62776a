package ui

import (
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/ui/console"
)

// onSimulator is the console on a simulated cluster in which nothing happens by
// itself.
func onSimulator(t *testing.T, opt console.Options) (*labScreen, *demo.Cluster) {
	t.Helper()
	sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 4, Seed: actiontest.Seed(t)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sim.Close() })
	opt.Interval, opt.Output = 200*time.Millisecond, io.Discard
	return onServers(t, sim.Addresses()[:1], sim.Driver, opt).shows("3 of 3 nodes Synced"), sim
}

// sleeper starts a SELECT SLEEP and delivers its result.
func sleeper(t *testing.T, sim *demo.Cluster, node, seconds int) <-chan error {
	t.Helper()
	db := actiontest.Client(t, sim, node)
	ended, ctx := make(chan error, 1), t.Context()
	go func() {
		_, err := db.ExecContext(ctx, fmt.Sprintf("SELECT SLEEP(%d)", seconds))
		ended <- err
	}()
	return ended
}

// killed expects a client's statement to be interrupted.
func killed(t *testing.T, what string, ended <-chan error) {
	t.Helper()
	select {
	case err := <-ended:
		if err == nil {
			t.Errorf("%s came to its end", what)
		}
	case <-time.After(20 * time.Second):
		t.Errorf("%s still runs", what)
	}
}

func spared(t *testing.T, what string, ended <-chan error) {
	t.Helper()
	select {
	case err := <-ended:
		t.Errorf("%s was hit: %v", what, err)
	default:
	}
}

// lists narrows the Queries pane to a filter and waits for so many threads.
func (s *labScreen) lists(filter string, threads int) *labScreen {
	s.t.Helper()
	return s.Press("4", "/", filter, "Enter").shows(fmt.Sprintf("%d of ", threads), "match "+filter)
}

var wanted = regexp.MustCompile(`Type (\S+) and Enter`)

// confirm types the word that the dialog asks for.
func (s *labScreen) confirm() *labScreen {
	s.t.Helper()
	found := wanted.FindStringSubmatch(s.shows("Type ", " and Enter").text())
	if found == nil {
		s.t.Fatalf("no word to type:\n%s", s.text())
	}
	return s.Press(found[1], "Enter")
}

// logged counts the occurrences of each text in the audit log.
func (s *labScreen) logged(texts ...string) []int {
	raw, err := os.ReadFile(s.audit)
	if err != nil {
		s.t.Fatal(err)
	}
	out := make([]int, len(texts))
	for i, text := range texts {
		out[i] = strings.Count(string(raw), text)
	}
	return out
}

func TestAQueryIsKilledByKeyboardOnTheSimulator(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{})
		chosen, other := sleeper(t, sim, 1, 611), sleeper(t, sim, 1, 622)
		s.lists("query:sleep.622", 1).Press("Esc").lists("query:sleep.611", 1).Press("Home").shows("x kill query")
		s.Press("x").shows("Kill the query of thread", "Run this?", "SELECT SLEEP(611)").Press("y").shows("Finished", "1 done")
		killed(t, "the chosen query", chosen)
		s.Press("Esc").shows("0 of ")
		spared(t, "the other query", other)
	})
}

func TestTaggedConnectionsAreKilledByKeyboardOnTheSimulator(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{})
		first, second, third := sleeper(t, sim, 1, 611), sleeper(t, sim, 1, 612), sleeper(t, sim, 1, 622)
		s.lists("query:sleep.61", 2).Press("Home", " ", " ").shows("* 2 tagged", "X kill 2 connections")
		s.Press("X").shows("Kill 2 connections").confirm().shows("Finished", "2 done")
		killed(t, "the first", first)
		killed(t, "the second", second)
		s.Press("Esc").shows("0 of ")
		spared(t, "the one without a tag", third)
	})
}

func TestAllThatMatchAFilterAreKilledByKeyboardOnTheSimulator(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{})
		clients := map[string]<-chan error{"on the first node": sleeper(t, sim, 0, 611), "on the second": sleeper(t, sim, 1, 612), "on the third": sleeper(t, sim, 2, 613)}
		other := sleeper(t, sim, 2, 622)
		s.lists("query:sleep.61", 3).shows("Ctrl-K Ctrl-X kill all 3").Press("\x0b")
		s.shows("3 copies", "[kill once]").confirm().shows("Finished", "3 statements were killed")
		for what, ended := range clients {
			killed(t, what, ended)
		}
		s.Press("Esc").shows("0 of ")
		spared(t, "the one that does not match", other)
	})
}

func TestAnArmedRuleKillsInProductionOnTheSimulator(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{Production: true})
		due, other := sleeper(t, sim, 1, 611), sleeper(t, sim, 1, 622)
		s.lists("query:sleep.611", 1).Press("W", "\x15", "kill query after 2 s where query:sleep.611", "Enter")
		s.shows("preview, kills nothing", "a arms it", "it would have killed 1")
		spared(t, "what the preview found", due)
		s.Press("a").shows("PRODUCTION", "Arm the watch rule").Press("y", "Enter").shows(`"y" is not`).confirm().shows("WATCH armed", ", 1 killed", "done, ")
		killed(t, "what the rule applies to", due)
		s.Press("d").shows("Watch rule: disarmed").Press("Esc").shows("0 of ")
		spared(t, "what it does not apply to", other)
		if n := s.logged(`"event":"armed"`, `"event":"disarmed"`, `"by":"`); n[0] != 1 || n[1] != 1 || n[2] != 1 {
			t.Errorf("the audit log tells %v times of the arming, the disarming and a kill by the rule", n)
		}
	})
}

func TestAReadOnlyConsoleRefusesEveryKeyThatKillsOnTheSimulator(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{ReadOnly: true})
		client := sleeper(t, sim, 1, 611)
		s.lists("query:sleep.611", 1).Press("Home", " ").shows("x X kill: read-only mode", "* 1 tagged")
		for key, name := range map[string]string{"x": "x", "X": "X", "\x0b": "Ctrl-K", "\x18": "Ctrl-X", "W": "W"} {
			s.Press(key).shows(name + ": read-only mode").Press("k")
		}
		s.Press("Home", "Enter").shows("Thread ", "x X kill: read-only mode").Press("x").shows("x: read-only mode").Press("Esc")
		s.Press("6", "x").shows("x: read-only mode")
		spared(t, "the client", client)
		if _, err := os.Stat(s.audit); err == nil {
			t.Error("something was written down")
		}
	})
}

func TestAStatementIsKilledUntilOneKeyEndsIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{})
		first, second := sleeper(t, sim, 1, 611), sleeper(t, sim, 1, 622)
		time.Sleep(3 * time.Second)
		s.Press("5", "/", "sleep", "Enter").shows("x kill statement").Press("x").shows("2 copies", "[kill once]")
		s.Press("Right").shows("[for 5 minutes]").confirm().shows("2 killed")
		killed(t, "the first copy", first)
		killed(t, "the second copy", second)
		killed(t, "a copy on another node", sleeper(t, sim, 2, 633))
		s.Press("1").shows("WATCH")
		killed(t, "a later copy", sleeper(t, sim, 1, 644))
		s.Press("\x05", "J").shows("Finished")
		afterwards := sleeper(t, sim, 1, 655)
		time.Sleep(3 * time.Second)
		spared(t, "a copy after the end", afterwards)
	})
}

func TestTheWordForAPlanThatHasEmptiedDoesNotActAsKeys(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, sim := onSimulator(t, console.Options{})
		sleeper(t, sim, 1, 8)
		sleeper(t, sim, 1, 8)
		s.lists("query:sleep.8", 2).Press("Home", " ", " ", "x").shows("Type db2").shows("REFUSED")
		s.Press("db2").shows("REFUSED").Press("Enter").shows("match query:sleep.8")
	})
}
