package collector

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

const (
	// listWait is how long a status waits for its process list. After that, the sample has the previous list.
	listWait    = 700 * time.Millisecond
	listTimeout = time.Minute
	// The full process list can wait for a busy disk. The cheap one then stands in for a while.
	slowListTime, slowListPause = time.Second, time.Minute
	// pileUpRows is the row limit in a pile-up. Then every waiter counts, and any idle client may be the cause.
	pileUpRows = 20_000
)

// lister reads a server's process lists, one at a time, so that a slow one never holds up the status.
type lister struct {
	open     func(context.Context) (*db.Session, error)
	failures *readFailures

	pending chan listing // nil unless a list is being read
	cancel  context.CancelFunc
	asked   time.Time // since when a list is outstanding
	last    listing
	late    bool // the last list took longer than its status waits

	// While a list is pending, these belong to its goroutine.
	session  *db.Session
	slowList time.Time // when the full list last took longer than slowListTime
}

// listing is a process list, with the status that was read just before it.
type listing struct {
	sample *model.Sample
	took   time.Duration
	broken error
}

// fill gives a sample the newest process list.
func (l *lister) fill(ctx context.Context, s *model.Sample, want request) {
	wait := max(listWait, 3*s.Took)
	if len(l.pending) > 0 {
		l.take(<-l.pending, wait)
	}
	if l.pending == nil {
		l.start(ctx, *s, want)
		if !l.late {
			l.await(wait)
		}
	}
	switch last := l.last.sample; {
	case last == nil || model.Restarted(last, s) || last.Server.UUID != s.Server.UUID:
		l.last.sample = nil
		s.Processes = model.Processes{Error: "its process list has not arrived", Age: time.Since(l.asked) + wait}
	default:
		s.Processes = last.Processes
		s.Processes.Age = s.At.Sub(last.At).Round(time.Millisecond)
	}
	if s.Processes.Age == 0 {
		s.Took += l.last.took
	}
}

func (l *lister) await(wait time.Duration) {
	select {
	case got := <-l.pending:
		l.take(got, wait)
	case <-time.After(wait):
	}
}

func (l *lister) take(got listing, wait time.Duration) {
	l.cancel()
	l.pending, l.late = nil, got.took > wait
	if got.broken == nil {
		l.last, l.asked = got, time.Time{}
		return
	}
	l.close()
}

func (l *lister) start(ctx context.Context, s model.Sample, want request) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	done := make(chan listing, 1)
	l.pending, l.cancel, l.asked = done, cancel, cmp.Or(l.asked, s.At)
	if last := l.last.sample; last != nil {
		s.Processes.Rows = slices.Grow(s.Processes.Rows, len(last.Processes.Rows))
	}
	safe.Go(func() {
		var err error
		bug := l.failures.try("the process list", func() { err = l.read(ctx, &s, want) })
		done <- listing{sample: &s, took: time.Since(s.At), broken: cmp.Or(bug, err)}
	})
}

func (l *lister) read(ctx context.Context, s *model.Sample, want request) (err error) {
	if l.session == nil {
		if l.session, err = l.open(ctx); err != nil {
			return err
		}
	}
	if l.session.Server.UUID != s.Server.UUID {
		return errOtherServer
	}
	l.session.Server = s.Server
	list, bound := l.statement(s, want)
	allTexts := want.onScreen&(model.SubjectProcesses|model.SubjectProfile) != 0
	err = l.session.AskThreads(ctx, list, s, bound, want.pinned, allTexts)
	if list == db.Processes && time.Since(s.At) > slowListTime {
		l.slowList = time.Now()
	}
	if db.Broken(err) || (err != nil && db.KindOf(err) == model.FailTimeout) {
		return err
	}
	if err != nil {
		s.Processes.Error = model.Printable(err.Error(), 300)
	}
	s.Processes.Own = db.Own.List(s.Server.UUID)
	s.Processes.Count(bound, want.pinned, &s.Status)
	return nil
}

// statement returns the cheapest adequate process list statement and its row limit.
func (l *lister) statement(s *model.Sample, want request) (*db.Statement, int) {
	// The limit is for idle clients, and must not cut those that run.
	rows := max(want.rows, int(s.Status.ThreadsRunning.V)+want.rows/2)
	connected := s.Status.ThreadsConnected
	inFull := (want.onScreen|want.wanted)&model.SubjectProcesses != 0
	brief := !inFull && connected.Known && connected.V <= int64(db.ShowLimit(want.rows))
	if cost.LoadOf(&s.Status, s.At).PiledUp() {
		rows, brief = pileUpRows, true
	}
	if _, can := db.ShowProcesses.Form(&s.Server); can && (brief || time.Since(l.slowList) <= slowListPause) {
		return db.ShowProcesses, max(rows, db.ShowRows) + len(want.pinned)
	}
	return db.Processes, rows + len(want.pinned)
}

// close gives up a pending list and the connection. The last list stays.
func (l *lister) close() {
	if l.pending != nil {
		l.cancel()
		<-l.pending
	}
	l.session.Close()
	l.pending, l.session = nil, nil
}
