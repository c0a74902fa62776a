package collector

import (
	"cmp"
	"context"
	"crypto/x509"
	"slices"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/server/cost"
	"github.com/galeratop/galeratop/model"
	"github.com/go-sql-driver/mysql"
)

// pollTimeout bounds one poll of a connected server, both round trips together.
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
	// lastRows is the length of the previous process list, to allocate the next one at once.
	lastRows int
	// slowList is when the full process list last took longer than slowListTime.
	slowList time.Time
}

// The full process list can wait for a busy disk, and the node would then seem to hang. The cheap one
// stands in for a while.
const slowListTime, slowListPause = time.Second, time.Minute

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
		s     *ask.Session
		wait  retries
		retry time.Time
		want  request
		spare ask.SparePort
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
			s.Close()
			s = nil
			r.failure = ask.Failure(p.address, err, time.Now())
			r.misnamed = ask.Misnamed(err)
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
func (p *poller) poll(ctx context.Context, s **ask.Session, spare *ask.SparePort, patience time.Duration, want request) (*model.Sample, error) {
	if *s == nil {
		connected, err := p.connect(ctx, spare, patience)
		if err != nil {
			return nil, err
		}
		*s = connected
	}
	ctx, done := p.withPatience(ctx, (*s).Server.UUID)
	defer done()
	sample := &model.Sample{Server: (*s).Server}
	begin := time.Now()
	needed := model.Subject(p.demand.Load()) | want.wanted
	if err := (*s).AskStatusWith(ctx, sample, needed); err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	sample.At, sample.OwnQuestions = time.Now(), (*s).Sent()
	p.answered.Store(new(sample.At))
	ask.CompleteIdentity(sample)
	(*s).Server = sample.Server
	list, bound := p.processList(sample, want)
	sample.Processes.Rows = slices.Grow(sample.Processes.Rows, p.lastRows)
	onScreen := model.Subject(p.demand.Load())&(model.SubjectProcesses|model.SubjectProfile) != 0
	err := (*s).AskThreads(ctx, list, sample, bound, want.pinned, onScreen)
	if list == ask.Processes && time.Since(sample.At) > slowListTime {
		p.slowList = time.Now()
	}
	if err != nil {
		if ask.Broken(err) {
			return nil, cmp.Or(context.Cause(ctx), err)
		}
		sample.Processes.Error = model.Printable(err.Error(), 300)
	}
	p.lastRows = len(sample.Processes.Rows)
	sample.Processes.Own = ask.Own.List(sample.Server.UUID)
	sample.Processes.Count(bound, want.pinned, &sample.Status)
	sample.Took = time.Since(begin).Round(100 * time.Microsecond)
	return sample, nil
}

// pileUpRows is the row limit in a pile-up. Then every waiter counts, and any idle client may be the cause.
const pileUpRows = 20_000

// processList returns the cheapest adequate process list statement and its row limit.
func (p *poller) processList(s *model.Sample, want request) (*ask.Statement, int) {
	// The limit is for idle clients, and must not cut those that run.
	rows := max(want.rows, int(s.Status.ThreadsRunning.V)+want.rows/2)
	connected := s.Status.ThreadsConnected
	inFull := (model.Subject(p.demand.Load())|want.wanted)&model.SubjectProcesses != 0
	brief := !inFull && connected.Known && connected.V <= int64(ask.ShowLimit(want.rows))
	if cost.LoadOf(&s.Status, s.At).PiledUp() {
		rows, brief = pileUpRows, true
	}
	if _, can := ask.ShowProcesses.Form(&s.Server); can && (brief || time.Since(p.slowList) <= slowListPause) {
		return ask.ShowProcesses, max(rows, ask.ShowRows) + len(want.pinned)
	}
	return ask.Processes, rows + len(want.pinned)
}

func (p *poller) connect(ctx context.Context, spare *ask.SparePort, patience time.Duration) (*ask.Session, error) {
	cfg, err := p.config(spare.Address(p.address))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	s, err := ask.Open(ctx, cfg)
	if err != nil {
		return nil, spare.Explain(p.address, err)
	}
	spare.Number = s.Server.SparePort.Or(0)
	return s, nil
}
