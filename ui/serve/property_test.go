package serve

import (
	"cmp"
	"flag"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
)

var (
	firstSeed = flag.Uint64("seed", 1, "of the first random history")
	histories = flag.Uint64("rounds", 0, "random histories, if not the usual number")
)

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// works reports whether the server would answer clients.
func (s *server) works() bool {
	return s.running && s.primary && s.state != model.StateJoining && s.variables["wsrep_reject_queries"] != "ALL"
}

// upset changes the cluster at random.
func (w *world) upset(r *rand.Rand) {
	s := pick(r, w.servers...)
	others := slices.DeleteFunc(slices.Clone(s.view), func(name string) bool { return name == s.name || w.db(name).viewID != s.viewID })
	switch r.IntN(8) {
	case 0: // it stops, is cut off, or is cut off and bootstrapped
		w.form(s.primary && s.running, others...)
		w.form(r.IntN(2) == 0, s.name)
		s.running = r.IntN(3) > 0
	case 1:
		w.form(true, w.names()...)
	case 2:
		s.state = pick(r, model.StateSynced, model.StateSynced, model.StateDonor, model.StateJoined, model.StateJoining)
	case 3:
		s.variables["wsrep_reject_queries"] = pick(r, "NONE", "NONE", "ALL")
	case 4:
		s.variables["read_only"] = pick(r, "OFF", "ON")
	case 5:
		s.frozen = !s.frozen
	default:
		s.writes = pick[int64](r, 0, 1, 50)
	}
}

func (w *world) primaries() int {
	views := map[int64]bool{}
	for _, s := range w.servers {
		if s.running && s.primary {
			views[s.viewID] = true
		}
	}
	return len(views)
}

func eachHistory(t *testing.T, run func(r *rand.Rand, w *world, fail func(string, *watcher))) {
	t.Helper()
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*histories, uint64(testkit.ShortCount(40))); seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		run(r, newWorld(1+r.IntN(5)), func(what string, v *watcher) { t.Fatalf("-seed %d -rounds 1: %s: %v%s", seed, what, v.broken, v) })
	}
}

func checkOneWriter(v *watcher, fail func(string, *watcher)) {
	writers := 0
	for _, a := range tableOf(v.snapshot, nil, v.last).writers {
		if a.passes() {
			writers++
		}
	}
	if writers != min(len(v.passing()), 1) {
		fail("not exactly one writer", v)
	}
}

func TestWhateverHappensAWorkingClusterIsNeverAllOutAndHasOneWriter(t *testing.T) {
	eachHistory(t, func(r *rand.Rand, w *world, fail func(string, *watcher)) {
		v := w.watch()
		for range 100 {
			switch r.IntN(12) {
			case 0, 1, 2:
				w.upset(r)
			case 3, 4:
				v.broken[pick(r, w.names()...)] = pick(r, "", "", model.FailTimeout, model.FailAccess, model.FailFull)
			case 5:
				v.restart()
			}
			w.pass(1, v)
			checkOneWriter(v, fail)
			if w.primaries() == 1 && slices.ContainsFunc(w.servers, (*server).works) && v.passing() == nil {
				fail("all out", v)
			}
			var sides []int64
			for _, n := range v.nodes {
				if s := w.db(n.Name); n.passes && n.seen {
					sides = append(sides, s.viewID)
					if !s.works() {
						fail(n.Name+" passes", v)
					}
				}
			}
			if len(slices.Compact(sides)) > 1 {
				fail("two sides pass", v)
			}
		}
	})
}

func TestWhateverHappensToItsLinksANodeThatWorksPasses(t *testing.T) {
	eachHistory(t, func(r *rand.Rand, w *world, fail func(string, *watcher)) {
		v := w.watch()
		for range 10 {
			w.upset(r)
			w.pass(1, v)
		}
		for w.primaries() == 1 && slices.ContainsFunc(w.servers, (*server).works) && r.IntN(50) > 0 {
			v.broken[pick(r, w.names()...)] = pick(r, "", model.FailTimeout, model.FailAccess, model.FailRefused, model.FailTLS)
			w.pass(1+r.IntN(4), v)
			checkOneWriter(v, fail)
			if !slices.ContainsFunc(v.passing(), func(name string) bool { return w.db(name).works() }) {
				fail("no node that works passes", v)
			}
		}
	})
}

func TestInstancesThatSeeTheSameHaveTheSameWriterAndALaterOneJoinsThem(t *testing.T) {
	eachHistory(t, func(r *rand.Rand, w *world, fail func(string, *watcher)) {
		first := w.watch()
		for range 20 {
			w.upset(r)
			w.pass(1, first)
		}
		w.form(true, w.names()...)
		for _, s := range w.servers {
			s.writes, s.frozen, s.seqno = 0, false, 1e6
		}
		w.pass(20, first)
		later := w.watch()
		later.store = first.store
		later.look()
		if first.chosen == nil {
			return
		}
		// Each has clients, who go where it says.
		for range 20 {
			for _, s := range w.servers {
				s.writes = 0
			}
			w.db(first.chosen.Name).writes, w.db(later.chosen.Name).writes = 20, 20
			w.pass(1, first, later)
		}
		if first.chosen.ID != later.chosen.ID {
			fail("the later one has "+later.chosen.Name+", the first "+first.chosen.Name, first)
		}
	})
}
