package collector

import (
	"time"

	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/model"
)

// retryDelays are short where an attempt costs the server nothing, so that a returning node shows up quickly, and long
// where it adds load or counts towards max_connect_errors.
var retryDelays = map[model.FailureKind]backoff.Range{
	model.FailRefused: {First: 200 * time.Millisecond, Last: 800 * time.Millisecond},
	model.FailLost:    {First: 100 * time.Millisecond, Last: 800 * time.Millisecond},
	model.FailTimeout: {First: 100 * time.Millisecond, Last: 800 * time.Millisecond},
	model.FailTunnel:  {First: 200 * time.Millisecond, Last: 800 * time.Millisecond},
	model.FailSSH:     {First: 200 * time.Millisecond, Last: 800 * time.Millisecond},
	model.FailHost:    {First: time.Second, Last: 15 * time.Second},
	model.FailLookup:  {First: time.Second, Last: 15 * time.Second},
	model.FailAccess:  {First: 10 * time.Second, Last: time.Minute},
	model.FailTLS:     {First: 10 * time.Second, Last: time.Minute},
	model.FailFull:    {First: time.Second, Last: 5 * time.Second},
	model.FailQuota:   {First: time.Second, Last: 10 * time.Second},
	model.FailBlocked: {First: 10 * time.Second, Last: 60 * time.Second},

	model.FailOtherCluster: {First: 200 * time.Millisecond, Last: 800 * time.Millisecond}, // it is not even dialled
}

var defaultRetryDelay = backoff.Range{First: 500 * time.Millisecond, Last: 5 * time.Second}

// The longer a lead has been unreachable, the less often it is retried: it may be gone for good.
const (
	maxLeadDelay     = 30 * time.Second
	leadDelayDivisor = 20 // divides the time since the first failure
)

// retries computes retry delays and connect timeouts.
type retries struct {
	failures int
	// byKind keeps a long outage from lengthening the delay after a starting server's first error.
	byKind map[model.FailureKind]int
	since  time.Time // of the first failure
}

// next counts a failure and returns the retry delay, which is within the kind's range.
func (b *retries) next(kind model.FailureKind) time.Duration {
	p, ok := retryDelays[kind]
	if !ok {
		p = defaultRetryDelay
	}
	wait := p.Jittered(b.byKind[kind])
	if b.failures == 0 {
		b.since, b.byKind = time.Now(), map[model.FailureKind]int{}
	}
	b.failures++
	b.byKind[kind]++
	return wait
}

// leadDelay extends the delay for a node that no group lists.
func (b *retries) leadDelay(wait time.Duration) time.Duration {
	return max(wait, min(time.Since(b.since)/leadDelayDivisor, maxLeadDelay))
}

// connectTimeout grows with each failure: a hung server answers a pending attempt as soon as it resumes, while every
// new attempt leaves another dead connection in its backlog.
func (b *retries) connectTimeout() time.Duration {
	return backoff.Range{First: 3 * time.Second, Last: 10 * time.Second}.Delay(b.failures)
}

func (b *retries) reset() { *b = retries{} }
