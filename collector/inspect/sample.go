package inspect

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/indexadvice"
)

// Bounds on each of the two passes of a sample.
const (
	sampleRows  = indexadvice.SampleRuns * indexadvice.RunRows
	sampleBytes = 16 << 20
)

// errEngine keeps us from tables whose readers block writers, or reach other servers.
var errEngine = errors.New("only InnoDB tables are sampled")

func sampleAll(ctx context.Context, s *db.Session, a *indexadvice.Analysis, tables []*indexadvice.Table) error {
	for _, t := range tables {
		err := sample(ctx, s, t, a.Wanted(t))
		if err != nil {
			t.Sample = indexadvice.Sample{}
			return fmt.Errorf("no sample of %s: %w", t.Name, err)
		}
	}
	return nil
}

// sampler reads columns of a table. Its statements are made of names from the definition, and nothing of a client's text.
type sampler struct {
	s       *db.Session
	t       *indexadvice.Table
	columns []string
	bytes   int64 // of the values in t.Sample: InnoDB reads a long value whole, even for its start
}

func sample(ctx context.Context, s *db.Session, t *indexadvice.Table, columns []string) error {
	switch {
	case len(columns) == 0:
		return nil
	case t.Definition.Engine != "innodb":
		return errEngine
	}
	if err := (&Explainer{s: s}).setTimeout(ctx, textTimeout); err != nil {
		return err
	}
	err := (&sampler{s: s, t: t, columns: columns}).fill(ctx)
	if db.IsServerError(err, db.Denied...) {
		return catalog.ErrDenied
	}
	return err
}

// fill reads the start of the table and, if that is not all of it, runs along its key instead.
func (r *sampler) fill(ctx context.Context) error {
	t := r.t
	var rows int64
	for asked := int64(1); ; asked = min(asked*20, rows) { // statistics can be far off, so the first rows are measured too
		t.Sample, r.bytes = indexadvice.Sample{Columns: map[string][]sql.NullString{}}, 0
		if err := r.read(ctx, fmt.Sprintf(" LIMIT %d", asked)); err != nil {
			return err
		}
		t.Sample.Whole = int64(t.Sample.Rows) < asked
		rows = min(max(sampleBytes/max(r.bytes/asked, r.width()), 1), sampleRows)
		if t.Sample.Whole || asked >= rows {
			break
		}
	}
	if t.Sample.Whole || len(t.Key()) == 0 || t.Key()[0].Prefix > 0 { // ordering by a prefix would sort the whole table
		return nil
	}
	key, run := t.Key()[0].Column, max(int(rows)/indexadvice.SampleRuns, 1)
	runs, err := spreadRuns(ctx, r.s, t.Name, quote.Name(key), strings.HasSuffix(t.Definition.Column(key).Type, "int"), int(rows))
	t.Sample, r.bytes = indexadvice.Sample{Run: run, Columns: map[string][]sql.NullString{}}, 0
	// Each batch is as large as all before it, so that unexpectedly long values end the sample in time.
	for done := 0; err == nil && done < len(runs) && r.bytes <= sampleBytes/2; done = 2*done + 1 {
		err = r.read(ctx, runs[done:min(2*done+1, len(runs))]...)
	}
	return err
}

// width returns the bytes that reading a row costs, by the statistics. Long values lie apart, and cost only if they are read.
func (r *sampler) width() int64 {
	const mostInPage = 8 << 10
	width := max(r.t.Bytes/max(r.t.Rows, 1), 1)
	if slices.ContainsFunc(r.columns, func(name string) bool { return indexadvice.IsLong(r.t.Definition.Column(name)) }) {
		return width
	}
	return min(width, mostInPage)
}

// read adds the rows that some clauses select.
func (r *sampler) read(ctx context.Context, runs ...string) error {
	items := make([]string, 0, len(r.columns))
	for _, name := range r.columns {
		value := quote.Name(name)
		if r.t.Definition.Column(name).Type == "bit" {
			value += " + 0"
		}
		items = append(items, fmt.Sprintf("LEFT(%s, %d), LENGTH(%[1]s)", value, indexadvice.PrefixLength))
	}
	start, into := "(SELECT "+strings.Join(items, ", ")+" FROM "+r.t.Name.SQL(), &r.t.Sample
	return r.s.Each(ctx, start+strings.Join(runs, ") UNION ALL "+start)+")", 2*len(items), func(row db.Row) {
		into.Rows++
		for i, name := range r.columns {
			into.Columns[name] = append(into.Columns[name], sql.NullString{String: strings.Clone(row.Raw(2 * i)), Valid: row[2*i] != nil})
			r.bytes += row.Num(2*i + 1).V
		}
	})
}

// spreadRuns returns clauses that select runs of rows: evenly along a key of many integers, or else at its two ends.
func spreadRuns(ctx context.Context, s *db.Session, table ddl.Name, key string, integer bool, rows int) (runs []string, err error) {
	var low, stride int64
	if integer {
		err = s.Each(ctx, fmt.Sprintf("SELECT MIN(%s), MAX(%[1]s) FROM %s", key, table.SQL()), 2, func(r db.Row) {
			low, stride = r.Num(0).V, r.Num(1).V/indexadvice.SampleRuns-r.Num(0).V/indexadvice.SampleRuns
		})
	}
	const run = " ORDER BY %s LIMIT %d"
	if stride <= 0 {
		half := max(rows/2, 1)
		return []string{fmt.Sprintf(run, key+" DESC", half), fmt.Sprintf(run, key, half)}, err
	}
	rows = max(rows/indexadvice.SampleRuns, 1)
	runs = []string{fmt.Sprintf(run, key+" DESC", rows)} // the newest rows often differ
	for i := range int64(indexadvice.SampleRuns - 1) {
		from := low + i*37%(indexadvice.SampleRuns-1)*stride // in an order whose every start is spread too
		runs = append(runs, fmt.Sprintf(" WHERE %s >= %d AND %[1]s < %[3]d", key, from, from+stride)+fmt.Sprintf(run, key, rows))
	}
	return runs, err
}
