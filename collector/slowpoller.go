package collector

import (
	"context"
	"errors"
	"maps"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// slowTimeout bounds one slow statement; the connection is closed after idleTimeout without use.
const (
	slowTimeout = 10 * time.Second
	idleTimeout = 20 * time.Second
)

// causalTimeout exceeds Galera's repl.causal_read_timeout. Nothing else ends that wait on the server, so a connection that
// we gave up sooner would stay there, and look like a client that hangs.
const causalTimeout = 35 * time.Second

// causalPause follows a node's silence. For some seconds it then reports Synced even if it was evicted, and a causal
// read at that time would keep it from shutting down.
const causalPause = 30 * time.Second

// lane is the statements that share a connection.
type lane struct {
	statements []*db.Statement
	timeout    time.Duration // of one
	// refusedFor is how long a refused login stands for all subjects. A login for each would itself look like clients
	// that cannot get in.
	refusedFor time.Duration
	optional   bool // it needs a connection to itself, so it pauses on a full server
	continuous bool // one reading follows the other, without waiting for a tick
}

// A causal read hangs on a node that is paused, just when its locks must be read.
var (
	slowLane   = lane{statements: db.Slow, timeout: slowTimeout, refusedFor: 4 * time.Second}
	causalLane = lane{
		statements: []*db.Statement{db.CausalRead}, timeout: causalTimeout, refusedFor: time.Minute, optional: true,
	}
	osThreadsLane = lane{statements: []*db.Statement{db.OSThreads}, timeout: slowTimeout, refusedFor: time.Minute}
	profileLane   = lane{
		statements: []*db.Statement{db.Profile}, timeout: slowTimeout, refusedFor: time.Minute, continuous: true,
		optional: true,
	}
)

// slowPoller reads one server's slow subjects on a separate connection, so that they never delay a tick.
type slowPoller struct {
	lane
	id      string
	address string
	config  func(address string) (*mysql.Config, error)
	demand  *atomic.Uint32 // the subjects on screen
	wanted  *atomic.Uint32 // those that the rules ask for
	delay   *atomic.Int64  // see poller
	// wake receives every sample, so an unreachable server is left alone; refresh forces subjects to be reread.
	wake     chan *model.Sample
	refresh  chan model.Subject
	results  chan<- slowResult
	failures *readFailures
	failed   map[string]failedTransaction // by link, position and error
	kept     model.Slow                   // the last readings of the statements that continue them
	// refusal is why the server last refused this connection, and refused is when.
	refusal error
	refused time.Time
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
		s    *db.Session
		wait retries
		read = make(map[model.Subject]db.LastRead, len(p.statements))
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
		p.takeRefresh(read)
		paused := p.optional && p.delay.Load() > 0
		if paused || time.Since(used) > idleTimeout {
			s.Close()
			s = nil
		}
		needed := model.Subject(p.demand.Load() | p.wanted.Load())
		if needed&model.SubjectLiveVariables != 0 {
			delete(read, model.SubjectVariables)
		}
		for _, st := range p.statements {
			now := time.Now()
			due := st.Cadence.Due(needed&st.Subject != 0, sample, read[st.Subject], now) ||
				st.Cadence.DueForHistory(needed, sample, read[st.Subject], now)
			if paused || !due {
				continue
			}
			used = now
			var slow *model.Slow
			var ok bool
			if p.failures.try(st.Name, func() { slow, ok = p.read(ctx, &s, st, &wait, sample) }) != nil {
				s.Close() // it may be in the middle of an answer
				s, read[st.Subject] = nil, db.LastRead{At: now.Add(retryAfterPanic)}
			}
			if !ok {
				p.giveWay(read, st, now)
				break
			}
			read[st.Subject] = lastRead(st, slow, now, s != nil)
			p.repeat(sample, slow.Reading(st.Subject))
		}
	}
}

// lastRead describes a reading that has just ended.
func lastRead(st *db.Statement, slow *model.Slow, began time.Time, connected bool) db.LastRead {
	last := db.LastRead{At: began, Took: time.Since(began)}
	// Without a connection, it is due again as soon as there is one.
	last.Volatile = !connected || (st.Cadence.Volatile != nil && st.Cadence.Volatile(slow))
	if connected && st == db.Tallies && slow.Tallies.Span == 0 {
		last.Took = 0 // the first reading tells nothing by itself, so its cost must not put off the second
	}
	return last
}

// giveWay lets the other statements go first after one has timed out. They would otherwise never be read.
func (p *slowPoller) giveWay(read map[model.Subject]db.LastRead, st *db.Statement, began time.Time) {
	if time.Since(began) >= p.timeout && len(p.statements) > 1 {
		read[st.Subject] = db.LastRead{At: time.Now(), Volatile: true}
	}
}

// takeRefresh makes subjects due. A refresh is sent before the sample that caused it.
func (p *slowPoller) takeRefresh(read map[model.Subject]db.LastRead) {
	select {
	case subjects := <-p.refresh:
		maps.DeleteFunc(read, func(s model.Subject, _ db.LastRead) bool { return subjects&s != 0 })
	default:
	}
}

// repeat wakes a continuous lane again, unless its reading has failed.
func (p *slowPoller) repeat(sample *model.Sample, last *model.Reading) {
	if !p.continuous || last.Error != "" {
		return
	}
	select {
	case p.wake <- sample:
	default:
	}
}

// read reads one subject and sends the result. If ok is false, the connection was lost or reached another server, and
// the remaining subjects wait for the next sample.
func (p *slowPoller) read(
	ctx context.Context, s **db.Session, st *db.Statement, wait *retries, of *model.Sample,
) (slow *model.Slow, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, p.timeout+time.Duration(p.delay.Load()))
	defer cancel()
	r := slowResult{id: p.id, subject: st.Subject}
	r.sample.Slow.CopySubject(st.Subject, &p.kept)
	begin := time.Now()
	err := p.query(ctx, s, st, &r.sample, of)
	if errors.Is(err, errOtherServer) {
		r.elsewhere = true
		select {
		case p.results <- r:
		case <-ctx.Done():
		}
	}
	if db.Broken(err) {
		(*s).Close()
		*s = nil
		select {
		case <-time.After(wait.next(db.KindOf(err))):
		case <-ctx.Done():
		}
		return nil, false
	}
	wait.reset()
	db.FinishReading(&r.sample, st, begin, err)
	if st.Cadence.Continues {
		p.kept.CopySubject(st.Subject, &r.sample.Slow)
	}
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
func (p *slowPoller) readFailed(ctx context.Context, s **db.Session, links []model.Source) {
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
			if f.statements, err = (*s).FailedStatements(ctx, l); db.Broken(err) {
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

func (p *slowPoller) query(ctx context.Context, s **db.Session, st *db.Statement, sample, of *model.Sample) error {
	if *s != nil && of != nil && (*s).Server.UUID != of.Server.UUID { // it may be of a server that has been replaced
		(*s).Close()
		*s = nil
	}
	if *s == nil {
		opened, err := p.connect(ctx)
		if err != nil {
			return err
		}
		*s = opened
	}
	if of != nil && (*s).Server.UUID != of.Server.UUID {
		return errOtherServer
	}
	sample.Server = (*s).Server
	if of != nil { // they decide which details are worth reading
		sample.At, sample.Status, sample.Counts, sample.Processes = of.At, of.Status, of.Counts, of.Processes
	}
	return (*s).AskAll(ctx, st, sample, st.Cadence.Rows)
}

func (p *slowPoller) connect(ctx context.Context) (*db.Session, error) {
	if time.Since(p.refused) < p.refusedFor {
		return nil, p.refusal
	}
	cfg, err := p.config(p.address)
	if err != nil {
		return nil, err
	}
	s, err := db.Open(ctx, cfg)
	if err != nil && !db.Broken(err) {
		p.refusal, p.refused = err, time.Now()
	}
	return s, err
}
