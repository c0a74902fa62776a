//go:build linux

package systemd

import (
	"regexp"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func systemdCase(t *testing.T, traits ...systemd.Trait) *blackout {
	t.Helper()
	lab := startSystemd(t, systemd.Build(t), traits...)
	t.Cleanup(lab.Close)
	return newBlackout(t, lab)
}

// db3 writes alone, loses its power, and is declared dead. Then it boots, with its unit enabled.
func deadHostStory(lastRows, newRows int) blackoutStory {
	return blackoutStory{
		departures: []departure{{hosts: []int{0}, orderly: true}, {hosts: []int{1}, orderly: true, pause: time.Second}, {hosts: []int{2}}},
		bootOrder:  []int{0, 1, 2}, back: [3]comeback{backAtOnce, backAtOnce, backNever}, lastRows: lastRows, newRows: newRows,
	}
}

func TestUnderSystemdADeadHostThatIsBehindServesNoRowsOfItsOwn(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	systemdCase(t).play(deadHostStory(20, 100))
}

func TestUnderSystemdADeadHostThatIsAheadServesNoRowsOfItsOwn(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	systemdCase(t).play(deadHostStory(2000, 0))
}

func TestUnderSystemdTheGuardLetsOnlyRecoverBootstrap(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	b := systemdCase(t)
	b.play(blackoutStory{
		guarded: true, known: true, departures: []departure{{hosts: []int{0, 1, 2}}},
		bootOrder: []int{0, 1, 2}, back: [3]comeback{backAtOnce, backAtOnce, backNever},
	})
	for _, h := range b.hosts[:2] { // recover has bootstrapped one of these
		if _, err := h.Run(t.Context(), "galera_new_cluster"); err == nil {
			t.Fatalf("the guard let %s start a second cluster", h)
		}
	}
}

func TestUnderSystemdTheStartLimitIsOvercomeOrNamed(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := systemdCase(t)
	b.prepare()
	db2 := b.hosts[1]
	must(t, db2.DropIn(t.Context(), "limit", "[Unit]\nStartLimitIntervalSec=1h\nStartLimitBurst=1"))
	limited := b.within(3*time.Minute, func() bool {
		if db2.Unit(t.Context()) == "active" {
			b.on(db2, "systemctl kill --kill-whom=main --signal=KILL mariadb")
		}
		_, err := db2.Run(t.Context(), "journalctl -u mariadb -n 10 | grep -q 'repeated too quickly'")
		return err == nil
	})
	if !limited {
		t.Fatal("NOT STAGED: systemd did not give up")
	}
	o := &obedient{blackout: b, since: time.Now(), typed: map[string]int{}}
	o.sit()
	if !b.within(5*time.Second, b.whole) && !wording.startLimit.MatchString(newestMove(o.plainText())) {
		t.Errorf("db2 stays down, at: %s", o.title())
	}
}

// The seeds are names, and ssh knows only those. A server reports its address.
func TestUnderSystemdANodeThatTheConsoleStartsKeepsItsHost(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := systemdCase(t)
	b.story.known = true
	b.prepare()
	b.on(b.hosts[1], "systemctl stop mariadb")
	console := program.OnScreen(t, b.lab.Command(t.Context(), "galeratop", systemd.Cluster))
	press := func(keys string, awaited *regexp.Regexp) {
		t.Helper()
		console.Press(keys)
		console.Shows(awaited.String())
	}
	keepsHost := func() {
		t.Helper()
		if wording.lostItsAddress.MatchString(console.Text()) {
			t.Errorf("db2 has lost its host:\n%s", console.Text())
		}
	}
	press("", wording.down)
	press(":start db2\r", wording.confirmStart)
	press("db2\r", wording.finished)
	keepsHost()
	if !b.within(time.Minute, b.whole) {
		t.Fatal("db2 did not start")
	}
	press("\x1b", regexp.MustCompile("3 of 3 nodes Synced"))
	press(":rolling restart\r", wording.plan)
	keepsHost()
}
