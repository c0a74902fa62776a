package verify

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/model"
)

// Options configure a comparison.
type Options struct {
	// Driver returns the connection settings. Only servers that the snapshot shows as up are contacted.
	Driver func(address string) (*mysql.Config, error)
	// Latest returns the newest snapshot, never nil. It provides the servers and their load.
	Latest   func() *model.Snapshot
	Tables   []string // patterns, see Wanted; none: all
	Fast     bool     // no pauses unless the servers show strain; still one connection per server
	Private  bool     // omit row values and keys
	Progress func(Progress)
	// From is the checkpoint to resume from, or nil. Save, if set, receives a checkpoint every few seconds and on
	// interruption, and nil on completion.
	From *Checkpoint
	Save func(*Checkpoint)
}

// run is one comparison.
type run struct {
	Options
	first    *model.Snapshot
	servers  []*server
	throttle *throttle
	result   *Result
	progress Progress
	began    time.Time
	reading  time.Time     // when the first table began
	watched  time.Duration // spent rechecking suspects; excluded from the rate
	mark     *Checkpoint   // nil until the servers are known
	earlier  Resumed       // what was resumed
	savedAt  time.Time
	doubtful []*tableRun // read to their end, with suspects left
}

// ErrNoTables is returned when there is nothing to compare.
var ErrNoTables = errors.New("no table matches, or the account may read none")

// Run compares all servers in the latest snapshot. The result is never nil, even if ctx ends or fewer than two servers
// remain.
//
// Each key range is hashed on all servers at about the same time. A mismatch may be a write in flight, so the range is
// reread in buckets, and those that still differ are listed row by row. A row only counts as different if it stays
// unchanged while every server catches up with the others (watch.go). Whatever could not be compared is listed with the
// reason and never counts as equal.
func Run(ctx context.Context, o Options) (*Result, error) {
	r := &run{Options: o, first: o.Latest(), began: time.Now()}
	r.result = &Result{Version: Version, Began: r.began, Filtered: len(o.Tables) > 0, Schema: []Difference{}, Tables: []Table{}}
	r.throttle = newThrottle(r)
	defer r.close()
	r.selectServers()
	err := r.compareAll(ctx)
	if err == nil && r.Save != nil {
		r.Save(nil)
	} else {
		r.saveCheckpoint(true)
	}
	if ctx.Err() != nil {
		r.result.Interrupted, err = true, nil
	}
	for _, s := range r.servers {
		r.result.Servers = append(r.result.Servers, Server{ID: s.node.ID, Name: s.node.Name, Version: version(s.node), Excluded: s.excluded})
	}
	r.result.Outliers, r.result.UnlikeSource = r.outliers()
	r.result.Split = r.undecided()
	r.result.Ended = time.Now()
	return r.result, err
}

func version(n *model.Node) string {
	if n.Sample == nil {
		return ""
	}
	return n.Sample.Server.Version
}

// selectServers lists all servers and excludes the unreachable ones.
func (r *run) selectServers() {
	for _, n := range r.first.Nodes {
		s := &server{node: n}
		if !n.Up() {
			s.excluded = failure(n.Failure)
		}
		r.servers = append(r.servers, s)
	}
}

func (r *run) close() {
	for _, s := range r.servers {
		s.session.Close()
	}
}

func (r *run) compareAll(ctx context.Context) error {
	if err := r.throttle.wait(ctx); err != nil {
		return err
	}
	// The replication topology is known by now.
	r.first = r.Latest()
	for _, s := range r.servers {
		if n := r.first.Node(s.node.ID); n != nil && n.Up() {
			s.node = n
			s.filters = slices.ContainsFunc(n.Links(), func(l model.Source) bool { return l.Filtered })
		}
	}
	r.resume()
	var err error
	if r.result.Hidden, err = r.hidden(ctx); err != nil {
		return err
	}
	tables, err := r.plan(ctx)
	switch {
	case err != nil:
		return err
	case r.progress.Of == 0:
		return ErrNoTables
	}
	r.progress.Of, r.reading = len(tables), time.Now()
	for _, t := range tables {
		r.progress.OfRows += t.rows
	}
	for i, t := range tables {
		if err == nil && r.confirmsBefore(t) {
			err = r.confirm(ctx)
		}
		if err != nil {
			r.skipTable(t.name, "not reached")
			continue
		}
		r.report("", t.name.String(), i)
		err = r.table(ctx, t, 1)
	}
	err = cmp.Or(err, r.confirm(ctx))
	r.report("", "", len(tables))
	return err
}

func (r *run) skipTable(n name, why string) {
	r.result.Tables = append(r.result.Tables, Table{Name: n.String(), Verdict: NotCompared, Missing: []string{why}})
}

// table reads one table, and concludes it unless suspects are left. An error means that no other can be compared either.
func (r *run) table(ctx context.Context, t *table, attempt int) error {
	w := &tableRun{
		run: r, t: t, attempt: attempt, tableHash: t.fingerprint(), named: map[string]bool{},
		result: &Table{Name: t.name.String(), Missing: t.missing},
	}
	w.from = w.resumePoint()
	w.count(w.from.Rows)
	r.progress.Resumed += w.from.Rows
	if len(t.servers) > 1 && len(t.columns) > 0 && !w.from.Whole {
		w.err = w.compare(ctx, w.from.After)
		w.read = time.Now()
	}
	if w.err == nil && len(w.suspects) > 0 {
		r.doubtful = append(r.doubtful, w)
		return nil
	}
	return r.conclude(ctx, w)
}

// report updates and publishes the progress.
func (r *run) report(step, table string, tables int) {
	p := &r.progress
	p.Step, p.Table, p.Tables = step, table, tables
	if !r.reading.IsZero() {
		p.Rate = float64(p.Rows-p.Resumed) / max((time.Since(r.reading)-r.watched).Seconds(), 0.001)
	}
	if r.Progress != nil {
		r.Progress(*p)
	}
}
