package actions

import "time"

// Watch checks the steps on every snapshot until all have ended, the timeout expires or the run is cancelled.
func (r *Run) Watch(steps []int, timeout time.Duration, check func(step int) (Stage, string)) {
	deadline := time.NewTimer(timeout)
	defer deadline.Stop()
	for {
		_, updated := r.Runner.Observed()
		var open []int
		for _, i := range steps {
			stage, text := check(i)
			if stage == Verifying {
				r.Publish(Progress{Step: i, Stage: stage, Text: text})
				open = append(open, i)
				continue
			}
			r.Settle(i, stage, text)
		}
		if steps = open; len(steps) == 0 {
			return
		}
		select {
		case <-updated:
		case <-r.cancel:
			return
		case <-deadline.C:
			return
		}
	}
}
