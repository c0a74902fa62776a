package collector

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/model"
	"github.com/go-sql-driver/mysql"
)

// pollLimit bounds one poll of a connected server, both round trips together.
const pollLimit = 5 * time.Second

// poller samples one server, one poll at a time. The assembler owns all other state of the node.
type poller struct {
	address string
	config  func(address string) (*mysql.Config, error)
	demand  *atomic.Uint32
	// wake holds at most one request; a node that is slow to answer skips ticks
	// rather than queueing them.
	wake    chan request
	results chan<- result
	// lead makes retries ever less frequent, as the node may be gone for good; retryNow cuts such a wait short.
	lead  atomic.Bool
	hurry chan struct{}
}

func (p *poller) follow(lead bool) {
	if was := p.lead.Swap(lead); was && !lead {
		select {
		case p.hurry <- struct{}{}:
		default:
		}
	}
}

// request asks for a sample with a limited number of process list rows, plus the pinned threads.
type request struct {
	rows  int
	first []uint64
}

// result is the outcome of one poll.
type result struct {
	poller  *poller
	sample  *model.Sample
	failure *model.Failure
}

// run polls whenever it is woken, until the context ends.
func (p *poller) run(ctx context.Context) {
	var (
		s     *ask.Session
		wait  backoff
		retry time.Time
		want  request
		spare ask.Port
	)
	defer func() { s.Close() }()
	for {
		select {
		case <-ctx.Done():
			return
		case want = <-p.wake:
		}
		if time.Now().Before(retry) && !p.sleep(ctx, time.Until(retry)) {
			return
		}
		sample, err := p.poll(ctx, &s, &spare, wait.patience(), want)
		if ctx.Err() != nil {
			return
		}
		r := result{poller: p, sample: sample}
		if err == nil {
			wait.reset()
		} else {
			s.Close()
			s = nil
			r.failure = ask.Failure(p.address, err, time.Now())
			spare.Use = r.failure.Kind == model.FailFull && !spare.Use
			pause := wait.next(r.failure.Kind)
			if p.lead.Load() {
				pause = wait.stretch(pause)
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
	case <-p.hurry:
		return true
	case <-ctx.Done():
		return false
	}
}

// poll takes one sample, connecting first if need be.
func (p *poller) poll(ctx context.Context, s **ask.Session, spare *ask.Port, patience time.Duration, want request) (*model.Sample, error) {
	if *s == nil {
		connected, err := p.connect(ctx, spare, patience)
		if err != nil {
			return nil, err
		}
		*s = connected
	}
	ctx, cancel := context.WithTimeout(ctx, pollLimit)
	defer cancel()
	sample := &model.Sample{Server: (*s).Server}
	begin := time.Now()
	if err := (*s).Ask(ctx, ask.Status, sample, 0); err != nil {
		return nil, err
	}
	sample.At = time.Now()
	ask.Settle(sample)
	(*s).Server = sample.Server
	list, bound := p.list(sample, want)
	if err := (*s).Ask(ctx, list, sample, bound, want.first...); err != nil {
		if ask.Broken(err) {
			return nil, err
		}
		sample.Processes.Error = model.Printable(err.Error(), 300)
	}
	sample.Processes.Arrange((*s).Thread)
	sample.Processes.Own = ask.Own.List(sample.Server.UUID)
	sample.Processes.Count(bound, want.first, &sample.Status)
	sample.Took = time.Since(begin).Round(100 * time.Microsecond)
	return sample, nil
}

// processList returns the cheapest adequate process list statement and its row limit.
func (p *poller) list(s *model.Sample, want request) (*ask.Statement, int) {
	_, can := ask.Glance.Form(&s.Server)
	connected := s.Status.ThreadsConnected
	if can && connected.Known && connected.V <= int64(ask.GlanceLimit(want.rows)) &&
		model.Subject(p.demand.Load())&model.SubjectProcesses == 0 {
		return ask.Glance, max(want.rows, ask.GlanceRows) + len(want.first)
	}
	return ask.Processes, want.rows + len(want.first)
}

func (p *poller) connect(ctx context.Context, spare *ask.Port, patience time.Duration) (*ask.Session, error) {
	cfg, err := p.config(spare.Of(p.address))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	s, err := ask.Open(ctx, cfg)
	if err != nil {
		return nil, err
	}
	spare.Number = s.Server.SparePort.Or(0)
	return s, nil
}
