//go:build linux

package systemd

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// These rounds take the power from hosts with a real systemd, while clients write on every node. A person then runs recover
// and obeys it, and does nothing else. A round draws its story from its seed alone.

var systemdLanes = flag.Int("lanes", 1, "how many labs with systemd share the rounds")

func TestUnderSystemdWhoeverObeysGetsTheClusterBack(t *testing.T) {
	tier.OnRequest(t, tier.Heavy)
	playRounds(t, func(t *testing.T, product *systemd.Product, seed uint64) {
		story, traits := drawStory(seed), drawTraits(seed)
		story.drawPerson(seed)
		story.drawSetback(seed)
		t.Logf("the hosts: %q", traits)
		lab := startSystemd(t, product, traits...)
		t.Cleanup(lab.Close)
		if story.arrival == withConfiguration {
			obeyDoctor(t, lab)
		}
		if story.arbitrator {
			turnIntoArbitrator(t, lab)
		}
		newBlackout(t, lab).play(story)
	})
}

// playRounds has each lane play one round after the other.
func playRounds(t *testing.T, play func(*testing.T, *systemd.Product, uint64)) {
	t.Helper()
	product, seeds := systemd.Build(t), program.Seeds(t, 1)
	next := make(chan uint64, len(seeds))
	for _, seed := range seeds {
		next <- seed
	}
	close(next)
	var lanes sync.WaitGroup
	for range *systemdLanes {
		lanes.Go(func() {
			for seed := range next {
				t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) { play(t, product, seed) })
			}
		})
	}
	lanes.Wait()
}

func startSystemd(t *testing.T, product *systemd.Product, traits ...systemd.Trait) *systemd.Lab {
	t.Helper()
	lab, err := systemd.Start(t.Context(), product, traits...)
	must(t, err)
	if _, err := lab.Hosts[0].Run(t.Context(), `mariadb -e "`+strings.Join(witness.Schema, ";")+`"`); err != nil {
		lab.Close()
		t.Fatal(err)
	}
	return lab
}

// comeback is when a host gets its power again.
type comeback string

const (
	backAtOnce comeback = "at once"
	backSoon   comeback = "soon"  // after recover has begun. The person waits for it
	backLate   comeback = "late"  // it is given up, and boots as soon as the others take writes
	backNever  comeback = "never" // it is given up, and boots only after the recovery was judged
)

// departure is how some hosts go at the same moment. Hosts are numbered from 0.
type departure struct {
	hosts   []int
	orderly bool
	pause   time.Duration // after it
}

// blackoutStory is what happens in a round.
type blackoutStory struct {
	guarded    bool
	known      bool // galeratop has seen the cluster before, and ssh has its connections
	departures []departure
	lastRows   int   // written just before the last departure, besides those of the clients
	bootOrder  []int // of those that went
	bootGap    time.Duration
	back       [3]comeback
	newRows    int  // written before a host that was given up boots
	hasty      bool // the person does not wait to see what the units do by themselves
	keepsCopy  bool

	arrival    arrival
	byHand     bool // the person prefers printed commands to --ssh
	disabled   bool // the servers do not start with their hosts
	handOver   int  // after so many answers a colleague takes over; 0 for never
	arbitrator bool // db3 runs garbd

	newDisk bool // the host that boots last has lost its data
	cutAt   int  // the confirmed step during which all hosts lose power again, from 1; 0 for none
}

func drawStory(seed uint64) blackoutStory {
	random := rand.New(rand.NewPCG(seed, 59)) //nolint:gosec // it is to be repeated
	s := blackoutStory{
		guarded: program.OneOf(random, false, true), known: program.OneOf(random, false, true),
		hasty: program.OneOf(random, false, false, true), keepsCopy: program.OneOf(random, false, true),
		lastRows: program.OneOf(random, 0, 20, 600), newRows: program.OneOf(random, 0, 800),
		bootGap: program.OneOf(random, 0, time.Second, 5*time.Second),
	}
	going := random.Perm(3)[:program.OneOf(random, 1, 2, 2, 3, 3, 3, 3, 3)]
	for left := going; len(left) > 0; {
		// The longest pause lets the others notice a loss.
		d := departure{
			hosts: left[:1], orderly: program.OneOf(random, false, true),
			pause: program.OneOf(random, 0, time.Second, 8*time.Second),
		}
		if d.orderly {
			d.pause = time.Second
		} else {
			d.hosts = left[:1+random.IntN(len(left))]
		}
		s.departures = append(s.departures, d)
		left = left[len(d.hosts):]
	}
	for _, i := range random.Perm(len(going)) {
		s.bootOrder = append(s.bootOrder, going[i])
		s.back[going[i]] = program.OneOf(random, backAtOnce, backAtOnce, backAtOnce, backSoon, backLate, backNever, backNever)
	}
	if len(going) == 3 {
		s.back[s.bootOrder[0]] = backAtOnce // or there is nothing to recover
	}
	return s
}

// drawSetback has its own numbers, so that the stories of known seeds keep their other events.
func (s *blackoutStory) drawSetback(seed uint64) {
	random := rand.New(rand.NewPCG(seed, 110))
	if s.byHand {
		return
	}
	s.cutAt = program.OneOf(random, 0, 0, 0, 1, 2)
	s.newDisk = random.IntN(3) == 0 && !s.arbitrator
}

// blackout is a round, or a fixed case.
type blackout struct {
	*testing.T
	*ledger
	lab    *systemd.Lab
	story  blackoutStory
	began  time.Time
	screen strings.Builder // of all runs of recover

	emptied *systemd.Host // the person knows that it has no data to wait for
	powerAt time.Time     // no host that is back soon boots earlier
	// confirmed is told of each confirmed step, and seen of each look at the screen. Both may be nil.
	confirmed func()
	seen      func(screen string)
	splits    bool // the person makes a split brain, so the rows are compared only at the end
}

func newBlackout(t *testing.T, lab *systemd.Lab) *blackout {
	t.Helper()
	b := withoutClients(t, lab)
	b.ledger = openLedger(t, lab, b.servers())
	return b
}

// withoutClients returns a round in which nobody writes or compares rows unasked.
func withoutClients(t *testing.T, lab *systemd.Lab) *blackout {
	t.Helper()
	b := &blackout{T: t, ledger: &ledger{hosts: lab.Hosts}, lab: lab, began: time.Now()}
	before, err := lab.CPU(t.Context())
	must(t, err)
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		after, _ := lab.CPU(ctx)
		b.note("MEASURED: the round took %.0f s of a processor", (after - before).Seconds())
		if t.Failed() {
			t.Logf("the screen:\n%s", b.screen.String())
			for _, h := range lab.Hosts {
				t.Logf("the journal of %s:\n%s", h, h.Journal(ctx))
			}
		}
	})
	return b
}

func (b *blackout) note(format string, args ...any) {
	b.Helper()
	b.Logf("%s %3.0f s  %s", time.Now().Format(time.TimeOnly), time.Since(b.began).Seconds(), fmt.Sprintf(format, args...))
}

func (b *blackout) on(h *systemd.Host, line string) {
	b.Helper()
	_, err := h.Run(b.Context(), line)
	must(b.T, err)
}

// within polls until something is so, and reports whether it became so in time. It ends the round if rows differ.
func (b *blackout) within(limit time.Duration, so func() bool) bool {
	b.Helper()
	for end := time.Now().Add(limit); ; time.Sleep(250 * time.Millisecond) {
		done := so()
		if difference := b.difference(); difference != "" && !b.splits {
			b.Fatalf("DIFFERENT ROWS: %s", difference)
		}
		if done || time.Now().After(end) {
			return done
		}
	}
}

func (b *blackout) play(s blackoutStory) {
	b.story = s
	b.note("the story: guarded %v, known to galeratop %v, hasty %v, copies kept %v", s.guarded, s.known, s.hasty, s.keepsCopy)
	b.note("the person: %q, by hand %v, hands over after %d; garbd %v", s.arrival, s.byHand, s.handOver, s.arbitrator)
	b.prepare()
	b.depart()
	b.boot(backAtOnce)
	b.recover()
	if len(b.due(backNever)) > 0 {
		b.boot(backNever)
		b.recover()
	}
}

func (b *blackout) prepare() {
	must(b.T, b.lab.Guard(b.Context(), b.story.guarded))
	for _, h := range b.hosts {
		b.on(h, "systemctl -q "+map[bool]string{false: "enable", true: "disable"}[b.story.disabled]+" mariadb")
	}
	line := `for h in db1 db2 db3; do ssh -O exit $h.shop || true; done; rm -rf ~/.local/state/galeratop`
	if b.story.known {
		line += "; galeratop check " + systemd.Cluster + " || [ $? -lt 3 ]"
	}
	_, err := b.lab.Run(b.Context(), line)
	must(b.T, err)
	if !b.within(time.Minute, b.whole) {
		b.Fatal("NOT STAGED: the clients are not served")
	}
}

func (b *blackout) depart() {
	for i, d := range b.story.departures {
		var hosts []*systemd.Host
		for _, number := range d.hosts {
			hosts = append(hosts, b.lab.Hosts[number])
		}
		last := i == len(b.story.departures)-1
		if last && b.story.lastRows > 0 && slices.Contains(b.hosts, hosts[0]) {
			b.note("%s takes %d more rows", hosts[0], b.write(hosts[0], b.story.lastRows))
		}
		if d.orderly {
			cut, err := hosts[0].ShutDown(b.Context(), 45*time.Second)
			must(b.T, err)
			b.note("%s is shut down", hosts[0])
			if cut {
				b.note("that hung, so its power was cut")
			}
		} else {
			must(b.T, systemd.Cut(b.Context(), hosts...))
			b.note("the power of %v is cut", hosts)
		}
		if !last || len(b.powered()) > 0 {
			time.Sleep(d.pause)
		}
	}
}

// due returns the hosts that are off and come back at that time, in the order in which they boot.
func (b *blackout) due(when comeback) (hosts []*systemd.Host) {
	for _, number := range b.story.bootOrder {
		if h := b.lab.Hosts[number]; b.story.back[number] == when && !h.On() {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

// boot gives power to the hosts that are due.
func (b *blackout) boot(when comeback) {
	hosts := b.due(when)
	if serving := b.serving(); len(hosts) > 0 && len(serving) > 0 && (when == backLate || when == backNever) {
		b.note("%s takes %d more rows", serving[0], b.write(serving[0], b.story.newRows))
	}
	for i, h := range hosts {
		if i > 0 {
			time.Sleep(b.story.bootGap)
		}
		must(b.T, systemd.Boot(b.Context(), h))
		b.note("%s has booted (%s)", h, when)
		if order := b.story.bootOrder; b.story.newDisk && h == b.lab.Hosts[order[len(order)-1]] {
			b.on(h, "systemctl stop --no-block mariadb; systemctl kill -s KILL mariadb || true; sleep 1; "+
				`dir=$(mariadbd --help --verbose | sed -n 's/^datadir  *//p'); find "${dir:?}/" -mindepth 1 -delete`)
			b.emptied = h
			b.note("its disk is empty")
		}
	}
}

// cutDuringStep counts a confirmed step, and takes the power if its turn has come.
func (b *blackout) cutDuringStep() {
	if b.story.cutAt--; b.story.cutAt != 0 {
		return
	}
	time.Sleep(4 * time.Second)
	hosts := b.powered()
	must(b.T, systemd.Cut(b.Context(), hosts...))
	must(b.T, systemd.Boot(b.Context(), hosts...))
	b.note("the power of %v has failed during that step, and is back", hosts)
}

// recover has the person make the cluster whole, as far as it has power, and judges the result.
func (b *blackout) recover() {
	if !b.story.hasty {
		b.within(12*time.Second, b.whole)
	}
	o := &obedient{blackout: b, since: time.Now(), wasDown: len(b.serving()) == 0, typed: map[string]int{}}
	if stuck := o.heal(); stuck != "" {
		b.Fatalf("DEAD END: %s", stuck)
	}
	b.judge()
}

func (b *blackout) judge() {
	var found rowAudit
	if !b.within(time.Minute, func() bool { found = b.audit(); return found.complete }) {
		b.Fatal("DEAD END: the cluster did not stay whole")
	}
	if len(found.unannounced) > 0 {
		b.Fatalf("UNANNOUNCED LOSS: %d confirmed rows are missing, such as %+v", len(found.unannounced), found.unannounced[0])
	}
	b.note("%v have the same rows; of %d confirmed ones, %d are lost as announced", b.powered(), found.confirmed, found.announced)
}
