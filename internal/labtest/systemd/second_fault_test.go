//go:build linux

package systemd

import (
	"cmp"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// In these rounds something else breaks while a step of the recovery runs. recover must say so soon, and whoever obeys
// it must get the cluster back with every confirmed row.

// secondFault is what breaks.
type secondFault string

const (
	joinerLosesPower secondFault = "the host of the step loses power"
	memberLosesPower secondFault = "another host loses power"
	othersLosePower  secondFault = "both other hosts lose power"
	memberIsKilled   secondFault = "another server is killed"
	othersAreKilled  secondFault = "both other servers are killed"
)

func TestUnderSystemdASecondFaultIsNoticedAndCostsNoRow(t *testing.T) {
	tier.OnRequest(t, tier.Heavy)
	faults := []secondFault{joinerLosesPower, memberLosesPower, othersLosePower, memberIsKilled, othersAreKilled}
	playRounds(t, func(t *testing.T, product *systemd.Product, seed uint64) {
		random := rand.New(rand.NewPCG(seed, 175))
		lab := startSystemd(t, product)
		t.Cleanup(lab.Close)
		b := newBlackout(t, lab)
		b.story = blackoutStory{
			hasty: true, keepsCopy: true, disabled: true, bootOrder: []int{0, 1, 2},
			back: [3]comeback{backSoon, backSoon, backSoon},
		}
		b.prepare()
		s := &setback{blackout: b, fault: faults[seed%uint64(len(faults))], hosts: slices.Clone(lab.Hosts)}
		random.Shuffle(len(s.hosts), reflect.Swapper(s.hosts))
		s.delay = time.Duration(random.Int64N(int64(7 * time.Second)))
		s.stopFirst(random.IntN(3) > 0)
		b.confirmed, b.seen = s.arm, s.look
		b.recover()
		if found := b.audit(); found.announced > 0 {
			t.Errorf("%d confirmed rows are lost", found.announced)
		}
		if s.struck.IsZero() {
			t.Fatal("NOT STAGED: the recovery had ended")
		}
		if b.note("MEASURED: noticed after %.1f s", s.took.Seconds()); s.took == 0 || s.took > 10*time.Second {
			t.Errorf("%s: recover noticed after %s", s.fault, s.took)
		}
	})
}

// setback is a second fault. The first of its hosts is the one that has to rejoin.
type setback struct {
	*blackout
	fault secondFault
	hosts []*systemd.Host
	delay time.Duration // after the confirmation

	due, struck time.Time
	read        int           // how much of the screen was there then
	took        time.Duration // until it was noticed
}

func (s *setback) stopFirst(needsSST bool) {
	s.on(s.hosts[0], "systemctl stop mariadb")
	if needsSST {
		s.on(s.hosts[0], "rm /var/lib/mysql/grastate.dat")
	}
	s.note("%s is stopped, and needs an SST: %v; %s into its step, %s", s.hosts[0], needsSST, s.delay, s.fault)
}

func (s *setback) arm() { s.due = cmp.Or(s.due, time.Now().Add(s.delay)) }

func (s *setback) look(screen string) {
	switch {
	case s.due.IsZero() || time.Now().Before(s.due) || s.took > 0:
	case s.struck.IsZero():
		s.struck, s.read, s.powerAt = time.Now(), len(screen), time.Now().Add(25*time.Second)
		s.strike()
	case wording.noticed.MatchString(screen[min(s.read, len(screen)):]):
		s.took = time.Since(s.struck)
		s.note("recover says:%s", screen[s.read:])
	}
}

func (s *setback) strike() {
	victims := map[secondFault][]*systemd.Host{
		joinerLosesPower: s.hosts[:1], memberLosesPower: s.hosts[1:2], othersLosePower: s.hosts[1:],
		memberIsKilled: s.hosts[1:2], othersAreKilled: s.hosts[1:],
	}[s.fault]
	s.note("it strikes %v", victims)
	if s.fault != memberIsKilled && s.fault != othersAreKilled {
		must(s.T, systemd.Cut(s.Context(), victims...))
		return
	}
	for _, h := range victims {
		s.on(h, "pkill -KILL -x mariadbd; systemctl stop --no-block mariadb")
	}
}
