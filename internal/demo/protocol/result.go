package protocol

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// Error is a server error packet.
type Error struct {
	Code    uint16
	State   string // SQLSTATE, five characters
	Message string
}

func (e *Error) Error() string { return fmt.Sprintf("ERROR %d (%s): %s", e.Code, e.State, e.Message) }

// Column returns a column definition. All columns are VARCHAR, since no client of the simulator checks types.
func Column(name string) []byte {
	const varchar, utf8, longest = 253, 45, 1 << 16
	b := AppendText(nil, "def")
	for _, text := range []string{"", "", "", name, name} { // schema, table, org_table, name, org_name
		b = AppendText(b, text)
	}
	b = append(b, 12) // bytes that follow
	b = binary.LittleEndian.AppendUint16(b, utf8)
	b = binary.LittleEndian.AppendUint32(b, longest)
	return append(b, varchar, 0, 0, 0, 0, 0)
}

// Null encodes NULL in a row.
const Null = 0xfb

// Result is a result set, or an OK packet if it has no columns.
type Result struct {
	Columns [][]byte // definitions
	Rows    [][]byte // each a sequence of length-encoded strings and Null
}

// autocommit is the server status flag of every session.
const autocommit = 2

func (c *Conn) writeResult(r *Result, err error) error {
	switch {
	case err != nil:
		return c.writeError(err)
	case r == nil || len(r.Columns) == 0:
		return c.write([]byte{0, 0, 0, autocommit, 0, 0, 0})
	}
	if err := c.write(AppendLength(nil, len(r.Columns))); err != nil {
		return err
	}
	for _, part := range [][][]byte{r.Columns, r.Rows} {
		for _, packet := range part {
			if err := c.write(packet); err != nil {
				return err
			}
		}
		if err := c.writeEOF(); err != nil {
			return err
		}
	}
	return nil
}

func (c *Conn) writeEOF() error { return c.write([]byte{0xfe, 0, 0, autocommit, 0}) }

func (c *Conn) writeError(err error) error {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		e = &Error{1105, "HY000", err.Error()}
	}
	return c.write(append([]byte{0xff, byte(e.Code), byte(e.Code >> 8), '#'}, e.State+e.Message...))
}
