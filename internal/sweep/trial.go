package sweep

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/model"
)

// trialLasts is how long a diversion must let no copy through, or every copy, before that counts.
const trialLasts = 4 * time.Second

// trialResult is what a diversion has shown about the clients of its statement.
type trialResult int

const (
	undecided      trialResult = iota
	noTransactions             // a refusal can take its place
	transactionsToo
	onlyTransactions // it holds nothing back
)

// sighting is what one tick of a trial has seen.
type sighting struct {
	at      time.Time
	diverts bool  // a client waits in the empty hostgroup
	running int64 // the copies on the servers
	unclear bool  // copies from before the rule may still be queued, or a node was not read
	matched int64 // by the rule
	ended   int64 // on a server
}

// trial finds out whether transactions send a statement that is diverted. Once the copies from before the rule are
// gone, each copy that reaches a server is inside a transaction.
type trial struct {
	result       trialResult
	diverted     bool      // at any look
	matchedSince time.Time // zero until the rule has matched
	quiet        *sighting // the first since which no copy has run
}

// mayRefuseLater reports whether a diversion may become a refusal. That would split the transactions that were seen
// to write, and would not stop a prepared statement.
func (v *Survey) mayRefuseLater() bool { return !v.interruptsWrites && !v.prepared }

func (t *trial) add(now sighting) {
	t.diverted = t.diverted || now.diverts
	if t.matchedSince.IsZero() && now.matched > 0 {
		t.matchedSince = now.at
	}
	switch {
	case t.diverted:
		t.result = t.judgeCopies(now)
	case now.running > 0 && now.matched >= now.running && now.at.Sub(t.matchedSince) >= trialLasts:
		// With fewer matches, the storm's clients may all still wait for copies from before the rule.
		t.result = onlyTransactions
	}
}

func (t *trial) judgeCopies(now sighting) trialResult {
	if t.quiet == nil {
		if now.running == 0 && !now.unclear {
			t.quiet = &now
		}
		return undecided
	}
	switch {
	case now.running > 0 || now.ended != t.quiet.ended:
		return transactionsToo
	case !now.unclear && now.at.Sub(t.quiet.at) >= trialLasts:
		return noTransactions
	}
	return undecided
}

// tryRefusal goes on with the trial of a diversion, and replaces that with a refusal if no transaction needs it.
func (k *keeper) tryRefusal(ctx context.Context, s *model.Snapshot, j *job) {
	diverting := k.wanted && k.rule.Diverts
	if !diverting || k.trial.result == transactionsToo {
		return
	}
	if now, err := k.look(ctx, s, j); err == nil {
		k.trial.add(now)
	}
	if k.trial.result == noTransactions && j.mayRefuseLater() {
		k.refuse(ctx)
	}
}

// refuse leaves the rule a diversion, to be tried again, until every instance that has it has taken the refusal.
func (k *keeper) refuse(ctx context.Context) {
	refusal, failures := *k.rule, make([]error, len(k.proxies))
	refusal.Diverts = false
	eachProxy(ctx, k.proxies, func(ctx context.Context, i int) {
		if p, state := k.proxies[i], &k.states[i]; state.has && !state.refuses {
			failures[i] = p.AddRule(ctx, &refusal)
			state.err, state.refuses = failures[i], failures[i] == nil
			state.note(p, refusal.Statements())
		}
	})
	k.rule.Diverts = errors.Join(failures...) != nil
}

// look asks the instances that have the rule.
func (k *keeper) look(ctx context.Context, s *model.Snapshot, j *job) (sighting, error) {
	ctx, cancel := context.WithTimeout(ctx, proxyTimeout)
	defer cancel()
	j.mutex.Lock()
	now := sighting{at: time.Now(), running: int64(j.running()), unclear: j.sumNodes(s).err != nil || hasQueue(s)}
	j.mutex.Unlock()
	for i, p := range k.proxies {
		if !k.states[i].has {
			continue
		}
		now.matched += k.states[i].count
		if !k.trial.diverted {
			sessions, err := p.Sessions(ctx)
			if err != nil {
				return now, err
			}
			now.diverts = now.diverts || slices.ContainsFunc(sessions, balancer.Session.IsDiverted)
		}
		digests, err := p.Digests(ctx, k.rule.User)
		if err != nil {
			return now, err
		}
		for _, d := range digests {
			if slices.Contains(k.rule.Digests, d.ID) {
				now.ended += d.Ended
			}
		}
	}
	return now, nil
}
