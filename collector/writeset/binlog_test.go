package writeset

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

const noon = 1_800_000_000

func event(kind byte, body string) []byte {
	e := make([]byte, eventHeader)
	le.PutUint32(e, noon)
	e[4], e[5] = kind, 1
	le.PutUint32(e[9:], uint32(eventHeader+len(body)))
	return append(e, body...)
}

func query(text string) []byte { return event(eventQuery, strings.Repeat("\x00", 14)+text) }

func ddl(text string) []byte { return slices.Concat(event(eventGTID, ""), query(text)) }

func oneRow() []byte {
	const id = "\x01\x00\x00\x00\x00\x00\x00\x00"
	return slices.Concat(event(eventGTID, ""), event(eventTableMap, id+"\x01s\x00\x01t\x00\x01\x01\x00\x00"),
		event(eventRowsV1, id+"\x01\x01\x00\x07"))
}

func memoryWrite() []byte { return append(oneRow(), query("COMMIT")...) }

func write(xids ...uint64) (events []byte) {
	for _, xid := range xids {
		events = append(append(events, oneRow()...), event(eventXid, string(le.AppendUint64(nil, xid)))...)
	}
	return events
}

// applied is a write of another server.
func applied(xid uint64) []byte {
	events := write(xid)
	events[5] = 2
	return events
}

func rotate(to string) []byte { return event(eventRotate, "12345678"+to) }

func binlogOf(server byte, events ...[]byte) []byte {
	format := event(eventFormat, "\x00none")
	format[5] = server
	return slices.Concat([]byte(binlogMagic), format, bytes.Join(events, nil))
}

// collector reads files as a source does.
type collector struct {
	Reader
	all []*Transaction
}

func collect() *collector {
	c := &collector{}
	c.Each = func(t *Transaction) {
		if t.Writes() {
			c.all = append(c.all, t.Keep())
		}
	}
	return c
}

// logs takes the oldest first, and names them b.0, b.1 and so on.
func (c *collector) logs(t *testing.T, logs ...[]byte) *collector {
	for i, log := range slices.Backward(logs) {
		if err := c.ReadNamed(fmt.Sprint("b.", i), bytes.NewReader(log)); err != nil {
			t.Fatal(err)
		}
	}
	c.Finish()
	slices.SortStableFunc(c.all, Compare)
	return c
}

func (c *collector) folder(t *testing.T, name string) *collector {
	files, _ := filepath.Glob("testdata/" + name + "/*")
	for _, file := range slices.Backward(files) {
		data, _ := os.ReadFile(file)
		if err := c.ReadNamed(file, bytes.NewReader(data)); err != nil {
			t.Fatal(err)
		}
	}
	c.Finish()
	slices.SortStableFunc(c.all, Compare)
	return c
}

// order has the seqnos, with L for a local write and D for another one without a seqno.
func (c *collector) order() string {
	var words []string
	for _, t := range c.all {
		switch {
		case t.Local:
			words = append(words, "L")
		case t.Ordinal > 0:
			words = append(words, "D")
		default:
			words = append(words, strconv.FormatInt(t.Seqno, 10))
		}
	}
	return strings.Join(words, " ")
}

func TestEachGroupIsDeliveredInOrderAndOnlyRealSeqnosCount(t *testing.T) {
	for want, events := range map[string][][]byte{
		"5 L 6 L 7":         {write(5), memoryWrite(), write(6), memoryWrite(), write(7)},
		"D D 5 D 7 D":       {ddl("a"), ddl("b"), write(5), ddl("c"), write(7), ddl("d")},
		"5 L 6":             {write(5), ddl("with no seqno left"), write(6)},
		"5 L 6 7":           {write(5, 29, 6, 7)},
		"L 5 6":             {write(29, 5, 6)},
		"5 L 6 7 9":         {write(5, 8, 6, 7, 9)},
		"9000 L L L L 9001": {write(9000, 11, 12, 13, 14, 9001)},
		"5 7000 7001":       {write(5, 7000, 7001)},
		"5":                 {write(5), oneRow()},
		"D":                 {ddl("alone")},
	} {
		if got := collect().logs(t, binlogOf(1, events...)).order(); got != want {
			t.Errorf("%s, not %s", got, want)
		}
	}
}

func TestTheGcacheShowsWhichXidsAreSeqnos(t *testing.T) {
	for want, c := range map[string]struct {
		cached int64 // the time of seqno 10, which is all that it has
		xids   []uint64
	}{
		"9 10 L L":   {noon, []uint64{9, 10, 50, 51}},
		"9 10 11 50": {noon, []uint64{9, 10, 11, 50}}, // the server has gone on
		"10 L L":     {noon - 3600, []uint64{3, 4}},   // it was started again, without Galera
	} {
		r := collect()
		r.Deliver(&Transaction{Seqno: 10, At: time.Unix(c.cached, 0), Statements: []string{"x"}})
		if got := r.logs(t, binlogOf(1, write(c.xids...))).order(); got != want {
			t.Errorf("%s, not %s", got, want)
		}
	}
	onlyViews := collect()
	onlyViews.Deliver(&Transaction{Seqno: 10})
	if got := onlyViews.logs(t, binlogOf(1, write(8, 9))).order(); got != "8 9" {
		t.Error(got)
	}
}

func TestLowQueryIDsAtTheStartOfALogTakeNoSeqnosOfTheOlderOne(t *testing.T) {
	for want, newer := range map[string][]uint64{
		"20 21 22 L 40 41":  {21, 40, 41},
		"20 21 22 L L 40":   {3, 4, 40},
		"20 21 22 23 40 41": {23, 40, 41},
	} {
		for _, end := range [][]byte{rotate("b.1"), event(eventStop, "")} {
			r := collect()
			r.LogsOthers = true
			if got := r.logs(t, binlogOf(1, write(20, 21, 22), end), binlogOf(1, write(newer...))).order(); got != want {
				t.Errorf("%s, not %s", got, want)
			}
		}
	}
}

func TestALogLongerThanTheLookAheadIsPlacedAlike(t *testing.T) {
	var events [][]byte
	for seqno := range uint64(40) {
		events = append(events, write(1+seqno*2), ddl(strings.Repeat("x", lookAhead/16)), write(500))
	}
	local := 0
	r := &Reader{Each: func(t *Transaction) {
		if t.Local {
			local++
		}
	}}
	if err := r.Read(bytes.NewReader(binlogOf(1, append(events, write(81, 82))...))); err != nil {
		t.Fatal(err)
	}
	if local != 40 || !slices.Equal(r.Has, Ranges{{1, 82}}) {
		t.Errorf("%d local writes among %s", local, r.Has)
	}
}

func TestHolesAreGapsUnlessTheLogsAreWhole(t *testing.T) {
	type logs [][]byte
	older, newer := binlogOf(1, write(1), applied(3), rotate("b.1")), binlogOf(1, write(6, 9))
	for name, c := range map[string]struct {
		logs       logs
		logsOthers bool
		lacks      Ranges
	}{
		"rotated":         {logs: logs{older, newer}},
		"an empty log":    {logs: logs{older, binlogOf(1, rotate("b.2")), newer}},
		"a log is gone":   {logs{binlogOf(1, write(1), applied(3), rotate("b.7")), newer}, true, Ranges{{4, 5}}},
		"restarted":       {logs{binlogOf(1, write(1, 3), event(eventStop, "")), newer}, true, Ranges{{2, 2}, {4, 5}}},
		"only own writes": {logs: logs{newer}, lacks: Ranges{{7, 8}}},
		"by the setting":  {logs: logs{newer}, logsOthers: true},
		"schema changes":  {logs: logs{binlogOf(1, write(1), ddl("a"), rotate("b.1")), binlogOf(1, ddl("b"), write(4))}},
		"a local write":   {logs: logs{binlogOf(1, write(1), memoryWrite(), write(3))}, lacks: Ranges{{2, 2}}},
		"too wide":        {logs{binlogOf(1, write(1, 5000))}, true, Ranges{{2, 4999}}},
	} {
		r := collect()
		r.LogsOthers = c.logsOthers
		if lacks := r.logs(t, c.logs...).Has.Lacking(r.Has.Span()); !slices.Equal(lacks, c.lacks) {
			t.Errorf("%s: it lacks %s", name, lacks)
		}
	}
}

func TestOriginsThatTakeTurnsShowThatALogHasAllWrites(t *testing.T) {
	for origins, whole := range map[string]bool{"aba": true, "aab": false, "aaa": false} {
		r := collect()
		for i, origin := range origins {
			rows := []Change{{Table: &Table{}}}
			r.Deliver(&Transaction{Seqno: int64(5 + i), At: time.Unix(noon, 0), Origin: string(origin), Changes: rows})
		}
		if has := r.logs(t, binlogOf(1, write(1, 3, 5, 6, 7))).Has; (len(has) == 1) != whole {
			t.Errorf("%s: %s", origins, has)
		}
	}
}

func TestASchemaChangeInTheGcacheAndTheLogCountsOnce(t *testing.T) {
	r := collect()
	issue := Issue{Client{Server: 1}, noon}
	r.Deliver(&Transaction{Seqno: 6, At: time.Unix(noon, 0), Statements: []string{"a"}, Issue: issue})
	if got := r.logs(t, binlogOf(1, write(5), ddl("a"), write(7))).order(); got != "5 6 7" {
		t.Error(got)
	}
}

// The logs have writes to MEMORY and MyISAM tables, two with wsrep_on=0, and two with log_bin_compress.
func TestLogsOfMariaDB(t *testing.T) {
	r := collect().folder(t, "mariadb")
	if got, want := r.order(), "D D D 9 L L L L 10 11 12 D D D 16 D 18 19"; got != want || len(r.Has) != 1 {
		t.Fatalf("%s in %s, not %s", got, r.Has, want)
	}
	rows, err := r.all[14].Changes[0].Rows()
	if err != nil || r.all[14].Changes[0].Value(rows[0].After, 2).Text(false) != strings.Repeat("x", 500) {
		t.Errorf("compressed rows: %v, %v", rows, err)
	}
	if got := r.all[15].Statements; !slices.Equal(got, []string{"alter table t add index(v)"}) {
		t.Errorf("a compressed statement: %q", got)
	}
	if took := r.all[16].At.Sub(r.all[15].At); took != 4*time.Second {
		t.Errorf("a transaction that took 4 s is dated %v after its start", took)
	}
}

// The logs have anonymous, plain and tagged GTIDs, a partial update of JSON, and a compressed transaction.
func TestLogsOfMySQL(t *testing.T) {
	r := collect().folder(t, "mysql")
	if got, want := r.order(), "D D 10 13 15 D 21 D"; got != want {
		t.Fatalf("%s, not %s", got, want)
	}
	for i, transaction := range r.all {
		if (transaction.Undecoded != "") != (i == 4 || i == 5) {
			t.Errorf("%d: undecoded: %q", i, transaction.Undecoded)
		}
	}
	if got := r.all[2].Client; got != (Client{Server: 1, Connection: 7}) {
		t.Errorf("client %v", got)
	}
}

func TestTheThreadOfAGTIDIsTheClientUnlessItWasApplied(t *testing.T) {
	gtid := event(eventGTID, strings.Repeat("\x00", 12)+"\x0c\x10\x2a\x00\x00\x00\x00")
	for server, want := range map[byte]Client{1: {Server: 1, Connection: 42}, 2: {}} {
		r := collect().logs(t, binlogOf(server, gtid, write(5)[eventHeader:]))
		if got := r.all[0].Client; got != want {
			t.Errorf("in the log of server %d: %v", server, got)
		}
	}
}
