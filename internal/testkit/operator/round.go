package operator

import (
	"context"
	"slices"
	"strings"
	"time"
)

// Round is the result of one run.
type Round struct {
	Incident   Incident
	Failures   []string // failed checks
	Transcript string   // what the person saw and did, with timestamps
	Acted      []string // situations in which a plan was offered
	Keys       int      // key presses
	Answers    int
	Took       time.Duration // from the start of the recovery to its end
	Lost       bool          // confirmed writes were lost
}

const roundTimeout = time.Hour

// Play breaks a cluster, follows the recovery and checks the outcome. The recovery starts after the incident, knowing
// only what servers and hosts still show.
func Play(ctx context.Context, a Testbed, i Incident) *Round {
	sleep(ctx, 3*time.Second) // of normal operation
	i.inject(ctx, a)
	heal := func() {
		for _, n := range a.Nodes() {
			if !i.destroyed(n) {
				a.Do(ctx, Heal, n)
			}
		}
	}
	healed := make(chan struct{})
	go func() { // possibly during the recovery
		defer close(healed)
		sleep(ctx, i.Traits.HealAfter)
		heal()
	}()
	if i.Traits.HealAfter == 0 {
		<-healed
	}
	p := &person{testbed: a, incident: &i}
	bounded, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	stuck := p.recover(bounded)
	<-healed
	r := &Round{Incident: i, Transcript: p.transcript(), Acted: p.acted, Keys: p.keys, Answers: p.answers, Took: time.Since(p.began)}
	if stuck != recovered {
		r.Failures = []string{"stuck: " + stuck}
		return r
	}
	r.judge(a.Judge(ctx, slices.DeleteFunc(slices.Clone(a.Nodes()), i.destroyed)), p.givenUp)
	return r
}

func (r *Round) judge(j Outcome, givenUp []string) {
	if j.Broken != "" {
		r.Failures = append(r.Failures, "wrongly reported healthy: "+j.Broken)
	}
	if j.Differ != "" {
		r.Failures = append(r.Failures, "rows differ: "+j.Differ)
	}
	r.Lost = len(j.Missing) > 0
	for _, had := range j.Missing {
		if !slices.ContainsFunc(had, func(n string) bool { return slices.Contains(givenUp, n) }) {
			r.Failures = append(r.Failures, "confirmed writes lost without warning; they were on "+strings.Join(had, " and "))
		}
	}
}
