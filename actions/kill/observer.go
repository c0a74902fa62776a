package kill

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/heavy"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// observer is what the passes of a survey have seen: first while the person reads the plan, and then during its run.
type observer struct {
	mutex  sync.Mutex // also guards the state of the survey's jobs
	meters map[string]*meter
	others map[string]int // the account's other statements, with how often each was seen at most
	credit heavy.Credit   // of a newcomer to others
	before Service
	// wanted is when the plan was last on screen. confirmed is true from the start of its run.
	wanted               time.Time
	observing, confirmed bool
	measuring            *crew // the latest, which alone feeds the meters
}

// KeepObserving says that the plan is still on screen. If it returns true, the caller has to run Observe.
func (v *Survey) KeepObserving() bool {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	starts := !v.observing
	v.wanted, v.observing = time.Now(), true
	return starts
}

// Observe measures the service before the step, until the plan is confirmed or has left the screen. It changes nothing.
func (v *Survey) Observe(ctx context.Context, r *actions.Runner) {
	(&crew{Survey: v}).work(ctx, r, func() bool {
		v.mutex.Lock()
		defer v.mutex.Unlock()
		v.observing = !v.confirmed && time.Since(v.wanted) < actions.MaxAge(r.Latest())
		return v.observing
	})
}

// CompareWith sets the service that the run is compared with, in place of what Observe finds. The kills of a run that
// still goes on would distort that.
func (v *Survey) CompareWith(before Service) {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	v.before = before
}

// Others returns the account's other statements that were seen, the commonest first.
func (v *Survey) Others() []string {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	return commonestFirst(v.others)
}

func (v *Survey) noteOther(t *thread) {
	const mostForms = 100
	usesData := threads.CommitBegun(t.Process) || len(sqltext.Tables(t.form)) > 0
	if t.User != v.User || !usesData || sqltext.IsMonitoring(t.form) {
		return
	}
	if v.others == nil {
		v.others = map[string]int{}
	}
	if v.others[t.form] == 0 && len(v.others) == mostForms {
		weight := func(form string) (float64, heavy.Credit) { return float64(v.others[form]), 0 } // the count has it
		for _, form := range heavy.Forget(slices.Sorted(maps.Keys(v.others)), mostForms/2, &v.credit, weight) {
			delete(v.others, form)
		}
	}
	v.others[t.form] = cmp.Or(v.others[t.form], int(v.credit)) + 1
}

func (v *Survey) meterOf(node string) *meter {
	if v.meters == nil {
		v.meters = map[string]*meter{}
	}
	v.meters[node] = cmp.Or(v.meters[node], &meter{})
	return v.meters[node]
}

// serviceSince sums the nodes. It is known only if all that answer were measured.
func (v *Survey) serviceSince(s *model.Snapshot, since time.Time) (all Service) {
	for _, n := range v.NodesIn(s) {
		if reachable(n) && !v.meterOf(n.ID).addTo(&all, since) {
			return Service{}
		}
	}
	for i := range s.Balancers {
		for _, q := range s.Balancers[i].Found.Queues {
			all.Waiting += float64(q.Waiting)
		}
	}
	return all
}

// MeasureBefore ends the measure of the service before a step. If the person has confirmed sooner than that takes, the
// step waits a moment, except for a single kill by a filter.
func (j *Job) MeasureBefore(ctx context.Context, r *actions.Runner) {
	due, atOnce := time.Now().Add(2*leastMeasured), j.Filter != nil && j.Lasts == 0
	(&crew{Survey: j.Survey}).work(ctx, r, func() bool {
		j.mutex.Lock()
		defer j.mutex.Unlock()
		if !j.confirmed && !j.before.Known {
			j.before = j.serviceSince(r.Latest(), time.Time{})
		}
		j.wanted = time.Time{} // this takes over from Observe
		if j.before.Known || atOnce || time.Now().After(due) {
			j.confirmed = true
		}
		return !j.confirmed
	})
}
