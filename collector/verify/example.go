package verify

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
)

// maxExamples is how many differing rows per table are shown in detail. A further one is shown if it divides the
// servers in a new way, since the examples decide which servers are named as wrong.
const maxExamples = 10

func (w *tableRun) recordDifferences(ctx context.Context, suspects []*suspect) {
	slices.SortFunc(suspects, func(a, b *suspect) int { return slices.CompareFunc(a.key, b.key, humanize.CompareNatural) })
	for _, s := range suspects {
		if s.key != nil {
			if w.named[s.key.id()] { // it lies in another range on another server
				continue
			}
			w.named[s.key.id()] = true
			w.result.Differing++
		}
		w.progress.Found++
		division := sides(w.t.servers, s.last)
		shown := slices.ContainsFunc(w.result.Examples, func(r Row) bool {
			return slices.EqualFunc(r.Sides, division, func(a, b Side) bool { return slices.Equal(a.Servers, b.Servers) })
		})
		if len(w.result.Examples) < maxExamples || !shown {
			w.result.Examples = append(w.result.Examples, w.example(ctx, s))
		}
	}
}

// example groups the servers by their version of a row and lists the differing columns. Query errors only cost detail:
// the difference is already proven.
func (w *tableRun) example(ctx context.Context, s *suspect) Row {
	if s.key == nil {
		return Row{Sides: w.counted(s.last)}
	}
	out := Row{Sides: w.numbered(s.last)}
	cells, err := w.cells(ctx, s.key)
	if err != nil {
		return out
	}
	for _, name := range w.t.identity {
		if c := cells[name]; c != nil && !w.Private {
			for i := range c.values {
				if s.last[i] != "" {
					out.Key += ", " + name + " = " + c.values[i]
					break
				}
			}
		}
	}
	out.Key = strings.TrimPrefix(out.Key, ", ")
	for i, h := range s.last {
		if h == "" && w.t.servers[i].excluded == "" {
			return out // the row as a whole is missing somewhere
		}
	}
	for _, name := range w.t.columns {
		if c := cells[name]; !allEqual(w.t.servers, c.hashes) {
			column := Column{Name: name}
			if !w.Private {
				column.Sides = w.valueSides(ctx, s.key, w.t.defs[0].column(name), c)
			}
			out.Cells = append(out.Cells, column)
		}
	}
	return out
}

// numbered groups the servers and replaces hashes with version numbers: hashes mean nothing to a reader, and could be
// brute-forced.
func (w *tableRun) numbered(has []string) []Side {
	out := sides(w.t.servers, has)
	n := 0
	for i := range out {
		if out[i].Has != "" {
			n++
			out[i].Has = fmt.Sprintf("version %d", n)
		}
	}
	for i := range out {
		if n == 1 && out[i].Has != "" {
			out[i].Has = "present"
		}
	}
	return out
}

// counted is like numbered, for checksums of several rows.
func (w *tableRun) counted(has []string) []Side {
	out := sides(w.t.servers, has)
	for i := range out {
		rows, _, _ := strings.Cut(out[i].Has, " ")
		n, _ := strconv.Atoi(rows)
		out[i].Has = fmt.Sprintf("version %d of %s", i+1, humanize.Count(n, "row"))
	}
	return out
}

// cell is what each server has in one column of a row.
type cell struct{ hashes, values []string }

// cells reads one row from all servers, column by column.
func (w *tableRun) cells(ctx context.Context, k key) (map[string]*cell, error) {
	out := map[string]*cell{}
	columns := make([]string, 0, 2*len(w.t.columns))
	for _, name := range w.t.columns {
		out[name] = &cell{make([]string, len(w.t.servers)), make([]string, len(w.t.servers))}
		c := w.t.defs[0].column(name)
		columns = append(columns, "SHA2("+c.hashInput()+",256)", c.display(1))
	}
	err := w.readRow(ctx, k, columns, func(i int, row db.Row) {
		for j, name := range w.t.columns {
			out[name].hashes[i], out[name].values[i] = row.Text(2*j, 64), displayed(row, 2*j+1)
		}
	})
	return out, err
}

// readRow selects expressions of one row on all servers. do runs concurrently, with the index of the server.
func (w *tableRun) readRow(ctx context.Context, k key, columns []string, do func(i int, row db.Row)) error {
	w.throttle.rest(ctx)
	sql, begin := "SELECT "+strings.Join(columns, ","), time.Now()
	err := w.each(ctx, w.t.servers, func(ctx context.Context, i int, server *server) error {
		return w.query(ctx, server, sql+w.t.at(i, []key{k}), len(columns), func(row db.Row) { do(i, row) })
	})
	w.throttle.worked(time.Since(begin))
	return err
}
