package collector

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/diagnosis/load"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
	"github.com/go-sql-driver/mysql"
)

// slowTimeout bounds one slow statement; the connection is closed after idleTimeout without use.
const (
	slowTimeout = 10 * time.Second
	idleTimeout = 20 * time.Second
)

// cadence is how often a slow subject is read while hidden and while a pane shows it; 0 means never.
type cadence struct {
	statement       *ask.Statement
	hidden, visible time.Duration
	rows            int
	// when, if set, must hold for the subject to be read while hidden.
	when func(*model.Sample) bool
	// unless, if set, skips the read when it would block on a stalled server and delay the other subjects.
	unless func(*model.Sample) bool
	// urgent, if set, selects the visible interval when the diagnosis depends on the reading.
	urgent func(*model.Sample) bool
	// volatile reports whether a reading shows something that can break at any moment, and so is repeated every second.
	volatile func(*model.Slow) bool
	// expensive marks statements that scan lock queues: the longer they take, the less often they run.
	expensive bool
}

var cadences = []cadence{
	{statement: ask.Replication, hidden: 10 * time.Second, visible: 10 * time.Second, volatile: isReplica},
	{statement: ask.Variables, hidden: 15 * time.Second, visible: 5 * time.Second},
	{statement: ask.Registry, hidden: 10 * time.Second, visible: 10 * time.Second, when: hasReplicas},
	{statement: ask.Settings, visible: 10 * time.Second},
	{statement: ask.Members, hidden: time.Minute, visible: time.Minute},
	{statement: ask.View, hidden: time.Minute, visible: time.Minute},
	{statement: ask.Transactions, hidden: 5 * time.Second, visible: 2 * time.Second, rows: 200, urgent: load.ShowsStall, expensive: true},
	{statement: ask.Digests, visible: 5 * time.Second, rows: 200},
	{statement: ask.Files, hidden: 10 * time.Minute, visible: 10 * time.Minute},
	{statement: ask.Clock, hidden: 30 * time.Second, visible: 30 * time.Second},
	{statement: ask.Locks, hidden: 5 * time.Second, visible: 2 * time.Second, rows: ask.LockRows, when: threads.ShowsWaits, urgent: load.ShowsStall, expensive: true},
	{statement: ask.Disks, hidden: 5 * time.Second, visible: 5 * time.Second, when: load.ShowsFullDisk},
	{statement: ask.BinaryLogs, hidden: time.Minute, visible: time.Minute, unless: load.ShowsStall},
}

// isReplica reports whether a server has a replication source or is in MySQL Group Replication.
func isReplica(s *model.Slow) bool {
	return s.Replication != nil && (len(s.Replication.Sources) > 0 || len(s.Replication.Group) > 0)
}

func hasReplicas(s *model.Sample) bool { return s.Dumps() > 0 }

// An expensive reading waits expensiveFactor times its last duration: listing the waits for one row takes InnoDB
// quadratic time.
const (
	expensiveFactor      = 20
	maxExpensiveInterval = time.Minute
)

// volatileInterval is a little less than a second, so that no tick is missed.
const volatileInterval = 800 * time.Millisecond

type lastRead struct {
	at       time.Time
	took     time.Duration
	volatile bool
}

func (c *cadence) due(demand model.Subject, sample *model.Sample, before lastRead, now time.Time) bool {
	if c.unless != nil && (sample == nil || c.unless(sample)) {
		return false
	}
	every := c.visible
	if demand&c.statement.Subject == 0 && (c.urgent == nil || sample == nil || !c.urgent(sample)) {
		every = c.hidden
		if c.when != nil && (sample == nil || !c.when(sample)) {
			return false
		}
	}
	if before.volatile {
		every = min(every, volatileInterval)
	}
	if c.expensive {
		every = max(every, min(expensiveFactor*before.took, maxExpensiveInterval))
	}
	return every > 0 && now.Sub(before.at) >= every
}

// slowPoller reads one server's slow subjects on a separate connection, so that they never delay a tick.
type slowPoller struct {
	id      string
	address string
	config  func(address string) (*mysql.Config, error)
	demand  *atomic.Uint32
	// wake receives every sample, so an unreachable server is left alone; refresh forces subjects to be reread.
	wake    chan *model.Sample
	refresh chan model.Subject
	results chan<- slowResult
	failed  map[string]failedTransaction // by link, position and error
}

// slowResult is the outcome of reading one subject.
type slowResult struct {
	id      string
	subject model.Subject
	sample  model.Sample // only Slow is used
	// elsewhere is set if a server other than the sampled one answered; nothing was read.
	elsewhere bool
}

// run reads what is due whenever it is woken, until the context ends.
func (p *slowPoller) run(ctx context.Context) {
	var (
		s    *ask.Session
		wait backoff
		read = make(map[model.Subject]lastRead, len(cadences))
		used = time.Now()
	)
	defer func() { s.Close() }()
	for {
		var sample *model.Sample
		select {
		case <-ctx.Done():
			return
		case sample = <-p.wake:
		}
		select { // a refresh is sent before the sample that caused it
		case subjects := <-p.refresh:
			for _, c := range cadences {
				if subjects&c.statement.Subject != 0 {
					delete(read, c.statement.Subject)
				}
			}
		default:
		}
		if s != nil && time.Since(used) > idleTimeout {
			s.Close()
			s = nil
		}
		for i := range cadences {
			c := &cadences[i]
			now := time.Now()
			if !c.due(model.Subject(p.demand.Load()), sample, read[c.statement.Subject], now) {
				continue
			}
			used = now
			slow, ok := p.read(ctx, &s, c, &wait, sample)
			if !ok {
				break
			}
			read[c.statement.Subject] = lastRead{now, time.Since(now), c.volatile != nil && c.volatile(slow)}
		}
	}
}

// read reads one subject and sends the result. If ok is false, the connection was lost or reached another server, and
// the remaining subjects wait for the next sample.
func (p *slowPoller) read(ctx context.Context, s **ask.Session, c *cadence, wait *backoff, of *model.Sample) (slow *model.Slow, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, slowTimeout)
	defer cancel()
	r := slowResult{id: p.id, subject: c.statement.Subject}
	begin := time.Now()
	err := p.query(ctx, s, c, &r.sample, of)
	if errors.Is(err, errOtherServer) {
		r.elsewhere = true
		select {
		case p.results <- r:
		case <-ctx.Done():
		}
	}
	if ask.Broken(err) {
		(*s).Close()
		*s = nil
		select {
		case <-time.After(wait.next(ask.KindOf(err))):
		case <-ctx.Done():
		}
		return nil, false
	}
	wait.reset()
	ask.FinishReading(&r.sample, c.statement, begin, err)
	if links := r.sample.Slow.Replication; links != nil {
		p.readFailed(ctx, s, links.Sources)
	}
	select {
	case p.results <- r:
	case <-ctx.Done():
	}
	return &r.sample.Slow, true
}

// readFailed adds the failed statements to broken links. It gives up after a few attempts: a relay log event may be too
// large for the connection, and that must not block the reading.
func (p *slowPoller) readFailed(ctx context.Context, s **ask.Session, links []model.Source) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	before := p.failed
	p.failed = map[string]failedTransaction{}
	for i := range links {
		l := &links[i]
		if l.SQLError.Code == 0 || l.Applies != model.Off {
			continue
		}
		stop := l.Connection + l.Executed.String() + l.SQLError.Text
		f := before[stop]
		if f.statements == nil && f.attempts < maxRelayLogAttempts && *s != nil {
			var err error
			f.attempts++
			if f.statements, err = (*s).FailedStatements(ctx, l); ask.Broken(err) {
				(*s).Close()
				*s = nil
			}
		}
		l.Failed, p.failed[stop] = f.statements, f
	}
}

// failedTransaction caches what a link stopped at.
type failedTransaction struct {
	statements []string
	attempts   int
}

const maxRelayLogAttempts = 3

// errOtherServer indicates an address that alternates between servers.
var errOtherServer = errors.New("a different server answers at this address")

func (p *slowPoller) query(ctx context.Context, s **ask.Session, c *cadence, sample, of *model.Sample) error {
	if *s == nil {
		cfg, err := p.config(p.address)
		if err != nil {
			return err
		}
		opened, err := ask.Open(ctx, cfg)
		if err != nil {
			return err
		}
		*s = opened
	}
	if of != nil && (*s).Server.UUID != of.Server.UUID {
		return errOtherServer
	}
	sample.Server = (*s).Server
	return (*s).AskAll(ctx, c.statement, sample, c.rows)
}
