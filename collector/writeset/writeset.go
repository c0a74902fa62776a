// Package writeset reads the transactions in Galera's gcache and in binary logs. It only reads, as a stream.
package writeset

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Transaction is what one seqno stands for. A change of the membership, or a write-set that failed certification, has
// no changes.
type Transaction struct {
	Seqno   int64     `json:"seqno"`
	ID      uint64    `json:"id,omitempty"` // the same on every node that has it; 0 if unknown
	At      time.Time `json:"at,omitzero"`
	Origin  string    `json:"-"` // the member's UUID, in 16 bytes
	Client  Client    `json:"client,omitzero"`
	Bytes   int       `json:"bytes,omitempty"`
	Changes []Change  `json:"changes,omitempty"`
	// Statements were replicated as text: changes of schemas and accounts.
	Statements []string          `json:"statements,omitempty"`
	Fragment   bool              `json:"fragment,omitempty"`  // of streaming replication, which may have been rolled back
	Undecoded  string            `json:"undecoded,omitempty"` // why some of its changes are missing
	Members    map[string]string `json:"-"`                   // of a view: names by Origin

	// Ordinal is set if a binary log does not show its seqno. Seqno is then the one below the next that is known, and
	// Ordinal orders those that share it.
	Ordinal int64 `json:"ordinal,omitempty"`
	// Local is set if it was not replicated: written with wsrep_on=0, or to a MEMORY or MyISAM table. It has an Ordinal.
	Local bool  `json:"local,omitempty"`
	Issue Issue `json:"-"` // of its Statements
	// Stated is the Unix time in its last event. Unlike At, it is the same in every file. Older saves have it as At.
	Stated int64 `json:"stated,omitempty"`
}

// Issue is who has issued a statement, and when. It is the same in the gcache and the binary log of every node.
type Issue struct {
	Client
	Second int
}

// Compare orders the transactions of one node.
func Compare(a, b *Transaction) int {
	return cmp.Or(cmp.Compare(a.Seqno, b.Seqno), cmp.Compare(a.Ordinal, b.Ordinal))
}

// Client is the connection that wrote a transaction. It is zero if the file does not say.
type Client struct {
	Server     uint64 `json:"server"` // only tells apart the servers, and the runs of one
	Connection uint64 `json:"connection"`
}

// Operation is what is done to rows.
type Operation string

// The operations.
const (
	Insert Operation = "insert"
	Update Operation = "update"
	Delete Operation = "delete"
)

// Change is some rows of one table that one statement has changed.
type Change struct {
	Table     *Table    `json:"table"`
	Operation Operation `json:"operation"`
	Statement string    `json:"statement,omitempty"` // if the server annotates its rows
	Count     int       `json:"count"`
	Data      []byte    `json:"data"` // as in the row event, from its bitmaps on
}

// Table is a table as row events describe it: without the names of its columns.
type Table struct {
	Name
	Types []byte   `json:"types"`
	Meta  []uint16 `json:"meta"`
}

// Name is a table's.
type Name struct {
	Schema string `json:"schema"`
	Table  string `json:"table"`
}

func (n Name) String() string { return model.Printable(n.Schema+"."+n.Table, 0) }

// Writes reports whether it changes anything.
func (t *Transaction) Writes() bool { return len(t.Changes)+len(t.Statements) > 0 || t.Undecoded != "" }

// Keep returns a copy that outlives the read, without passwords: those in statements, and the rows of account tables.
func (t *Transaction) Keep() *Transaction {
	const longest = 4 << 10
	kept := *t
	kept.Changes, kept.Statements = slices.Clone(t.Changes), nil
	for _, text := range t.Statements {
		kept.Statements = append(kept.Statements, sqltext.HideSecrets(text))
	}
	text, shown := "", ""
	for i := range kept.Changes {
		c := &kept.Changes[i]
		if c.Statement != text { // a statement with many rows has many changes, which share one copy
			text, shown = c.Statement, sqltext.HideSecrets(model.Printable(c.Statement, longest))
		}
		c.Statement, c.Data = shown, bytes.Clone(c.Data)
		if c.Table.Schema == "mysql" {
			c.Statement, c.Data, kept.Undecoded = sqltext.MaskLiterals(c.Statement), nil, "it changes a system table"
		}
	}
	return &kept
}

// The errors for files that cannot be read at all.
var (
	ErrUnknown   = errors.New("it is neither a gcache of Galera 4 nor a binary log, or it is encrypted")
	ErrEncrypted = errors.New("it is encrypted")
)

// Reader reads the files of one node.
type Reader struct {
	// Each gets each seqno once, in no order, and the transactions that have an Ordinal in place of one. A seqno that
	// binary logs show to hold nothing else comes without changes. The transaction is valid until Each returns.
	Each       func(*Transaction)
	Has        Ranges
	History    string // the state UUID, if a gcache was read
	Damaged    int    // write-sets that fail their checksums, or are too large to be read
	Lacks      int64  // the highest seqno that a gcache has, or would have had next, and that could not be read
	Unnumbered int    // transactions with an Ordinal

	// LogsOthers says that log_slave_updates is on. Otherwise a log has to show that, by writes of two nodes.
	LogsOthers bool

	// DiscardedSince, if set, takes only the write-sets of after that time that Galera has given up but not overwritten.
	// It gives up all older ones when it removes a page file, as at a stop. Earlier ones may be of another history.
	DiscardedSince time.Time

	events  decoder
	clock   clock
	joiner  joiner
	cached  cached
	lastLog *binlog
	buffer  []byte
}

// largest bounds a write-set that is read, in bytes.
const largest = 256 << 20

// Read takes a gcache, one of its page files, or a binary log. What came before an error has been delivered.
func (r *Reader) Read(file io.Reader) error {
	defer r.Finish()
	return r.ReadNamed("", file)
}

// ReadNamed is Read for one of several files. The gcache comes first, and then the binary logs from the newest on.
// Finish must follow the last.
func (r *Reader) ReadNamed(name string, file io.Reader) error {
	in := bufio.NewReaderSize(file, 1<<20)
	start, err := in.Peek(preambleSize)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return err
	case bytes.HasPrefix(start, []byte(binlogMagic)):
		return r.readBinlog(in, name)
	case bytes.HasPrefix(start, []byte("\xfdbin")), encrypted.Match(start):
		return ErrEncrypted
	}
	found := preamble.FindSubmatch(start)
	if found != nil {
		r.History = string(found[1])
		_, _ = in.Discard(preambleSize) // a shorter file has no buffers
	} else if _, isPage := headerOf(start); !isPage {
		return ErrUnknown
	}
	return r.readBuffers(in, found != nil)
}

// Deliver passes a write-set of the gcache to Each, unless its seqno has been read.
func (r *Reader) Deliver(t *Transaction) {
	r.cached.add(t)
	r.deliverOnce(t)
}

func (r *Reader) deliverOnce(t *Transaction) {
	if r.Has.Add(t.Seqno) {
		r.Each(t)
	}
}

// readMore appends to the buffer. That grows with what arrives, since a damaged size must not cost memory.
func (r *Reader) readMore(in io.Reader, size int) error {
	for size > 0 {
		have := len(r.buffer)
		part := min(size, max(have, 1<<20))
		r.buffer = slices.Grow(r.buffer, part)[:have+part]
		if _, err := io.ReadFull(in, r.buffer[have:]); err != nil {
			return fmt.Errorf("it ends in the middle of a transaction: %w", err)
		}
		size -= part
	}
	return nil
}
