package verify

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
)

// maxValueChars is how much of a value is shown, and leadChars how much of that comes before the first difference.
const (
	maxValueChars = 60
	leadChars     = 12
)

// cutMark stands outside the quotes, where a value cannot have it.
const cutMark = "..."

// display returns an expression for a readable part of the value. from counts characters, or bytes, from 1.
func (c *column) display(from int64) string {
	n := quote.Name(c.name)
	part, length := "CONCAT('0x',HEX(SUBSTRING(%s,%d,%d)))", int64(maxValueChars/2)
	switch {
	case c.charset != "":
		part, length = "QUOTE(CONVERT(SUBSTRING(%s,%d,%d) USING utf8mb4))", maxValueChars
	case c.class() == inexact || c.kind == "bit":
		return "CONCAT(" + c.exact() + ")"
	case c.class() != text && c.class() != long:
		return "CONCAT(" + n + ")"
	}
	before := ""
	if from > 1 {
		before = cutMark
	}
	after := fmt.Sprintf("IF(CHAR_LENGTH(%s)>=%d,'%s','')", n, from+length, cutMark)
	return "CONCAT('" + before + "'," + fmt.Sprintf(part, n, from, length) + "," + after + ")"
}

func displayed(row db.Row, i int) string {
	if row[i] == nil {
		return "NULL"
	}
	return row.Text(i, 5*maxValueChars)
}

// valueSides groups the servers by their value in a column that differs. Of long values it shows where they first differ.
func (w *tableRun) valueSides(ctx context.Context, k key, c *column, has *cell) []Side {
	values := has.values
	if slices.ContainsFunc(values, func(v string) bool { return strings.HasSuffix(v, cutMark) }) {
		if there, err := w.aroundDifference(ctx, k, c); err == nil && there != nil {
			values = there
		}
	}
	if out := sides(w.t.servers, values); len(out) == len(sides(w.t.servers, has.hashes)) {
		return out
	}
	// Some look the same: they differ elsewhere, or in what cannot be printed.
	out := w.numbered(has.hashes)
	for i := range out {
		at := slices.IndexFunc(w.t.servers, func(s *server) bool { return s.node.Name == out[i].Servers[0] })
		out[i].Has += " (" + values[at] + ")"
	}
	return out
}

// aroundDifference returns the part of each server's value in which they first differ, or nil if that is their beginning.
func (w *tableRun) aroundDifference(ctx context.Context, k key, c *column) ([]string, error) {
	at, err := w.firstDifference(ctx, k, c)
	if err != nil || at <= maxValueChars/2 {
		return nil, err
	}
	unit := "character"
	if c.charset == "" {
		unit = "byte"
	}
	values := make([]string, len(w.t.servers))
	err = w.readRow(ctx, k, []string{"IF(" + quote.Name(c.name) + " IS NULL,NULL," + c.display(at-leadChars) + ")"}, func(i int, row db.Row) {
		if values[i] = displayed(row, 0); row[0] != nil {
			values[i] += fmt.Sprintf(" from %s %d", unit, at-leadChars)
		}
	})
	if slices.Contains(values, "") && len(remaining(w.t.servers)) == len(values) {
		return nil, err // it was deleted meanwhile
	}
	return values, err
}

// segments is into how many parts each step of firstDifference divides what is left.
const segments = 16

// firstDifference returns the position at which the values that are not NULL first differ, or 0. Only hashes are sent: a
// value may be larger than a packet.
func (w *tableRun) firstDifference(ctx context.Context, k key, c *column) (int64, error) {
	n := quote.Name(c.name)
	lengths := make([]int64, len(w.t.servers))
	err := w.readRow(ctx, k, []string{"CHAR_LENGTH(" + n + ")"}, func(i int, row db.Row) { lengths[i] = row.Num(0).Or(0) })
	from := int64(1)
	for width := slices.Max(lengths); width > 1 && err == nil; {
		width = (width + segments - 1) / segments
		parts := make([]string, segments)
		for j := range parts {
			parts[j] = fmt.Sprintf("SHA2(SUBSTRING(%s,%d,%d),256)", n, from+int64(j)*width, width)
		}
		hashes := make([][segments]string, len(w.t.servers))
		err = w.readRow(ctx, k, parts, func(i int, row db.Row) {
			for j := range parts {
				hashes[i][j] = row.Text(j, 64)
			}
		})
		differing := firstDifferingSegment(hashes)
		if differing < 0 {
			return 0, err
		}
		from += int64(differing) * width
	}
	return from, err
}

// firstDifferingSegment ignores servers without hashes, and returns -1 if the others agree.
func firstDifferingSegment(hashes [][segments]string) int {
	hashes = slices.DeleteFunc(hashes, func(of [segments]string) bool { return of[0] == "" })
	for j := range segments {
		if slices.ContainsFunc(hashes, func(of [segments]string) bool { return of[j] != hashes[0][j] }) {
			return j
		}
	}
	return -1
}
