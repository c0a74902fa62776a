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

// slowLimit bounds one slow statement, and lull is how long its connection may
// be of no use before it is given back.
const (
	slowLimit = 10 * time.Second
	lull      = 20 * time.Second
)

// cadence is how often a slow subject is read: on its own, and while a pane
// shows it. 0 means not at all.
type cadence struct {
	statement       *ask.Statement
	unseen, visible time.Duration
	rows            int
	// when narrows unseen to the time in which a sample shows that it is worth it;
	// nil: always.
	when func(*model.Sample) bool
	// unless is when a sample shows that the answer would wait for what stalls the server, and
	// keep all others waiting; nil: never.
	unless func(*model.Sample) bool
	// urgent is when a sample shows that the reading decides what is said: it is read
	// as often as if somebody looked.
	urgent func(*model.Sample) bool
	// lively reports whether a reading shows something that may break any moment: it is
	// read again a second later.
	lively func(*model.Slow) bool
	// hard says that the server searches its lock queues for the answer: what took
	// long is asked seldom.
	hard bool
}

var cadences = []cadence{
	{statement: ask.Replication, unseen: 10 * time.Second, visible: 10 * time.Second, lively: follower},
	{statement: ask.Variables, unseen: 15 * time.Second, visible: 5 * time.Second},
	{statement: ask.Registry, unseen: 10 * time.Second, visible: 10 * time.Second, when: feeds},
	{statement: ask.Settings, visible: 10 * time.Second},
	{statement: ask.Members, unseen: time.Minute, visible: time.Minute},
	{statement: ask.View, unseen: time.Minute, visible: time.Minute},
	{statement: ask.Transactions, unseen: 5 * time.Second, visible: 2 * time.Second, rows: 200, urgent: load.ShowsStall, hard: true},
	{statement: ask.Digests, visible: 5 * time.Second, rows: 200},
	{statement: ask.Files, unseen: 10 * time.Minute, visible: 10 * time.Minute},
	{statement: ask.Clock, unseen: 30 * time.Second, visible: 30 * time.Second},
	{statement: ask.Locks, unseen: 5 * time.Second, visible: 2 * time.Second, rows: ask.LockRows, when: threads.ShowsWaits, urgent: load.ShowsStall, hard: true},
	{statement: ask.Disks, unseen: 5 * time.Second, visible: 5 * time.Second, when: load.ShowsFullDisk},
	{statement: ask.BinaryLogs, unseen: time.Minute, visible: time.Minute, unless: load.ShowsStall},
}

// follower reports whether a server replicates from another, or with others in MySQL Group Replication.
func follower(s *model.Slow) bool {
	return s.Replication != nil && (len(s.Replication.Sources) > 0 || len(s.Replication.Group) > 0)
}

// feeds reports whether a server sends its binary log to replicas.
func feeds(s *model.Sample) bool { return s.Dumps() > 0 }

// costly is how many times as long as a hard reading took the next one waits:
// InnoDB lists the waits for one row in time that grows with the square of their
// number.
const (
	costly  = 20
	hardest = time.Minute
)

// livelyPause is a little less than a second, so that no tick is missed.
const livelyPause = 800 * time.Millisecond

// last is when a subject was read, and how long that took.
type last struct {
	at     time.Time
	took   time.Duration
	lively bool
}

// due reports whether it is time for the next reading, under a demand and with
// the newest sample.
func (c *cadence) due(demand model.Subject, sample *model.Sample, before last, now time.Time) bool {
	if c.unless != nil && (sample == nil || c.unless(sample)) {
		return false
	}
	every := c.visible
	if demand&c.statement.Subject == 0 && (c.urgent == nil || sample == nil || !c.urgent(sample)) {
		every = c.unseen
		if c.when != nil && (sample == nil || !c.when(sample)) {
			return false
		}
	}
	if before.lively {
		every = min(every, livelyPause)
	}
	if c.hard {
		every = max(every, min(costly*before.took, hardest))
	}
	return every > 0 && now.Sub(before.at) >= every
}

// slowPoller reads the slow subjects of one server over a connection of its own,
// so that a slow answer delays no tick.
type slowPoller struct {
	id      string
	address string
	config  func(address string) (*mysql.Config, error)
	demand  *atomic.Uint32
	// wake comes with each sample of the server, so that one which does not
	// answer is left alone; again names subjects to read regardless of their age.
	wake    chan *model.Sample
	again   chan model.Subject
	results chan<- slowResult
	failed  map[string]failure // what links have stopped at, by their place and error
}

// slowResult is one subject, read or failed to be read.
type slowResult struct {
	id      string
	subject model.Subject
	sample  model.Sample // only its Slow part counts
	// elsewhere says that another server than the sampled one answered at the address;
	// nothing was read from it.
	elsewhere bool
}

// run reads what is due whenever it is woken, until the context ends.
func (p *slowPoller) run(ctx context.Context) {
	var (
		s    *ask.Session
		wait backoff
		read = make(map[model.Subject]last, len(cadences))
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
		select { // it comes before the sample that it was asked for with
		case subjects := <-p.again:
			for _, c := range cadences {
				if subjects&c.statement.Subject != 0 {
					delete(read, c.statement.Subject)
				}
			}
		default:
		}
		if s != nil && time.Since(used) > lull {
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
			read[c.statement.Subject] = last{now, time.Since(now), c.lively != nil && c.lively(slow)}
		}
	}
}

// read reads one subject of the server and reports it; ok false means that the connection
// is lost, or led to another server, and that the other subjects have to wait for the
// next look.
func (p *slowPoller) read(ctx context.Context, s **ask.Session, c *cadence, wait *backoff, of *model.Sample) (slow *model.Slow, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, slowLimit)
	defer cancel()
	r := slowResult{id: p.id, subject: c.statement.Subject}
	begin := time.Now()
	err := p.ask(ctx, s, c, &r.sample, of)
	if errors.Is(err, errElsewhere) {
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
	ask.Describe(&r.sample, c.statement, begin, err)
	if links := r.sample.Slow.Replication; links != nil {
		p.readFailed(ctx, s, links.Sources)
	}
	select {
	case p.results <- r:
	case <-ctx.Done():
	}
	return &r.sample.Slow, true
}

// readFailed adds to broken links what they have stopped at. It gives up after a few attempts: a statement in a relay log may
// be too large for the connection, and that must not cost the reading.
func (p *slowPoller) readFailed(ctx context.Context, s **ask.Session, links []model.Source) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	before := p.failed
	p.failed = map[string]failure{}
	for i := range links {
		l := &links[i]
		if l.SQLError.Code == 0 || l.Applies != model.Off {
			continue
		}
		stop := l.Connection + l.Executed.String() + l.SQLError.Text
		f := before[stop]
		if f.does == nil && f.attempts < mostAttempts && *s != nil {
			var err error
			f.attempts++
			if f.does, err = (*s).Failed(ctx, l); ask.Broken(err) {
				(*s).Close()
				*s = nil
			}
		}
		l.Failed, p.failed[stop] = f.does, f
	}
}

// failure is what a link has stopped at, and how often that was asked.
type failure struct {
	does     []string
	attempts int
}

const mostAttempts = 3

// errElsewhere is for an address that leads now to one server and now to another.
var errElsewhere = errors.New("a different server answers at this address")

func (p *slowPoller) ask(ctx context.Context, s **ask.Session, c *cadence, sample, of *model.Sample) error {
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
		return errElsewhere
	}
	sample.Server = (*s).Server
	return (*s).AskAll(ctx, c.statement, sample, c.rows)
}
