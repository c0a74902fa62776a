package collector

import (
	"math/rand/v2"
	"time"

	"github.com/galeratop/galeratop/model"
)

// delayRange bounds the delay between connection attempts.
type delayRange struct{ first, last time.Duration }

// retryDelays are short where an attempt costs the server nothing, so that a returning node shows up quickly, and long
// where it adds load or counts towards max_connect_errors.
var retryDelays = map[model.FailureKind]delayRange{
	model.FailRefused: {200 * time.Millisecond, 800 * time.Millisecond},
	model.FailLost:    {100 * time.Millisecond, 800 * time.Millisecond},
	model.FailTimeout: {100 * time.Millisecond, 800 * time.Millisecond},
	model.FailHost:    {time.Second, 15 * time.Second},
	model.FailAccess:  {2 * time.Second, 30 * time.Second},
	model.FailTLS:     {2 * time.Second, 30 * time.Second},
	model.FailFull:    {time.Second, 10 * time.Second},
	model.FailQuota:   {time.Second, 10 * time.Second},
	model.FailBlocked: {10 * time.Second, 60 * time.Second},
}

var defaultRetryDelay = delayRange{500 * time.Millisecond, 5 * time.Second}

// The longer a lead has been unreachable, the less often it is retried: it may be gone for good.
const (
	maxLeadDelay     = 30 * time.Second
	leadDelayDivisor = 20 // divides the time since the first failure
)

// backoff computes retry delays and connect timeouts.
type backoff struct {
	failures int
	// byKind keeps a long outage from lengthening the delay after a starting server's first error.
	byKind map[model.FailureKind]int
	since  time.Time // of the first failure
}

// next counts a failure and returns the retry delay. It doubles within the kind's range, less up to 25% jitter so that
// consoles do not retry in lockstep.
func (b *backoff) next(kind model.FailureKind) time.Duration {
	p, ok := retryDelays[kind]
	if !ok {
		p = defaultRetryDelay
	}
	wait := min(p.first<<min(b.byKind[kind], 16), p.last)
	if b.failures == 0 {
		b.since, b.byKind = time.Now(), map[model.FailureKind]int{}
	}
	b.failures++
	b.byKind[kind]++
	return wait - time.Duration(rand.Int64N(int64(wait)/4+1))
}

// leadDelay extends the delay for a node that no group lists.
func (b *backoff) leadDelay(wait time.Duration) time.Duration {
	return max(wait, min(time.Since(b.since)/leadDelayDivisor, maxLeadDelay))
}

// connectTimeout grows with each failure: a hung server answers a pending attempt as soon as it resumes, while every
// new attempt leaves another dead connection in its backlog.
func (b *backoff) connectTimeout() time.Duration {
	return min(3*time.Second<<min(b.failures, 2), 10*time.Second)
}

func (b *backoff) reset() { *b = backoff{} }
