//go:build linux

package systemd

import (
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// afterFullCrash returns hosts that are up again, and whose servers are not.
func afterFullCrash(t *testing.T) *blackout {
	t.Helper()
	b := systemdCase(t)
	b.story = crashStory(withConfiguration, 0, 1, 2)
	b.story.byHand = false
	b.prepare()
	b.depart()
	b.boot(backAtOnce)
	return b
}

// obeyUntil begins a run of recover, and obeys it until something is so.
func (b *blackout) obeyUntil(so func(*obedient) bool) *obedient {
	b.Helper()
	o := &obedient{blackout: b, since: time.Now(), moved: time.Now(), typed: map[string]int{}}
	o.term = o.begin()
	b.Cleanup(func() { _ = o.term.Cmd.Process.Kill() })
	reached := b.within(2*time.Minute, func() bool {
		if so(o) {
			return true
		}
		o.react()
		return false
	})
	if !reached {
		b.Fatalf("it did not get there:\n%s", o.plainText())
	}
	return o
}

func TestUnderSystemdTheLocksOfAVanishedConsoleEndAfterItsStep(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := afterFullCrash(t)
	const waits = "[Service]\nExecStartPre=/bin/sh -c 'until [ -e /run/go-on ]; do sleep 0.2; done'\nTimeoutStartSec=600"
	for _, h := range b.hosts {
		must(t, h.DropIn(t.Context(), "slow", waits))
	}
	starting := func(h *systemd.Host) bool { return h.Unit(t.Context()) == "activating" }
	locked := func() []*systemd.Host {
		return slices.DeleteFunc(slices.Clone(b.hosts), func(h *systemd.Host) bool {
			_, err := h.Run(t.Context(), "flock -n /var/lib/mysql true")
			return err == nil
		})
	}
	o := b.obeyUntil(func(*obedient) bool { return slices.ContainsFunc(b.hosts, starting) })
	// To a host, a console that is frozen is like one whose machine has gone: the connection stays, and says nothing.
	group := -o.term.Cmd.Process.Pid
	must(t, syscall.Kill(group, syscall.SIGSTOP))
	t.Cleanup(func() { _ = syscall.Kill(group, syscall.SIGKILL) })
	b.within(time.Minute, func() bool { return len(locked()) < 2 })
	time.Sleep(heartbeatSpread)
	if left := locked(); len(left) != 1 || !starting(left[0]) {
		t.Fatalf("during the bootstrap, these are locked: %v", left)
	}
	for _, h := range b.hosts {
		b.on(h, "touch /run/go-on")
	}
	if !b.within(time.Minute, func() bool { return len(locked()) == 0 }) {
		t.Fatalf("after the bootstrap, these are locked: %v", locked())
	}
	must(t, syscall.Kill(group, syscall.SIGKILL))
	b.recover()
}

// heartbeatSpread is how far apart two hosts may have had their last heartbeat.
const heartbeatSpread = 6 * time.Second

func TestUnderSystemdAFullDiskIsNamedAndItsNodeIsKept(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := afterFullCrash(t)
	b.on(b.hosts[1], "mount -t tmpfs -o size=1m tmpfs /tmp && fallocate -l 1M /tmp/fill")
	o := b.obeyUntil(func(o *obedient) bool { return wording.refused.MatchString(o.title()) })
	if move := newestMove(o.plainText()); !strings.Contains(move, "/tmp") {
		t.Errorf("the disk is not named:\n%s", move)
	}
	o.leave()
	b.on(b.hosts[1], "rm /tmp/fill && umount -l /tmp")
	b.recover()
}
