package answer

import (
	"fmt"
	"hash/fnv"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/protocol"
)

// The shop's rows have ids from 1 and never change. They are the same on all nodes, except that the last row of each
// table differs on a node that has diverged.
var (
	rowsForm = regexp.MustCompile("^SELECT (.+) FROM `(\\w+)`\\.`(\\w+)`(?: FORCE INDEX \\(`\\w+`\\))? WHERE (.+?)" +
		"( GROUP BY 3 ORDER BY NULL)?(?: ORDER BY `id`)?(?: LIMIT (\\d+))?(?: OFFSET (\\d+))?$")
	boundForm = regexp.MustCompile("`id`(>|<=|=)(\\d+)")
	// A row's bucket is the rest of its id.
	bucketForm = regexp.MustCompile(`MOD\(.+,([1-9]\d{0,4})\)(?: IN \(([\d,]+)\))?$`)
)

// selectRows answers the queries that compare table data, and returns nil for all others.
func (s *Session) selectRows(sql string) *protocol.Result {
	m := rowsForm.FindStringSubmatch(sql)
	if m == nil {
		return nil
	}
	for _, r := range relations {
		if r.schema == m[2] && r.name == m[3] {
			ids := r.ids(m[4], m[6], m[7])
			if b := bucketForm.FindStringSubmatch(m[1]); b != nil && m[5] != "" {
				return textResult(3, s.bucketSums(r, ids, b[1]))
			}
			if strings.HasPrefix(m[1], "COUNT(*)") {
				return textResult(2, [][]string{{strconv.Itoa(max(ids.to-ids.after, 0)), strconv.FormatUint(s.sum(r, ids), 10)}})
			}
			items := splitList(m[1])
			return textResult(len(items), s.cells(r, ids, items))
		}
	}
	return nil
}

var (
	sampleForm = regexp.MustCompile("\\(SELECT ([^;]+?) FROM `\\w+`\\.`\\w+`(?: WHERE `id` >= (\\d+))?[^()]* LIMIT (\\d{1,4})\\)")
	endsForm   = regexp.MustCompile("^SELECT MIN\\(`id`\\), MAX\\(`id`\\) FROM `(\\w+)`\\.`(\\w+)`$")
)

// rowsPerValue is how many neighbouring rows have the same value in a sampled column.
const rowsPerValue = 4

// sampleRows answers the queries that sample a table for index advice, and returns nil for all others.
func (s *Session) sampleRows(sql string) *protocol.Result {
	if m := endsForm.FindStringSubmatch(sql); m != nil && s.relation(m[1], m[2]) != nil {
		return textResult(2, [][]string{{"1", intValue(s.relation(m[1], m[2]).rows).s}})
	}
	var rows [][]string
	for _, m := range sampleForm.FindAllStringSubmatch(sql, -1) {
		from, _ := strconv.Atoi(m[2])
		count, _ := strconv.Atoi(m[3])
		for id := from; id < from+count; id++ {
			value := strconv.Itoa(id / rowsPerValue)
			rows = append(rows, slices.Repeat([]string{value, strconv.Itoa(len(value))}, len(splitList(m[1]))/2))
		}
	}
	if rows == nil {
		return nil
	}
	return textResult(len(rows[0]), rows)
}

// span selects the ids in (after, to], or those listed.
type span struct {
	after, to int
	listed    []int
}

func (r *relation) ids(where, limit, offset string) span {
	out := span{to: int(r.rows)}
	for _, m := range boundForm.FindAllStringSubmatch(where, -1) {
		switch id, _ := strconv.Atoi(m[2]); m[1] {
		case ">":
			out.after = max(out.after, id)
		case "<=":
			out.to = min(out.to, id)
		default:
			out.listed = append(out.listed, id)
		}
	}
	if m := bucketForm.FindStringSubmatch(where); m != nil {
		count, _ := strconv.Atoi(m[1])
		for number := range strings.SplitSeq(m[2], ",") {
			bucket, _ := strconv.Atoi(number)
			out.listed = append(out.listed, out.inBucket(count, bucket)...)
		}
	}
	skip, _ := strconv.Atoi(offset)
	out.after += skip
	if most, err := strconv.Atoi(limit); err == nil {
		out.to = min(out.to, out.after+most)
	}
	return out
}

// inBucket returns the ids of a span that are in one of count buckets.
func (ids span) inBucket(count, bucket int) (found []int) {
	for id := ids.after - ids.after%count + bucket; id <= ids.to; id += count {
		if id > ids.after {
			found = append(found, id)
		}
	}
	return found
}

func (s *Session) bucketSums(r *relation, ids span, buckets string) (rows [][]string) {
	count, _ := strconv.Atoi(buckets)
	for bucket := range count {
		if in := ids.inBucket(count, bucket); len(in) > 0 {
			sum := s.sum(r, span{to: in[len(in)-1]})
			rows = append(rows, []string{strconv.Itoa(len(in)), strconv.FormatUint(sum, 10), strconv.Itoa(bucket)})
		}
	}
	return rows
}

func hashOf(what ...any) uint64 {
	h := fnv.New64a()
	_, _ = fmt.Fprintln(h, what...)
	return h.Sum64()
}

func (s *Session) sum(r *relation, ids span) uint64 {
	if ids.to == int(r.rows) {
		return hashOf(r.name, ids.after, ids.to, s.Node.Rows.StableSum())
	}
	return hashOf(r.name, ids.after, ids.to)
}

// cells makes up the selected rows: ids, hashes and values.
func (s *Session) cells(r *relation, ids span, items []string) (out [][]string) {
	if ids.listed == nil {
		for id := ids.after + 1; id <= ids.to; id++ {
			ids.listed = append(ids.listed, id)
		}
	}
	for _, id := range ids.listed {
		row := make([]string, len(items))
		for i, item := range items {
			others := strings.Contains(strings.ReplaceAll(item, "`id`", ""), "`")
			hash := hashOf(r.name, id)
			if others && id == int(r.rows) {
				hash = hashOf(r.name, id, s.Node.Rows.StableSum())
			}
			switch {
			case strings.HasPrefix(item, "SHA2("):
				row[i] = strconv.FormatUint(hash, 16)
			case others:
				row[i] = strconv.FormatUint(hash%1000, 10)
			default:
				row[i] = strconv.Itoa(id)
			}
		}
		out = append(out, row)
	}
	return out
}

// textResult builds a result set whose column names do not matter.
func textResult(columns int, rows [][]string) *protocol.Result {
	r := &protocol.Result{Columns: slices.Repeat([][]byte{protocol.Column("value")}, columns)}
	for _, row := range rows {
		var data []byte
		for _, cell := range row {
			data = protocol.AppendText(data, cell)
		}
		r.Rows = append(r.Rows, data)
	}
	return r
}
