package writeset

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
)

// joiner finds failed certifications among the write-sets that a node queued during its SST. Galera does not mark
// those that the snapshot covers. But of two nodes that change one version of a row, only the first can commit.
type joiner struct {
	next     int64             // the seqno that continues the queue; 0 outside of one
	replaced map[uint64]string // versions of rows, and the origins that have changed them
}

var viewSeqno = regexp.MustCompile(`[0-9a-f]{12}:(\d+),`)

// begin takes the start of a buffer without a seqno. The view in which a node joins is one, right before its queue.
func (j *joiner) begin(content []byte) {
	if found := viewSeqno.FindSubmatch(content); found != nil {
		seqno, _ := strconv.ParseInt(string(found[1]), 10, 56) // no write-set follows a damaged one
		j.next, j.replaced = seqno+1, map[uint64]string{}
	}
}

// failed takes each buffer in the order of the file. marked shows that Galera marks failures again.
func (j *joiner) failed(t *Transaction, marked bool) bool {
	const mostRows = 1 << 20
	if t.Seqno != j.next || marked {
		*j = joiner{}
		return false
	}
	j.next++
	if len(j.replaced) > mostRows || len(t.Statements) > 0 {
		clear(j.replaced)
	}
	exists := map[uint64]bool{}
	for i := range t.Changes {
		c := &t.Changes[i]
		rows, _ := c.Rows() // the others prove nothing
		for _, row := range rows {
			before := versionOf(c.Table, c.Values(row.Before))
			by, gone := j.replaced[before]
			if byOther := gone && by != t.Origin; byOther && !exists[before] {
				return true
			}
			exists[before] = false
			exists[versionOf(c.Table, c.Values(row.After))] = true
		}
	}
	delete(exists, 0)
	for version, there := range exists {
		j.replaced[version] = t.Origin
		if there {
			delete(j.replaced, version)
		}
	}
	return false
}

// versionOf returns 0 unless the image is a whole row.
func versionOf(table *Table, image []Value) uint64 {
	if len(image) == 0 || slices.ContainsFunc(image, func(v Value) bool { return v.Absent }) {
		return 0
	}
	text := []byte(table.String())
	for _, v := range image {
		text = append(fmt.Append(text, v.Null, len(v.Data), ":"), v.Data...)
	}
	return shortSum(text)
}
