package pager

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

var errRefused = errors.New("503")

// receiver has the alerts of a program that keys them by problem, and of one that keys its alert by the cluster.
type receiver struct {
	open        map[string]bool
	pages       map[string]int
	clusterOpen bool
}

func (r *receiver) take(m *Message, allOver bool) {
	r.open[m.Problem.Key] = m.Change != Ended
	if m.Change == Began {
		r.pages[m.Problem.Key]++
	}
	if m.Change != Ended || allOver {
		r.clusterOpen = m.Change != Ended
	}
}

// restart passes a watcher's state on as its file does.
func restart(t *testing.T, o *Outbox) (*Tracker, *Outbox) {
	t.Helper()
	text, err := json.Marshal(o.Stored())
	var left Stored
	if err = errors.Join(err, json.Unmarshal(text, &left)); err != nil {
		t.Fatal(err)
	}
	tracker := new(Tracker)
	tracker.Resume(left)
	return tracker, NewOutbox(left)
}

func TestWhateverLastsIsDeliveredAndResolved(t *testing.T) {
	const troubled, end = 1200, 1400
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 0))
		r := &receiver{open: map[string]bool{}, pages: map[string]int{}}
		tracker, outbox := new(Tracker), NewOutbox(Stored{})
		watched := map[string]int{} // seconds for which one watcher has seen each finding; 0 if it is absent
		spells, lasted, down := map[string]int{}, map[string]bool{}, false
		for second := range end {
			if random.IntN(200) == 0 && second < troubled {
				tracker, outbox = restart(t, outbox)
				for id := range watched {
					watched[id] = min(watched[id], 1)
				}
			}
			down = down != (random.IntN(60) == 0) && second < troubled
			s := snapshotAt(second, calm)
			for i := range 3 {
				id := fmt.Sprint("rule", i)
				if present := (watched[id] > 0) != (random.IntN(80) == 0); !present || second >= troubled {
					watched[id] = 0
					continue
				}
				if watched[id]++; watched[id] == 1 {
					spells[id]++
				}
				lasted[id] = lasted[id] || watched[id] > 32
				s.Findings = append(s.Findings, fault(id, model.LevelWarning, "db1"))
			}
			outbox.Add(tracker.Next(s, Default), tracker)
			delivered := outbox.Deliver(s.At, func(m *Message, allOver bool) error {
				if down {
					return errRefused
				}
				r.take(m, allOver)
				return nil
			})
			for id, seconds := range watched {
				if delivered && seconds > 32 && (!r.open[id] || !r.clusterOpen) {
					t.Fatalf("seed %d, second %d: %s has lasted, and the receiver has %+v", seed, second, id, r)
				}
			}
		}
		for id, count := range spells {
			if r.open[id] || r.clusterOpen || (lasted[id] && r.pages[id] == 0) || r.pages[id] > count {
				t.Errorf("seed %d: %s came %d times, and the receiver ends with %+v", seed, id, count, r)
			}
		}
	}
}

func TestAMessageThatIsAlwaysRejectedHoldsUpOnlyItsOwnProblem(t *testing.T) {
	now, bad, good := time.Now(), Problem{Key: "bad"}, Problem{Key: "good"}
	o := NewOutbox(Stored{Unsent: []Message{
		{Change: Began, Problem: bad, At: now},
		{Change: Ended, Problem: bad, At: now},
		{Change: Began, Problem: good, At: now},
	}})
	var sent []string
	send := func(m *Message, _ bool) error {
		if m.Problem.Key == bad.Key && m.Change == Began {
			return errRefused
		}
		sent = append(sent, m.Problem.Key)
		return nil
	}
	if o.Deliver(now, send); sent != nil {
		t.Errorf("%q has passed after one failure", sent)
	}
	for range 5 {
		o.Deliver(now, send)
	}
	if !slices.Equal(sent, []string{good.Key}) || !o.Deliver(now.Add(25*time.Hour), send) {
		t.Errorf("%q was sent, and %+v is left", sent, o.Stored().Unsent)
	}
}

func TestStoredPagesOpenWhole(t *testing.T) {
	text, err := os.ReadFile("../../testdata/stored/state/pages.json")
	var left Stored
	if err = errors.Join(err, json.Unmarshal(text, &left)); err != nil {
		t.Fatal(err)
	}
	tracker := new(Tracker)
	tracker.Resume(left)
	told := tracker.Next(snapshotAt(0, away(true, "db3")), Default)
	if len(told) != 0 || len(tracker.Firing()) != 1 || left.Unsent[0].Problem.Key != "silent/db3" {
		t.Errorf("it tells %+v of %+v", told, left)
	}
}

func TestAPlannedStopOutlastsARestartOfTheWatcher(t *testing.T) {
	tracker, outbox, past := new(Tracker), NewOutbox(Stored{}), rule.NewPast()
	for second := range 300 {
		if second == 20 {
			tracker, outbox = restart(t, outbox)
			past = rule.NewPast()
		}
		s := snapshotAt(second, calm)
		if second >= 10 {
			s = snapshotAt(second, away(false, "db3"))
		}
		past.Add(s)
		outbox.Add(tracker.Next(s, Default), tracker)
		if fires := tracker.Firing() != nil; fires && second < 190 || !fires && second > 230 {
			t.Fatalf("at second %d, it fires: %v", second, fires)
		}
	}
}
