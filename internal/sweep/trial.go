package sweep

import (
	"context"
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
	refusalHurts     // commits fell when a refusal had taken its place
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
	refusedSince time.Time
	commits      float64 // a second, just before that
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

// chooseForm goes on with the trial of a diversion, and chooses between that and a refusal.
func (k *keeper) chooseForm(ctx context.Context, s *model.Snapshot, j *job) {
	t := &k.trial
	switch {
	case !k.wanted, t.result == transactionsToo, t.result == refusalHurts:
	case !t.refusedSince.IsZero():
		t.judgeRefusal(time.Now(), j.serviceOfTrial(s))
		k.rule.Diverts = t.result == refusalHurts
	case k.rule.Diverts:
		if now, err := k.look(ctx, s, j); err == nil {
			t.add(now)
		}
		if t.result == noTransactions && j.mayRefuseLater() {
			k.rule.Diverts, t.refusedSince, t.commits = false, time.Now(), j.serviceOfTrial(s).Commits
		}
	}
}

// judgeRefusal compares a refusal with its diversion. Clients that retry at once send thousands of copies a second
// unless they have to wait, and can overload ProxySQL itself.
func (t *trial) judgeRefusal(now time.Time, lately Service) {
	age := now.Sub(t.refusedSince)
	counts := age >= trialLasts && age <= brakesWithin
	if counts && lately.Known && lately.Commits < brakesBelow*t.commits {
		t.result = refusalHurts
	}
}

func (j *job) serviceOfTrial(s *model.Snapshot) Service {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	return j.serviceSince(s, time.Now().Add(-trialLasts))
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
