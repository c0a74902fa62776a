package collector

import (
	"cmp"
	"context"
	"crypto/x509"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/model"
)

// pollTimeout bounds the status of a connected server, besides the poller's leeway.
const pollTimeout = 5 * time.Second

// poller samples one server, one poll at a time. The assembler owns all other state of the node.
type poller struct {
	address string
	config  func(address string) (*mysql.Config, error)
	demand  *atomic.Uint32
	// wake holds at most one request; a node that is slow to answer skips ticks
	// rather than queueing them.
	wake     chan request
	results  chan<- result
	failures *readFailures
	// lead makes retries ever less frequent, as the node may be gone for good; retryNow cuts such a wait short.
	lead     atomic.Bool
	retryNow chan struct{}
	// answered is when the status last arrived. In a pile-up, the rest of its sample can follow a second later.
	answered atomic.Pointer[time.Time]
	// leeway is how much longer than usual, in nanoseconds, the status may take before the node counts as silent.
	leeway atomic.Int64
	// delay is that of the pool, in nanoseconds; 0 unless the server is full.
	delay atomic.Int64

	pool   *pool.Pool
	lister lister
}

func (p *poller) setLead(lead bool) {
	if was := p.lead.Swap(lead); was && !lead {
		select {
		case p.retryNow <- struct{}{}:
		default:
		}
	}
}

// request asks for a sample with a limited number of process list rows, plus the pinned threads.
type request struct {
	rows   int
	pinned []uint64
	wanted model.Subject // by the rules

	onScreen model.Subject
}

// result is the outcome of one poll.
type result struct {
	poller  *poller
	sample  *model.Sample
	failure *model.Failure

	accountChanges int64             // comes with a sample
	misnamed       *x509.Certificate // comes with a failure, if the certificate is for other hosts
}

// run polls whenever it is woken, until the context ends.
func (p *poller) run(ctx context.Context) {
	var (
		s     *db.Session
		wait  retries
		retry time.Time
		want  request
		spare db.SparePort
	)
	defer func() { s.Close() }()
	defer p.lister.close()
	for {
		select {
		case <-ctx.Done():
			return
		case want = <-p.wake:
		}
		if time.Now().Before(retry) && !p.sleep(ctx, time.Until(retry)) {
			return
		}
		var sample *model.Sample
		var err error
		bug := p.failures.try("the status", func() { sample, err = p.poll(ctx, &s, &spare, wait.connectTimeout(), want) })
		err = cmp.Or(bug, err)
		if ctx.Err() != nil {
			return
		}
		r := result{poller: p, sample: sample}
		if err == nil {
			wait.reset()
			r.accountChanges = s.AccountChanges()
		} else {
			p.lister.close()
			s.Close()
			s = nil
			r.failure = db.Failure(p.address, err, time.Now())
			r.misnamed = db.Misnamed(err)
			spare.Use = r.failure.Kind == model.FailFull && !spare.Use
			pause := wait.next(r.failure.Kind)
			if p.lead.Load() {
				pause = wait.leadDelay(pause)
			}
			retry = time.Now().Add(pause)
		}
		select {
		case p.results <- r:
		case <-ctx.Done():
			return
		}
	}
}

func (p *poller) sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-p.retryNow:
		return true
	case <-ctx.Done():
		return false
	}
}

// poll takes one sample, connecting first if need be.
func (p *poller) poll(ctx context.Context, s **db.Session, spare *db.SparePort, patience time.Duration, want request) (*model.Sample, error) {
	if *s == nil {
		connected, err := p.connect(ctx, spare, patience+p.extraTime())
		if err != nil {
			return nil, err
		}
		*s = connected
	}
	want.onScreen = model.Subject(p.demand.Load())
	sample, err := p.readStatus(ctx, *s, want.onScreen|want.wanted)
	if err != nil {
		return nil, err
	}
	p.lister.fill(ctx, sample, want)
	sample.Took = sample.Took.Round(100 * time.Microsecond)
	return sample, nil
}

func (p *poller) readStatus(ctx context.Context, s *db.Session, needed model.Subject) (*model.Sample, error) {
	ctx, done := p.withPatience(ctx, s.Server.UUID)
	defer done()
	sample := &model.Sample{Server: s.Server}
	if err := s.AskStatus(ctx, sample, needed); err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	sample.OwnQuestions = s.Sent()
	p.answered.Store(new(sample.At))
	p.delay.Store(int64(p.pool.Delay()))
	p.leeway.Store(int64(leewayAfter(sample, time.Duration(p.leeway.Load()))))
	db.CompleteIdentity(sample)
	s.Server = sample.Server
	return sample, nil
}

func (p *poller) extraTime() time.Duration {
	return time.Duration(max(p.leeway.Load(), p.delay.Load()))
}

// leewayAfter returns the extra time for the next status. A calm server gets none, so that a hang shows at once.
func leewayAfter(s *model.Sample, before time.Duration) time.Duration {
	const most, usual, whileBusy, busy = 10 * time.Second, 50 * time.Millisecond, 3 * time.Second, 32
	leeway := max(before*3/4, 6*(s.Took-usual)) // a second connection takes that many round trips
	if s.Status.ThreadsRunning.V >= busy {
		leeway = max(leeway, whileBusy)
	}
	return min(leeway, most)
}

// connect opens the session of the status. That of the process list shares its connection while both are quick.
func (p *poller) connect(
	ctx context.Context, spare *db.SparePort, patience time.Duration,
) (*db.Session, error) {
	cfg, err := p.config(spare.Address(p.address))
	if err != nil {
		return nil, err
	}
	pool.ForSampling(cfg)
	p.pool, p.lister.failures = pool.Of(cfg), p.failures
	p.lister.open = func(ctx context.Context) (*db.Session, error) { return db.Open(ctx, cfg) }
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	s, err := db.Open(ctx, cfg)
	if err != nil {
		return nil, spare.Explain(p.address, err)
	}
	spare.Number = s.Server.SparePort.Or(0)
	return s, nil
}
