package writeset

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"regexp"
	"slices"
	"time"
)

const eventHeader = 19

// The types of binary log events.
const (
	eventQuery      = 2
	eventFormat     = 15
	eventXid        = 16
	eventTableMap   = 19
	eventRowsV1     = 23 // and the next two
	eventRowsQuery  = 29
	eventRowsV2     = 30 // likewise
	eventAnnotate   = 160
	eventGTID       = 162
	eventEncryption = 164
)

// withoutRows are the other events that change nothing: positions, variables of a statement, the ends of files.
var withoutRows = []byte{3, 4, 5, 13, 14, eventFormat, eventXid, 28, 33, 34, 35, 161, eventGTID, 163}

var (
	errShort = errors.New("an event is shorter than it says")
	noEffect = regexp.MustCompile(`^(BEGIN$|COMMIT$|SAVEPOINT )`)
)

// cursor reads fields. After a read beyond the end it returns nothing, and has failed.
type cursor struct {
	rest   []byte
	failed bool
}

func (c *cursor) take(size int) []byte {
	if size < 0 || size > len(c.rest) {
		c.rest, c.failed = nil, true
		return nil
	}
	taken := c.rest[:size]
	c.rest = c.rest[size:]
	return taken
}

func (c *cursor) number(size int) int { return int(littleEndian(c.take(size)) & math.MaxInt64) }

// count reads a packed number. Those here fit in two bytes.
func (c *cursor) count() int {
	const twoBytes = 252
	if first := c.number(1); first != twoBytes {
		return first
	}
	return c.number(2)
}

func (c *cursor) name() string {
	name := string(c.take(c.number(1)))
	c.take(1)
	return name
}

// decoder builds one transaction after the other from their events.
type decoder struct {
	transaction Transaction
	statement   string
	byID        map[int]*Table
	byMap       map[string]*Table
}

func (d *decoder) begin(seqno int64) *Transaction {
	const manyTables = 10_000
	if d.byMap == nil || len(d.byMap) > manyTables {
		d.byID, d.byMap = map[int]*Table{}, map[string]*Table{}
	}
	clear(d.byID)
	d.statement, d.transaction = "", Transaction{Seqno: seqno, Changes: d.transaction.Changes[:0]}
	return &d.transaction
}

func (d *decoder) decodeAll(events []byte) {
	sumSize := 0
	for c := (cursor{rest: events}); len(c.rest) > 0; {
		size := eventHeader
		if len(c.rest) >= eventHeader {
			size = max(size, int(le.Uint32(c.rest[9:])))
		}
		event := c.take(size)
		if event != nil && event[4] == eventFormat {
			sumSize = checksumSize(event)
		}
		d.decode(event[:max(len(event)-sumSize, 0)])
	}
}

// checksumSize reads a format description, which ends in the algorithm and a checksum.
func checksumSize(format []byte) int { return crc32.Size * int(format[len(format)-crc32.Size-1]&1) }

func (d *decoder) decode(event []byte) {
	t, c := &d.transaction, &cursor{rest: event}
	at, kind := c.number(4), byte(c.number(1)&math.MaxUint8)
	c.take(eventHeader - 5)
	var err error
	switch kind {
	case eventQuery:
		d.query(c)
	case eventRowsQuery:
		c.take(1)
		d.statement = string(c.rest)
	case eventAnnotate:
		d.statement = string(c.rest)
	case eventTableMap:
		d.tableMap(c)
	case eventRowsV1, eventRowsV1 + 1, eventRowsV1 + 2:
		err = d.rows(c, kind-eventRowsV1, false)
	case eventRowsV2, eventRowsV2 + 1, eventRowsV2 + 2:
		err = d.rows(c, kind-eventRowsV2, true)
	default:
		if slices.Contains(withoutRows, kind) {
			return
		}
		err = fmt.Errorf("events of type %d are not supported, as with log_bin_compress", kind)
	}
	if c.failed {
		err = errShort
	} else {
		t.At = time.Unix(int64(at), 0)
	}
	if err != nil {
		t.Undecoded = err.Error()
	}
}

func (d *decoder) query(c *cursor) {
	c.take(8) // the thread, the time taken
	schema := c.number(1)
	c.take(2) // the error
	c.take(c.number(2) + schema + 1)
	if !noEffect.Match(c.rest) {
		d.transaction.Statements = append(d.transaction.Statements, string(c.rest))
	}
}

func (d *decoder) tableMap(c *cursor) {
	id := c.number(6)
	c.take(2)
	description := c.rest
	table := d.byMap[string(description)]
	if table == nil {
		table = &Table{Name: Name{c.name(), c.name()}, Types: bytes.Clone(c.take(c.count()))}
		meta := cursor{rest: c.take(c.count())}
		for _, kind := range table.Types {
			table.Meta = append(table.Meta, uint16(meta.number(layouts[kind].meta)&math.MaxUint16))
		}
		if c.failed {
			return
		}
		d.byMap[string(description)] = table
	}
	d.byID[id] = table
}

func (d *decoder) rows(c *cursor, operation byte, hasExtra bool) error {
	table := d.byID[c.number(6)]
	c.take(2)
	if hasExtra {
		c.take(c.number(2) - 2)
	}
	if table == nil || c.count() != len(table.Types) {
		return errors.New("the table of some rows is not described")
	}
	change := Change{
		Table: table, Operation: []Operation{Insert, Update, Delete}[operation], Statement: d.statement, Data: c.rest,
	}
	err := change.walk(false, func(Row) { change.Count++ })
	d.transaction.Changes = append(d.transaction.Changes, change)
	return err
}
