// Package impact judges schema changes for a cluster as it is now.
package impact

import (
	"time"

	"github.com/galeratop/galeratop/internal/ddl"
	"github.com/galeratop/galeratop/internal/ddl/catalog"
)

// Range is an estimate of a duration.
type Range struct{ Low, High time.Duration }

// IndexTime estimates how long one node takes to build an index.
func IndexTime(t *catalog.Table, x ddl.Index) Range {
	d := time.Duration(t.Rows*1500 + IndexBytes(t, x)*20)
	return Range{d / 3, d * 3}
}

// IndexBytes estimates the size of an index.
func IndexBytes(t *catalog.Table, x ddl.Index) int64 {
	width := 14
	for _, p := range x.Parts {
		if c := t.Column(p.Column); c != nil {
			width += c.Bytes()
		}
	}
	return t.Rows * int64(width)
}
