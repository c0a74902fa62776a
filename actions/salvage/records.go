package salvage

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/bounded"
)

// largestValue bounds the head of a file, with the definitions of all tables, and any other value in it. A transaction
// that states its size may have larger ones.
const largestValue = 100 << 20

// mostEntries bounds the objects and list items in such a value.
const mostEntries = 2_000_000

// records decodes the JSON of a file in small values, since the decoder holds each several times over.
type records struct {
	*json.Decoder
	io.Reader // with the limit for the next value
	plain     io.Reader
	tables    map[string]*writeset.Table // by their JSON, which each change repeats
}

func newRecords(plain io.Reader) *records {
	r := &records{plain: plain, tables: map[string]*writeset.Table{}}
	r.Decoder = json.NewDecoder(r)
	r.allow(0)
	return r
}

func (r *records) allow(stated int) {
	const escaped = 6 // the most that JSON makes of a byte
	r.Reader = bounded.Reader(r.plain, largestValue+escaped*int64(min(max(stated, 0), 1<<30)))
}

// value returns the next value, unless decoding it would take too much memory.
func (r *records) value() (value json.RawMessage, err error) {
	if err := r.Decode(&value); err != nil {
		return nil, err
	}
	return value, bounded.CheckJSON(value, mostEntries)
}

// head reads all that comes before the transactions.
func (r *records) head(s *Saved) error {
	value, err := r.value()
	if err != nil {
		return err
	}
	return json.Unmarshal(value, s)
}

// within calls each for the members of an object or a list.
func (r *records) within(open json.Delim, each func() error) error {
	token, err := r.Token()
	if err == nil && token != open {
		return errors.New("a transaction is malformed")
	}
	for err == nil && r.More() {
		err = each()
	}
	if err == nil {
		_, err = r.Token()
	}
	return err
}

func (r *records) transaction() (*writeset.Transaction, error) {
	t := &writeset.Transaction{}
	return t, r.within('{', func() error {
		r.allow(t.Bytes)
		key, err := r.Token()
		if err != nil {
			return err
		}
		if key == "changes" {
			return r.within('[', func() error { return r.addChange(t) })
		}
		value, err := r.value()
		if err != nil {
			return err
		}
		return json.Unmarshal(fmt.Appendf(nil, "{%q:%s}", key, value), t)
	})
}

// addChange shares the table and the statement with earlier changes, as they were before they were saved.
func (r *records) addChange(t *writeset.Transaction) error {
	var c struct {
		writeset.Change
		Layout json.RawMessage `json:"table"`
	}
	r.allow(t.Bytes)
	if err := r.Decode(&c); err != nil {
		return err
	}
	if c.Table = r.tables[string(c.Layout)]; c.Table == nil {
		if err := json.Unmarshal(c.Layout, &c.Table); err != nil || c.Table == nil {
			return errors.New("a change has no table")
		}
		r.tables[string(c.Layout)] = c.Table
	}
	if n := len(t.Changes); n > 0 && t.Changes[n-1].Statement == c.Statement {
		c.Statement = t.Changes[n-1].Statement
	}
	t.Changes = append(t.Changes, c.Change)
	return nil
}
