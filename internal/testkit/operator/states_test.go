package operator

import (
	"flag"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit"
)

// These tests go through all short histories of three nodes. In each distinct state they run the real recovery, with
// each part of the evidence missing and with each answer, and judge it by the rows, which the simulator knows.

var (
	depth       = flag.Int("depth", 1, "the length of the histories whose states are enumerated")
	onlyHistory = flag.String("history", "", "run only this history, such as 'alone db3, crash', and show each recovery")
)

func TestEverySmallStateIsRecovered(t *testing.T) {
	testkit.SkipIfShort(t)
	if *onlyHistory != "" {
		judgeStates(t, statesOf(t, []story{parseHistory(*onlyHistory)}))
		return
	}
	judgeStates(t, enumerate(t, *depth))
}

// knownHistories have each led to the loss of data, or to a dead end.
var knownHistories = []string{
	"alone db3, hold db1, crash db1, stop db2",
	"declared db3, stop db1, stop db2, heal",
	"declared db1, crash, heal",
	"restore db1, stop db2, stop db3, start db1",
	"sst db1, crash db1",
	"garbd, stop db3, stop db2, stop db1",
	"crash db3, write db1, crash, boot",
	"alone db3, hold db1, stop db3, wipe db3",
	"alone db1, crash db2, restore db3",
	"alone db1, write db2, cut db2, heal",
	"alone db1, crash db2, sst db1",
	"crash, wipe db1, alone db1",
	"flush db3",
	"declared db1, restore db2, alone db2, heal",
	"declared db1, stop db1, alone db2, heal",
	"declared db1, crash, restore db2, heal",
	"alone db1, restore db2, hold db2",
	"alone db1, hold db1, sst db1",
	"alone db1, choose db1, sst db1",
	"alone db1, choose db2, cut db2, heal",
	"alone db1, crash db2, alone db1",
	"crash, wipe db1, restore db2",
	"rsync, stop db3, stop db2, wipe db2, wipe db3",
	"alone db1, crash db1",
	"restore db1, crash",
	"declared db1, restore db2, heal",
}

func TestStatesThatOnceWentWrongAreRecovered(t *testing.T) {
	testkit.SkipIfShort(t)
	var all []story
	for _, text := range testkit.ShortSample(knownHistories) {
		all = append(all, parseHistory(text))
	}
	judgeStates(t, statesOf(t, all))
}

// inParallel runs a subtest for each item, and waits for all.
func inParallel[T fmt.Stringer](t *testing.T, items []T, do func(*testing.T, int)) {
	t.Run("all", func(t *testing.T) {
		for i, item := range items {
			t.Run(item.String(), func(t *testing.T) {
				t.Parallel()
				do(t, i)
			})
		}
	})
}

func statesOf(t *testing.T, histories []story) []*state {
	states := make([]*state, len(histories))
	inParallel(t, histories, func(t *testing.T, i int) {
		afterHistory(t, histories[i], func(s *staged) { states[i] = s.state(histories[i]) })
	})
	return states
}

// enumerate returns each distinct state that some events lead to, with its shortest history.
func enumerate(t *testing.T, events int) []*state {
	all := statesOf(t, []story{nil})
	seen, newest := map[string]bool{fmt.Sprint(all[0].key(), false, false): true}, all
	for length := range events + 1 {
		var longer []story
		for _, s := range newest {
			for _, e := range nextEvents(s) {
				if length < events || e.kind == heal { // no advice repairs a network, so that comes last in any case
					longer = append(longer, append(slices.Clip(s.history), e))
				}
			}
		}
		newest = slices.DeleteFunc(statesOf(t, longer), func(s *state) bool {
			key := fmt.Sprint(s.key(), s.history.has(rsync), s.history.has(flush))
			old := seen[key]
			seen[key] = true
			return old || (s.history.hasChoice() && s.named == "")
		})
		all = append(all, newest...)
	}
	return slices.DeleteFunc(all, (*state).partitioned)
}

func (s *state) String() string { return s.history.String() }

func judgeStates(t *testing.T, states []*state) {
	var mutex sync.Mutex
	counts, recoveries := map[fault]int{}, 0
	inParallel(t, states, func(t *testing.T, i int) {
		outcomes := recoverInEveryWay(t, states[i])
		mutex.Lock()
		defer mutex.Unlock()
		recoveries += len(outcomes)
		found := map[fault]bool{}
		for _, o := range outcomes {
			f := o.fault(outcomes)
			if f != "" && !f.isLimit() && !found[f] {
				t.Errorf("%s: %s, with %s missing, keeping %q, power cut in step %d\n%s",
					f, states[i], o.missing, o.wants, o.cutAt, o.transcript)
			} else if *onlyHistory != "" || (f != "" && !found[f]) {
				t.Logf("%s, with %s missing, keeping %q: %s\n%s", states[i], o.missing, o.wants, f, o.transcript)
			}
			found[f] = true
		}
		for f := range found {
			counts[f]++
		}
	})
	delete(counts, "")
	var kinds []string
	for _, f := range slices.Sorted(maps.Keys(counts)) {
		kinds = append(kinds, fmt.Sprintf("\n%6d %s", counts[f], f))
	}
	t.Logf("%d states, %d recoveries%s", len(states), recoveries, strings.Join(kinds, ""))
}

// recoverInEveryWay crosses a state with the evidence that may be missing, with each answer, and with a power cut.
func recoverInEveryWay(t *testing.T, s *state) (all []*outcome) {
	sets := int(memory << 1)
	if *depth == 1 && *onlyHistory == "" {
		sets = testkit.ShortCount(sets)
	}
	for missing := range evidence(sets) {
		// Only an earlier recovery leaves notes and a memory.
		if s.named == "" && missing&(hostNotes|memory) != 0 {
			continue
		}
		first := recoverOnce(t, s, answers{missing: missing, wants: s.named})
		ways := []*outcome{first}
		if missing&gcaches != 0 { // they show what is lost, and decide nothing, so one answer will do
			all = append(all, first)
			continue
		}
		for _, name := range first.offered {
			if name != first.wants {
				ways = append(ways, recoverOnce(t, s, answers{missing: missing, wants: name}))
			}
		}
		for _, o := range ways {
			if o.couldVouch {
				ways = append(ways, recoverOnce(t, s, answers{missing: missing, wants: o.wants, vouches: true}))
			}
		}
		all = append(all, ways...)
	}
	for _, cutAt := range stepsToCut(s, all[0].steps) {
		all = append(all, recoverOnce(t, s, answers{wants: s.named, cutAt: cutAt}))
	}
	return all
}

// stepsToCut returns all steps in a long run. Otherwise the history picks one, so that the states together cover all
// kinds of steps.
func stepsToCut(s *state, steps int) (all []int) {
	picked := int(crc32.ChecksumIEEE([]byte(s.String()))) % max(steps, 1)
	for i := range steps {
		if i == picked || *depth > 2 || *onlyHistory != "" {
			all = append(all, i+1)
		}
	}
	return all
}
