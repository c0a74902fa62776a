//go:build linux

package faults

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// takeRemedy presses a on a verdict, confirms the plan, and wants the checkout back.
func (s *shop) takeRemedy(t *testing.T, console *program.Console, verdict string) {
	t.Helper()
	console.Shows(verdict + ".*a actions")
	console.Press("a")
	console.Shows(`Run this\?|` + typeName.String())
	t.Log(console.Text())
	keys := "y"
	if word := typeName.FindStringSubmatch(console.Text()); word != nil {
		keys = word[1] + "\r"
	}
	console.Press(keys)
	for end := time.Now().Add(time.Minute); s.witness() < 0.3; {
		if time.Now().After(end) {
			t.Fatalf("the checkout is not served:\n%s", console.Text())
		}
	}
}

func TestOneKeyEndsTheStallOfARealDump(t *testing.T) {
	tier.Gate(t)
	s := overload{oneAccount: true}.openShop(t)
	must(t, s.Node(3).Exec(t.Context(), "UNINSTALL SONAME 'metadata_lock_info'"))
	s.Node(3).DB().SetMaxIdleConns(0) // root could hold the lock too
	for _, verdict := range []string{`a dump in thread \d+ on db3 holds`, `a dump in thread \d+ on db3 may hold`} {
		host, port, _ := strings.Cut(s.Node(3).Address, ":")
		dump := s.Node(3).Command(t.Context(), "mariadb-dump", "--no-defaults", "-h", host, "-P", port, "-uweb", "-pweb",
			"--where=NOT SLEEP(10)", "app")
		must(t, dump.Start())
		console := s.console(t, false)
		s.takeRemedy(t, console, "No writes.*"+verdict)
		if dump.Wait() == nil {
			t.Error("the dump has not noticed its end")
		}
		console.Close()
		for range 10 { // any of a pool could hold the lock
			newClients(t, s.Node(3).Address, true).session("web")
		}
	}
}

func TestOneKeyEndsTheDeadlockOfARealCutOver(t *testing.T) {
	tier.Gate(t)
	s := overload{}.openShop(t)
	must(t, s.Node(1).Exec(t.Context(), "GRANT SHUTDOWN ON *.* TO galeratop"))
	t.Cleanup(s.Node(3).Crash) // it leaves the group, but may not end
	tool := newClients(t, s.Node(3).Address, true)
	renamer := tool.session("web", "CREATE TABLE live LIKE stock", "CREATE TABLE sentry LIKE stock")
	locker := tool.session("web", "LOCK TABLES live WRITE, sentry WRITE")
	tool.all.Go(func() { _, _ = renamer.ExecContext(t.Context(), "RENAME TABLE live TO former") })
	time.Sleep(2 * time.Second)
	tool.all.Go(func() { _, _ = locker.ExecContext(t.Context(), "DROP TABLE sentry") })
	s.takeRemedy(t, s.console(t, false), "No writes.* on db3 .* wait for each other")
}

var verdictLine = regexp.MustCompile(`(WARNING|CRITICAL)  (.*?)  `)

// verdicts returns the warnings that a console leads with for some time.
func verdicts(t *testing.T, console *program.Console, watch time.Duration) (all []string) {
	t.Helper()
	for end := time.Now().Add(watch); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
		if line := verdictLine.FindStringSubmatch(console.Text()); line != nil {
			all = slices.Compact(append(all, line[2]))
		}
	}
	t.Log(strings.Join(all, "\n"))
	if all == nil {
		t.Error("no warning was shown")
	}
	return all
}

func TestTheVerdictOnARealStormHoldsStill(t *testing.T) {
	tier.Nightly(t, tier.Alone)
	o := overload{incident: "storm", oneAccount: true, full: true}
	s := o.openShop(t)
	console := s.console(t, false)
	console.Shows("3 of 3")
	o.begin(s)
	astray := regexp.MustCompile(`lose packets|^Logins are refused`)
	if all := verdicts(t, console, 25*time.Second); slices.ContainsFunc(all, astray.MatchString) {
		t.Error("a verdict leads away from the storm")
	}
}

// pause is how long a starved server stands still, and how long it then runs, in seconds.
type pause struct{ stands, runs float64 }

func TestARealStarvedMemberIsNamedAndEvicted(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	evictStarved(t, []pause{{3, 0.3}, {8, 3}, {2, 0.2}, {4, 0.1}, {9, 3}})
}

func TestARealMemberThatPausesTooBrieflyToBeDroppedIsEvicted(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	evictStarved(t, []pause{{2.5, 2}, {3.5, 3}, {2, 2}})
}

func evictStarved(t *testing.T, rhythm []pause) {
	s := overload{}.openShop(t)
	must(t, s.Node(1).Exec(t.Context(), "GRANT SUPER ON *.* TO galeratop"))
	console := s.console(t, false)
	console.Shows("3 of 3")
	s.app.all.Go(func() { starve(t, s.Node(3), rhythm) })
	for _, verdict := range verdicts(t, console, 40*time.Second) {
		isForecast := strings.Contains(verdict, " would ")
		if regexp.MustCompile(`db[12]`).MatchString(verdict) && !strings.Contains(verdict, "db3") && !isForecast {
			t.Errorf("a healthy node is blamed: %s", verdict)
		}
	}
	console.Shows("db3 keeps stalling")
	for _, verdict := range verdicts(t, console, 20*time.Second) {
		if !strings.HasPrefix(verdict, "db3 keeps stalling") {
			t.Errorf("the verdict does not hold still: %s", verdict)
		}
	}
	s.takeRemedy(t, console, "db3 keeps stalling")
	for end := time.Now().Add(25 * time.Second); time.Now().Before(end); { // db3 wakes up several times
		share := s.witness()
		if share == 0 {
			t.Fatalf("the checkout stands still after the eviction:\n%s", console.Text())
		}
		testkit.AtLeast(t, "% of the calm checkouts after an eviction", 100*share, 30)
	}
	if !s.Node(3).Running() { // Galera ends a server that learns of its eviction while it asks for a state transfer
		log := s.Node(3).Log()
		if !strings.Contains(log, "evicted") || !strings.Contains(log, "State transfer request failed") {
			t.Fatalf("db3 has died of something else:\n%s", log[max(len(log)-4000, 0):])
		}
		console.Shows(`CRITICAL  db3 is down`)
		return
	}
	console.Shows(`(WARNING|CRITICAL)  db3 .*evicted`)
}

// starve lets a server run only now and then, until the test ends.
func starve(t *testing.T, n *cluster.Node, rhythm []pause) {
	for round := 0; t.Context().Err() == nil && n.Hang() == nil; round++ {
		p := rhythm[round%len(rhythm)]
		time.Sleep(time.Duration(p.stands * float64(time.Second)))
		if n.Resume() != nil {
			return
		}
		time.Sleep(time.Duration(p.runs * float64(time.Second)))
	}
}
