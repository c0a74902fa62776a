package operator

import (
	"context"
	"slices"
	"strings"
	"time"
)

// Round is the result of one run.
type Round struct {
	Incident Incident
	Wrong    []string // failed checks
	Story    string   // what the person saw and did, with timestamps
	Acted    []string // situations in which a plan was offered
	Keys     int      // key presses
	Answers  int
	Took     time.Duration // from the start of the recovery to its end
	Lost     bool          // confirmed writes were lost
}

const limit = time.Hour

// Play breaks a cluster, follows the recovery and checks the outcome. The recovery starts after the incident, knowing
// only what servers and hosts still show.
func Play(ctx context.Context, a Arena, i Incident) *Round {
	sleep(ctx, 3*time.Second) // of normal operation
	i.strike(ctx, a)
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
		sleep(ctx, i.Traits.Late)
		heal()
	}()
	if i.Traits.Late == 0 {
		<-healed
	}
	p := &person{arena: a, incident: &i}
	bounded, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	stuck := p.recover(bounded)
	<-healed
	r := &Round{Incident: i, Story: p.story(), Acted: p.acted, Keys: p.keys, Answers: p.answers, Took: time.Since(p.began)}
	if stuck != whole {
		r.Wrong = []string{"stuck: " + stuck}
		return r
	}
	r.judge(a.Judge(ctx, slices.DeleteFunc(slices.Clone(a.Nodes()), i.destroyed)), p.givenUp)
	return r
}

func (r *Round) judge(j Judgement, givenUp []string) {
	if j.Broken != "" {
		r.Wrong = append(r.Wrong, "wrongly reported healthy: "+j.Broken)
	}
	if j.Differ != "" {
		r.Wrong = append(r.Wrong, "rows differ: "+j.Differ)
	}
	r.Lost = len(j.Missing) > 0
	for _, had := range j.Missing {
		if !slices.ContainsFunc(had, func(n string) bool { return slices.Contains(givenUp, n) }) {
			r.Wrong = append(r.Wrong, "confirmed writes lost without warning; they were on "+strings.Join(had, " and "))
		}
	}
}
