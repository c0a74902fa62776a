package salvage

import (
	"bufio"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
)

// story makes up both sides of a split brain.
type story struct {
	Saved
	now time.Time
}

// newStory takes tables such as "orders id+ who$ no!". The first column is the primary key. + is AUTO_INCREMENT, $ a
// text, and ! another unique key.
func newStory(tables ...string) *story {
	s := &story{Saved: Saved{Lost: &sides.Side{}, Kept: &sides.Side{History: "h"}}, now: time.Unix(1e9, 0)}
	for _, text := range tables {
		fields := strings.Fields(text)
		d := &Definition{Name: writeset.Name{Schema: "s", Table: fields[0]}, Keys: [][]int{{0}}, Plain: true}
		for i, field := range fields[1:] {
			c := &Column{Name: strings.TrimRight(field, "+$!"), Type: "bigint(20)"}
			if strings.Contains(field, "+") {
				c.Extra = "auto_increment"
			}
			if strings.Contains(field, "$") {
				c.Type, c.Charset = "varchar(250)", "utf8mb4"
			}
			if strings.Contains(field, "!") {
				d.Keys = append(d.Keys, []int{i})
			}
			d.Columns = append(d.Columns, c)
		}
		s.Tables = append(s.Tables, d)
	}
	return s
}

func (s *story) lost(connection int, changes ...string) { s.write(s.Lost, connection, changes) }
func (s *story) kept(connection int, changes ...string) { s.write(s.Kept, connection, changes) }

// write commits each change by itself: "+orders 1,ann" inserts, "-orders 1,ann" deletes, "=orders 1,ann>1,bob" updates.
func (s *story) write(side *sides.Side, connection int, changes []string) {
	const longlong, varchar, bytes = 8, 15, 1000
	for _, text := range changes {
		name, images, _ := strings.Cut(text[1:], " ")
		d := s.Tables[slices.IndexFunc(s.Tables, func(d *Definition) bool { return d.Table == name })]
		operations := map[byte]writeset.Operation{'+': writeset.Insert, '-': writeset.Delete, '=': writeset.Update}
		c := writeset.Change{Table: &writeset.Table{Name: d.Name}, Operation: operations[text[0]], Count: 1}
		for _, column := range d.Columns {
			kind, meta := byte(longlong), uint16(0)
			if column.Charset != "" {
				kind, meta = varchar, bytes
			}
			c.Table.Types, c.Table.Meta = append(c.Table.Types, kind), append(c.Table.Meta, meta)
		}
		c.Data = slices.Repeat([]byte{0xff}, 1+strings.Count(images, ">"))
		for image := range strings.SplitSeq(images, ">") {
			c.Data = append(c.Data, 0)
			for i, value := range strings.Split(image, ",") {
				if n, _ := strconv.ParseUint(value, 10, 64); c.Table.Types[i] == longlong {
					c.Data = binary.LittleEndian.AppendUint64(c.Data, n)
				} else {
					c.Data = append(binary.LittleEndian.AppendUint16(c.Data, uint16(len(value))), value...)
				}
			}
		}
		side.Transactions = append(side.Transactions, &writeset.Transaction{
			Seqno: int64(len(side.Transactions) + 1), At: s.now, Changes: []writeset.Change{c},
			Client: writeset.Client{Connection: uint64(connection)},
		})
	}
}

func (s *story) plan(tb testing.TB, rules string) *Plan {
	study := NewStudy(&s.Saved)
	parsed, err := study.ParseRules([]byte("[s]\n" + rules))
	if err != nil {
		tb.Fatal(err)
	}
	return study.NewPlan(parsed, false)
}

// reasons has that of each lost transaction, or "ok".
func reasons(p *Plan) string {
	all := make([]string, len(p.lost.entries))
	for i, e := range p.lost.entries {
		if all[i] = string(p.reasonOf(e).reason); all[i] == "" {
			all[i] = "ok"
		}
	}
	return strings.Join(all, " ")
}

func written(write func(*bufio.Writer)) string {
	var text strings.Builder
	out := bufio.NewWriter(&text)
	write(out)
	_ = out.Flush() // a Builder does not fail
	return text.String()
}
