package writeset

import (
	"bytes"
	"compress/zlib"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"regexp"
	"slices"
	"time"
)

const eventHeader = 19

// The types of binary log events.
const (
	eventQuery         = 2
	eventStop          = 3
	eventRotate        = 4
	eventFormat        = 15
	eventXid           = 16
	eventTableMap      = 19
	eventRowsV1        = 23 // and the next two
	eventRowsQuery     = 29
	eventRowsV2        = 30 // likewise
	eventMySQLGTID     = 33
	eventAnonymousGTID = 34
	eventPreviousGTIDs = 35
	eventPrepare       = 38
	eventPartialJSON   = 39
	eventPayload       = 40
	eventTaggedGTID    = 42
	eventAnnotate      = 160
	eventCheckpoint    = 161
	eventGTID          = 162
	eventGTIDList      = 163
	eventEncryption    = 164
	eventPackedQuery   = 165
	eventPackedRows    = 166 // and the next two
)

// withoutRows are the other events that change nothing: positions, variables of a statement, the ends of files.
var withoutRows = []byte{
	eventStop, eventRotate, 5, 13, 14, eventFormat, eventXid, 28, eventMySQLGTID, eventAnonymousGTID,
	eventPreviousGTIDs, eventTaggedGTID, eventCheckpoint, eventGTIDList,
}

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
	server := littleEndian(c.take(4))
	c.take(eventHeader - 9)
	var err error
	switch kind {
	case eventGTID:
		d.setClient(Client{server, threadOfGTID(c.rest)})
	case eventQuery, eventPackedQuery:
		err = d.query(c, Issue{Client: Client{Server: server}, Second: at}, kind == eventPackedQuery)
	case eventRowsQuery:
		c.take(1)
		d.statement = string(c.rest)
	case eventAnnotate:
		d.statement = string(c.rest)
	case eventTableMap:
		d.tableMap(c)
	case eventRowsV1, eventRowsV1 + 1, eventRowsV1 + 2:
		err = d.rows(c, kind-eventRowsV1, rowFormat{})
	case eventRowsV2, eventRowsV2 + 1, eventRowsV2 + 2:
		err = d.rows(c, kind-eventRowsV2, rowFormat{hasExtra: true})
	case eventPackedRows, eventPackedRows + 1, eventPackedRows + 2:
		err = d.rows(c, kind-eventPackedRows, rowFormat{packed: true})
	case eventPartialJSON:
		err = errors.New("it has parts of JSON values, as with binlog_row_value_options=PARTIAL_JSON")
	case eventPayload:
		err = errors.New("it is compressed as a whole, as with binlog_transaction_compression")
	default:
		if slices.Contains(withoutRows, kind) {
			return
		}
		err = fmt.Errorf("events of type %d are not supported", kind)
	}
	if c.failed {
		err = errShort
	} else {
		t.At, t.Stated = time.Unix(int64(at), 0), int64(at)
	}
	if err != nil {
		t.Undecoded = err.Error()
	}
}

// setClient leaves what the header of a write-set has said.
func (d *decoder) setClient(client Client) {
	if t := &d.transaction; t.Client == (Client{}) && client.Connection != 0 {
		t.Client = client
	}
}

// threadOfGTID returns 0 before MariaDB 11.5, and for XA and the phases of an ALTER TABLE.
func threadOfGTID(body []byte) uint64 {
	const hasCommitID, xa = 0x02, 0xc0
	const hasEngines, alterPhase, hasThread = 0x01, 0x0e, 0x10
	c := cursor{rest: body}
	c.take(12)
	flags := c.number(1)
	if flags&hasCommitID != 0 {
		c.take(8)
	}
	extra := c.number(1)
	c.take(extra & hasEngines)
	if flags&xa != 0 || extra&(alterPhase|hasThread) != hasThread {
		return 0
	}
	return littleEndian(c.take(4))
}

// unpack reads the rest of an event that log_bin_compress has packed: the size of the length, the length, and zlib.
func (d *decoder) unpack(c *cursor) ([]byte, error) {
	size := bigEndian(c.take(c.number(1) & 7))
	room := max(largest-d.transaction.Bytes, 0)
	var plain []byte
	in, err := zlib.NewReader(bytes.NewReader(c.rest))
	if err == nil {
		plain, err = io.ReadAll(io.LimitReader(in, int64(room)))
	}
	if err != nil || uint64(len(plain)) != size {
		return nil, errors.New("a compressed event is damaged or too large")
	}
	d.transaction.Bytes += len(plain)
	return plain, nil
}

func (d *decoder) query(c *cursor, issue Issue, packed bool) (err error) {
	issue.Connection = littleEndian(c.take(4))
	d.setClient(issue.Client)
	c.take(4) // the time taken
	schema := c.number(1)
	c.take(2) // the error
	c.take(c.number(2) + schema + 1)
	text := c.rest
	if packed {
		text, err = d.unpack(c)
	}
	if t := &d.transaction; err == nil && !noEffect.Match(text) {
		t.Statements, t.Issue = append(t.Statements, string(text)), issue
	}
	return err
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

type rowFormat struct{ hasExtra, packed bool }

func (d *decoder) rows(c *cursor, operation byte, format rowFormat) error {
	table := d.byID[c.number(6)]
	c.take(2)
	if format.hasExtra {
		c.take(c.number(2) - 2)
	}
	if table == nil || c.count() != len(table.Types) {
		return errors.New("the table of some rows is not described")
	}
	change := Change{
		Table: table, Operation: []Operation{Insert, Update, Delete}[operation], Statement: d.statement, Data: c.rest,
	}
	if format.packed {
		bitmaps := (len(table.Types) + 7) / 8
		if change.Operation == Update {
			bitmaps *= 2
		}
		start := c.take(bitmaps)
		rows, err := d.unpack(c)
		if err != nil {
			return err
		}
		change.Data = slices.Concat(start, rows)
	}
	err := change.walk(false, func(Row) { change.Count++ })
	d.transaction.Changes = append(d.transaction.Changes, change)
	return err
}
