package verify

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/model"
)

// Options say what is compared, and how.
type Options struct {
	// Driver gives the settings of a connection. Only servers that a snapshot shows as connected are asked.
	Driver func(address string) (*mysql.Config, error)
	// Latest is the newest snapshot; never nil. It says who takes part, and how busy the servers are.
	Latest   func() *model.Snapshot
	Tables   []string // patterns, see Wanted; none: all
	Fast     bool     // as fast as one connection to each server can, for hours without load
	Private  bool     // leave out values of rows, and their keys
	Progress func(Progress)
	// From is how far an earlier comparison of the same tables came; nil: there is none. Keep is given how far this one is,
	// every few seconds and in the end; nil once all was read. Without Keep, nothing is kept.
	From *Mark
	Keep func(*Mark)
}

// run is one comparison.
type run struct {
	Options
	first    *model.Snapshot
	servers  []*server
	pace     *pace
	result   *Result
	progress Progress
	began    time.Time
	reading  time.Time     // when the first table began
	watched  time.Duration // spent on rows that differ, which says nothing of the time left
	mark     *Mark         // how far it is; nil until it is known who takes part
	earlier  Taken         // what the mark is from
	kept     time.Time     // when it was stored last
}

// ErrNoTables says that there is nothing to compare.
var ErrNoTables = errors.New("no table matches, or the account may read none")

// Run compares all servers of the newest snapshot. The result is never nil; when the context ends, or fewer than two
// servers are left, it says what was not compared.
func Run(ctx context.Context, o Options) (*Result, error) {
	r := &run{Options: o, first: o.Latest(), began: time.Now()}
	r.result = &Result{Version: Version, Began: r.began, Some: len(o.Tables) > 0, Schema: []Difference{}, Tables: []Table{}}
	r.pace = paceOf(r)
	defer r.close()
	r.choose()
	err := r.all(ctx)
	if err == nil && r.Keep != nil {
		r.Keep(nil)
	} else {
		r.keep(true)
	}
	if ctx.Err() != nil {
		r.result.Interrupted, err = true, nil
	}
	r.result.Servers = r.result.Servers[:0]
	for _, s := range r.servers {
		r.result.Servers = append(r.result.Servers, Server{ID: s.node.ID, Name: s.node.Name, Version: version(s.node), Left: s.left})
	}
	r.result.Odd, r.result.Split = r.odd(), r.undecided()
	r.result.Ended = time.Now()
	return r.result, err
}

func version(n *model.Node) string {
	if n.Sample == nil {
		return ""
	}
	return n.Sample.Server.Version
}

// choose takes the servers that can be compared now, and notes why others cannot.
func (r *run) choose() {
	for _, n := range r.first.Nodes {
		s := &server{node: n}
		if !n.Up() {
			s.left = failure(n, n.Failure)
		}
		r.servers = append(r.servers, s)
	}
}

func (r *run) close() {
	for _, s := range r.servers {
		s.session.Close()
	}
}

func (r *run) all(ctx context.Context) error {
	if err := r.pace.wait(ctx); err != nil {
		return err
	}
	// By now it is known who replicates from whom.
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
		if err != nil {
			r.open(t.name, "not reached")
			continue
		}
		r.report("", t.name.String(), i)
		err = r.table(ctx, t)
	}
	r.report("", "", len(tables))
	return err
}

// open notes a table that was not compared.
func (r *run) open(n name, why string) {
	r.result.Tables = append(r.result.Tables, Table{Name: n.String(), Verdict: Open, Missing: []string{why}})
}

// changes is how often a table is begun again that was altered meanwhile.
const changes = 3

// table compares one table. An error means that no other can be compared either.
func (r *run) table(ctx context.Context, t *table) error {
	for try := 1; ; try++ {
		w := &work{run: r, t: t, print: t.fingerprint(), result: &Table{Name: t.name.String(), Missing: t.missing}}
		rows, taken := r.progress.Rows, r.progress.Taken
		from := w.place()
		w.count(from.Rows)
		r.progress.Taken += from.Rows
		var err error
		rest := len(t.servers) > 1 && len(t.columns) > 0 && !from.Whole
		if rest {
			err = w.compare(ctx, from.After)
		}
		if ask.IsServerError(err, altered...) && try < changes {
			sleep(ctx, time.Second) // it may not be altered everywhere yet
			n := t.name
			again := r.defined(ctx, []name{n}, func(n name, servers []*server, defs []*definition) { t = tableOf(n, servers, defs) })
			if again != nil {
				r.open(n, "altered meanwhile")
				return again
			}
			if t == nil {
				r.open(n, "dropped meanwhile")
				return nil
			}
			r.progress.Rows, r.progress.Taken = rows, taken
			continue
		}
		if w.end(err); rest && err == nil {
			w.equal(nil, true)
		}
		r.take(from)
		r.result.Rows += w.result.Rows
		r.result.Tables = append(r.result.Tables, *w.result)
		if ctx.Err() != nil || errors.Is(err, errAlone) {
			return errors.Join(ctx.Err(), err)
		}
		return nil
	}
}

// report tells how far the comparison is.
func (r *run) report(step, table string, tables int) {
	p := &r.progress
	p.Step, p.Table, p.Tables = step, table, tables
	if !r.reading.IsZero() {
		p.Rate = float64(p.Rows-p.Taken) / max((time.Since(r.reading)-r.watched).Seconds(), 0.001)
	}
	if r.Progress != nil {
		r.Progress(*p)
	}
}
