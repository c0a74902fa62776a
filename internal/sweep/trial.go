package sweep

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// trialLasts is how long a diversion must have let no copy through before a refusal takes its place.
const trialLasts = 4 * time.Second

// trial finds out whether transactions send a statement that is diverted. It begins once the copies from before the
// rule are gone: each copy that reaches a server after that is inside a transaction.
type trial struct {
	began time.Time
	ended int64 // the copies that had ended by then
	over  bool
}

// mayRefuseLater reports whether a diversion may become a refusal, which would not stop a prepared statement.
func (v *Survey) mayRefuseLater() bool { return !v.interruptsWrites && !v.prepared }

// passes takes one look, and reports whether no transaction has sent the statement. busy is true if copies run or wait.
func (t *trial) passes(now time.Time, busy bool, ended int64) bool {
	switch {
	case t.began.IsZero() && busy:
	case t.began.IsZero():
		t.began, t.ended = now, ended
	case busy || ended != t.ended:
		t.over = true
	case now.Sub(t.began) >= trialLasts:
		t.over = true
		return true
	}
	return false
}

// tryRefusal replaces the diversion with a refusal once its trial is passed. An instance that does not take the
// refusal keeps the diversion.
func (k *keeper) tryRefusal(ctx context.Context, s *model.Snapshot, j *job) {
	diverting := k.wanted && k.rule.Diverts
	if !diverting || k.trial.over || !j.mayRefuseLater() {
		return
	}
	j.mutex.Lock()
	busy := j.running() > 0 || j.sumNodes(s).err != nil || hasQueue(s)
	j.mutex.Unlock()
	if ended := k.countEnded(ctx); !ended.Known || !k.trial.passes(time.Now(), busy, ended.V) {
		return
	}
	k.rule.Diverts = false
	eachProxy(ctx, k.proxies, func(ctx context.Context, i int) {
		if p, state := k.proxies[i], &k.states[i]; state.has {
			state.err = p.AddRule(ctx, k.rule)
			state.note(p, k.rule.Statements())
		}
	})
}

// countEnded adds up the copies that the instances with the rule have sent to a server, and that have ended.
func (k *keeper) countEnded(ctx context.Context) (sum model.Num) {
	ctx, cancel := context.WithTimeout(ctx, proxyTimeout)
	defer cancel()
	for i, p := range k.proxies {
		if !k.states[i].has {
			continue
		}
		digests, err := p.Digests(ctx, k.rule.User)
		if err != nil {
			return model.Num{}
		}
		sum.Known = true
		for _, d := range digests {
			if slices.Contains(k.rule.Digests, d.ID) {
				sum.V += d.Ended
			}
		}
	}
	return sum
}
