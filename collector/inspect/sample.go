package inspect

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/schema/advice"
	"github.com/galeratop/galeratop/internal/schema/ddl"
	"github.com/galeratop/galeratop/internal/schema/ddl/catalog"
	"github.com/galeratop/galeratop/internal/server/quote"
)

const sampleRows = advice.SampleRuns * advice.RunRows

// errEngine keeps us from tables whose readers block writers, or reach other servers.
var errEngine = errors.New("only InnoDB tables are sampled")

func sampleAll(ctx context.Context, s *ask.Session, a *advice.Analysis, tables []*advice.Table) error {
	if err := (&Explainer{s: s}).setTimeout(ctx, textTimeout); err != nil {
		return err
	}
	for _, t := range tables {
		err := sample(ctx, s, t, a.Wanted(t))
		if ask.IsServerError(err, ask.Denied...) {
			err = catalog.ErrDenied
		}
		if err != nil {
			t.Sample = advice.Sample{}
			return fmt.Errorf("no sample of %s: %w", t.Name, err)
		}
	}
	return nil
}

// sample reads columns of a table. Its statements are made of names from the definition, and nothing of a client's text.
func sample(ctx context.Context, s *ask.Session, t *advice.Table, columns []string) error {
	switch {
	case len(columns) == 0:
		return nil
	case t.Definition.Engine != "innodb":
		return errEngine
	}
	items := make([]string, len(columns))
	for i, name := range columns {
		items[i] = fmt.Sprintf("LEFT(%s, %d)", quote.Name(name), advice.PrefixLength)
	}
	start := "(SELECT " + strings.Join(items, ", ") + " FROM " + t.Name.SQL()
	read := func(runs ...string) error {
		t.Sample = advice.Sample{Columns: map[string][]sql.NullString{}}
		return s.Each(ctx, start+strings.Join(runs, ") UNION ALL "+start)+")", len(columns), func(r ask.Row) {
			t.Sample.Rows++
			for i, name := range columns {
				t.Sample.Columns[name] = append(t.Sample.Columns[name], sql.NullString{String: strings.Clone(r.Raw(i)), Valid: r[i] != nil})
			}
		})
	}
	if err := read(fmt.Sprintf(" LIMIT %d", sampleRows)); err != nil {
		return err
	}
	t.Sample.Whole = t.Sample.Rows < sampleRows
	key := t.Key()
	if t.Sample.Whole || len(key) == 0 || key[0].Prefix > 0 { // ordering by a prefix would sort the whole table
		return nil
	}
	runs, err := spreadRuns(ctx, s, t.Name, quote.Name(key[0].Column), strings.HasSuffix(t.Definition.Column(key[0].Column).Type, "int"))
	if err != nil {
		return err
	}
	return read(runs...)
}

// spreadRuns returns clauses that select runs of rows: evenly along a key of many integers, or else at its two ends.
func spreadRuns(ctx context.Context, s *ask.Session, table ddl.Name, key string, integer bool) (runs []string, err error) {
	var low, stride int64
	if integer {
		err = s.Each(ctx, fmt.Sprintf("SELECT MIN(%s), MAX(%[1]s) FROM %s", key, table.SQL()), 2, func(r ask.Row) {
			low, stride = r.Num(0).V, r.Num(1).V/advice.SampleRuns-r.Num(0).V/advice.SampleRuns
		})
	}
	const run = " ORDER BY %s LIMIT %d"
	if stride <= 0 {
		return []string{fmt.Sprintf(run, key, sampleRows/2), fmt.Sprintf(run, key+" DESC", sampleRows/2)}, err
	}
	for i := range int64(advice.SampleRuns - 1) {
		from := low + i*stride
		runs = append(runs, fmt.Sprintf(" WHERE %s >= %d AND %[1]s < %[3]d", key, from, from+stride)+fmt.Sprintf(run, key, advice.RunRows))
	}
	return append(runs, fmt.Sprintf(run, key+" DESC", advice.RunRows)), err // the newest rows often differ
}
