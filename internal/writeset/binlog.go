package writeset

import (
	"bufio"
	"errors"
	"hash/crc32"
	"math"
)

const binlogMagic = "\xfebin"

// readBinlog takes the Xid of a transaction for its seqno, as Galera nodes write it. A schema change has none, and gets
// the one after the transaction before it.
func (r *Reader) readBinlog(in *bufio.Reader) error {
	_, _ = in.Discard(len(binlogMagic)) // it is buffered
	sumSize, t := 0, r.events.begin(0)
	for r.buffer = r.buffer[:0]; ; {
		event, err := r.nextEvent(in)
		if event == nil {
			return err
		}
		kind := event[4]
		if kind == eventFormat {
			sumSize = checksumSize(event)
			continue
		}
		body := event[:len(event)-sumSize]
		switch {
		case sumSize > 0 && crc32.ChecksumIEEE(body) != le.Uint32(event[len(body):]):
			return errors.New("an event fails its checksum, so the rest is not read")
		case kind == eventEncryption:
			return ErrEncrypted
		case kind == eventXid && len(body) >= eventHeader+8:
			t.Seqno = int64(le.Uint64(body[eventHeader:]) & math.MaxInt64)
		case kind != eventGTID:
			t.Bytes += len(event)
			r.events.decode(body)
			continue
		}
		next := t.Seqno
		if t.Seqno > 0 && t.Writes() {
			r.Deliver(t)
			next++
		}
		r.buffer, t = r.buffer[:0], r.events.begin(next)
	}
}

// nextEvent returns nil at the end. The earlier events of the transaction stay valid.
func (r *Reader) nextEvent(in *bufio.Reader) ([]byte, error) {
	start, err := in.Peek(eventHeader)
	if err != nil {
		return nil, unlessEnd(err)
	}
	from, size := len(r.buffer), int(le.Uint32(start[9:]))
	if size < eventHeader || from+size > largest {
		return nil, errors.New("a transaction is damaged or too large, so the rest is not read")
	}
	if err := r.readMore(in, size); err != nil {
		return nil, err
	}
	return r.buffer[from:], nil
}
