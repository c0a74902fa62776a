package resources

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sockets"
)

// searchDelays pass before a process that was not found is looked for again.
var searchDelays = backoff.Range{First: 2 * time.Second, Last: 10 * time.Minute}

const (
	// limitRounds is how many rounds pass between two looks at the limits.
	limitRounds = 6
	// df runs every spaceInterval. One that has not answered may hang for good, so the next one waits for spaceRetry.
	spaceInterval, spaceRetry = 30 * time.Second, 10 * time.Minute
)

// ErrNoProc means that a host answers, but not with what Linux has in /proc.
var ErrNoProc = errors.New("the host has no readable /proc, or no grep")

// shell is the part of a host.Session that a Reader needs.
type shell interface {
	Grep(ctx context.Context, search transport.Search) (string, error)
	Link(ctx context.Context, name string) (string, error)
	Sockets(ctx context.Context, filter []string) (string, error)
	Script(ctx context.Context, script string, args ...string) (string, error)
	AskSpace(ctx context.Context, dir string) error
	Space() []string
	Close()
}

// Reader reads the resources of one server through one login. It is not safe for concurrent use, and of no use after an error.
type Reader struct {
	transport transport.Transport
	name      string
	session   shell
	err       error // the first; nothing is asked after it
	refused   bool  // to tell a working directory

	layout
	server   Server // at the last survey
	cgroups  []mount
	gap      Gap // why there is no process
	searched time.Time
	searches int // since the process was last lost
	rounds   int // since the process was looked for
	last     files
	strained bool               // at the last round
	sleepers map[string]sleeper // by thread
	packets  sockets.History

	space             space
	spaceAt, spaceDue time.Time
}

// Open returns a Reader for a host. Close it when done.
func Open(ctx context.Context, w transport.Transport, name string) (*Reader, error) {
	session, err := w.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	return &Reader{transport: w, name: name, session: session}, nil
}

// Close ends the login.
func (r *Reader) Close() { r.session.Close() }

// Read returns the figures of now, with the rates since the last call. It takes host.DefaultTimeout at most.
func (r *Reader) Read(ctx context.Context, server Server) (*model.HostUsage, error) {
	ctx, cancel := context.WithTimeout(ctx, transport.DefaultTimeout)
	defer cancel()
	began := time.Now()
	if r.mustSurvey(server, began) {
		r.survey(ctx, server)
	}
	if r.rounds%limitRounds == 0 {
		r.refreshLimits(ctx)
	}
	r.rounds++
	now, device := r.search(ctx, r.round()), r.volume.device
	r.refreshSpace(ctx)
	if r.volume.device != device { // its rates then come a round sooner
		now = r.search(ctx, r.round())
	}
	if r.err == nil && !uptime(now).Known {
		r.err = ErrNoProc
	}
	if r.err != nil {
		return nil, r.err
	}
	if r.process.pid != "" && numberAt(r.process.stat(now), statStarted) != r.process.started {
		delete(now, r.process.file("stat")) // they may be another process's
		delete(now, r.process.file("status"))
		r.process, r.gap, r.searches = process{}, NoProcess, 0
	}
	u := r.usage(r.last, now)
	wasStrained := r.strained // one odd reading would otherwise cost two
	r.strained = strained(u)
	if server.byThread || r.strained || wasStrained {
		r.readThreads(ctx, now)
		u.Threads = r.busiestThreads(interval{r.last, now, u.Span.Seconds()})
	}
	r.last = now
	if server.StandsStill && r.process.pid != "" {
		if waits := r.findWaits(ctx, uptime(now).V); len(waits) > 0 {
			u.Waits = &waits
		}
	}
	u.Sockets = r.readSockets(ctx, server)
	u.At, u.Took = time.Now(), time.Since(began).Round(time.Millisecond)
	if u.At.Sub(r.spaceAt) < 3*spaceInterval {
		u.DiskSize, u.DiskFree = r.space.size, r.space.free
	}
	return u, nil
}

// Find looks for the server's process, unless that is known, and reports whether it has been found.
func (r *Reader) Find(ctx context.Context, server Server) bool {
	if r.mustSurvey(server, time.Now()) {
		r.survey(ctx, server)
	}
	return r.process.pid != ""
}

// Err returns the error that has ended the login, if any.
func (r *Reader) Err() error { return r.err }

// Gaps returns why figures were missing at the last Read.
func (r *Reader) Gaps() (gaps []Gap) {
	if r.gap != 0 {
		gaps = append(gaps, r.gap)
	}
	if !r.space.size.Known {
		gaps = append(gaps, NoSpace)
	}
	if r.diskStats(r.last) == nil {
		gaps = append(gaps, NoDevice)
	}
	if r.last[r.pressureFile("io")] == nil {
		gaps = append(gaps, NoPressure)
	}
	return gaps
}

func (r *Reader) mustSurvey(server Server, now time.Time) bool {
	due := r.searches == 0 || now.Sub(r.searched) >= searchDelays.Delay(r.searches-1)
	lost := r.process.pid == "" && due
	changed := !server.Connected.Equal(r.server.Connected) || server.DataDir != r.server.DataDir
	return r.searched.IsZero() || (server.Running && (lost || changed))
}

// survey finds what stays the same while a server runs.
func (r *Reader) survey(ctx context.Context, server Server) {
	before, same := r.process, !r.searched.IsZero() && server.DataDir == r.server.DataDir
	r.server, r.gap = server, NoProcess
	if server.Running {
		r.process, r.gap = r.findProcess(ctx, server)
	}
	r.searched = time.Now()
	r.searches++
	if same && r.process == before {
		return
	}
	r.cgroups = parseMounts(r.search(ctx,
		transport.Search{Pattern: " - cgroup2? ", Files: []string{mountsFile}, Most: 64}))
	r.volume = r.findVolume(ctx, server.DataDir)
	r.rounds, r.last, r.space, r.spaceDue = 0, nil, space{}, time.Time{}
}

func (r *Reader) refreshLimits(ctx context.Context) {
	before := r.pinned
	r.limits = r.findLimits(ctx)
	if !slices.Equal(before, r.pinned) {
		delete(r.last, statFile) // those are the counters of other cores
	}
}

// refreshSpace takes what df has answered since the last round, and starts the next one when it is due.
func (r *Reader) refreshSpace(ctx context.Context) {
	now := time.Now()
	if r.err == nil && r.volume.dir != "" && !now.Before(r.spaceDue) {
		r.spaceDue, r.err = now.Add(spaceRetry), r.session.AskSpace(ctx, r.volume.dir)
	}
	told := parseSpace(r.session.Space())
	if !told.size.Known {
		return
	}
	r.space, r.spaceAt, r.spaceDue = told, now, now.Add(spaceInterval)
	if r.volume.device == (device{}) {
		r.placeVolume(ctx, told.point)
	}
}

func (r *Reader) grep(ctx context.Context, pattern string, names ...string) files {
	return r.search(ctx, transport.Search{Pattern: pattern, Files: names})
}

func (r *Reader) search(ctx context.Context, search transport.Search) files {
	if r.err != nil || (len(search.Files) == 0 && search.Glob == "") {
		return nil
	}
	var text string
	text, r.err = r.session.Grep(ctx, search)
	return parseFiles(text, search.Files)
}
