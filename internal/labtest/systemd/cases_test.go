//go:build linux

package systemd

import (
	"io"
	"regexp"
	"testing"
	"time"

	"charm.land/cvt"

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
	term, screen, shown := b.open(systemd.Cluster), cvt.NewSafeEmulator(screenWidth, screenHeight), 0
	go func() { _, _ = io.Copy(io.Discard, screen) }() // its answers to queries
	t.Cleanup(func() { _ = screen.Close() })
	press := func(keys string, awaited *regexp.Regexp) {
		t.Helper()
		time.Sleep(2 * time.Second) // the console ignores a key that comes before its screen can be read
		_, err := term.Screen.WriteString(keys)
		must(t, err)
		appeared := b.within(2*time.Minute, func() bool {
			text := term.Text()
			_, _ = screen.Write([]byte(text[shown:]))
			shown = len(text)
			return awaited.MatchString(screen.String())
		})
		if !appeared {
			t.Fatalf("after %q, nothing matches %s:\n%s", keys, awaited, screen.String())
		}
	}
	keepsHost := func() {
		t.Helper()
		if wording.lostItsAddress.MatchString(screen.String()) {
			t.Errorf("db2 has lost its host:\n%s", screen.String())
		}
	}
	press("", wording.down)
	press(":start db2\r", wording.confirmStart)
	press("db2\r", wording.finished)
	keepsHost()
	if !b.within(time.Minute, b.whole) {
		t.Fatal("db2 did not start")
	}
	_, err := term.Screen.WriteString("\x1b")
	must(t, err)
	time.Sleep(3 * time.Second) // for the console to discover the members anew
	press(":rolling restart\r", wording.plan)
	keepsHost()
}
