package writeset

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/twmb/murmur3"
)

// A gcache is a text preamble and a ring of buffers. A buffer has a header, and then a view or a write-set. A write-set
// has a header and record sets: its keys, then its binary log events.
const (
	preambleSize = 1280
	bufferHeader = 24
	setHeader    = 64
	alignment    = 8
	// unusedFrom is the run of zeros that shows that a ring has never been full.
	unusedFrom = 16 << 20

	typeWriteSet, typeView                       = 0, 3
	bufferSkipped                                = 1 << 1
	flagCommit, flagRollback, flagTOI, flagBegin = 1 << 0, 1 << 1, 1 << 2, 1 << 6
	flagCertified                                = 1 << 14
)

var (
	le         = binary.LittleEndian
	preamble   = regexp.MustCompile(`^Version: 2\nGID: ([0-9a-f-]{36})\n`)
	encrypted  = regexp.MustCompile(`(?s)^Version: .*\nenc_encrypted: 1`)
	viewMember = regexp.MustCompile(`([0-9a-f-]{36})\x00([^\x00]*)\x00`)
)

// Checksum returns Galera's hash of some parts.
func Checksum(parts ...[]byte) (sum [16]byte) {
	hash := murmur3.SeedNew128(0x6C62272E07BB0142, 0x62B821756295C58D)
	for _, part := range parts {
		_, _ = hash.Write(part)
	}
	low, high := hash.Sum128()
	le.PutUint64(sum[:], low)
	le.PutUint64(sum[8:], high)
	return sum
}

func shortSum(data []byte) uint64 {
	sum := Checksum(data)
	return le.Uint64(sum[:])
}

func aligned(size int) int { return (size + alignment - 1) &^ (alignment - 1) }

type header struct {
	seqno         int64 // not positive if the buffer was discarded, or is not ordered yet
	size          int
	view, skipped bool
	discarded     int64 // the seqno that a discarded write-set still names
	proven        bool  // by the start of its content
}

// headerOf reports whether a buffer may begin here.
func headerOf(b []byte) (h header, plausible bool) {
	const flags, store, kind, highestSeqno = 20, 22, 23, 1 << 56
	const inRing, inPage, allFlags = 1, 2, 3
	if len(b) < bufferHeader+setHeader {
		return h, false
	}
	onDisk := b[store] == inRing || b[store] == inPage
	if !onDisk || le.Uint16(b[flags:]) > allFlags {
		return h, false
	}
	h = header{
		seqno: int64(le.Uint64(b)), size: int(le.Uint32(b[16:])), //nolint:gosec // it is signed
		view: b[kind] == typeView, skipped: b[flags]&bufferSkipped != 0,
	}
	content := b[bufferHeader:]
	if h.view {
		h.proven = bytes.Contains(content[:setHeader], fmt.Appendf(nil, ":%d,", h.seqno))
	} else {
		h.proven = content[0] == 'G' && shortSum(content[:setHeader-8]) == le.Uint64(content[setHeader-8:])
		if h.proven && h.seqno < 0 && le.Uint16(content[4:])&flagCertified != 0 {
			h.discarded = int64(le.Uint64(content[8:]) % highestSeqno)
		}
	}
	known := h.view || b[kind] == typeWriteSet
	validSeqno := h.seqno >= -1 && h.seqno < highestSeqno
	return h, known && h.size >= bufferHeader && validSeqno
}

// readBuffers trusts no pointer: the server may be writing, and only a clean stop records where the ring begins.
func (r *Reader) readBuffers(in *bufio.Reader, isRing bool) error {
	var highest int64
	// What follows the ring's head is older. A higher seqno there is left from another history.
	limit, chained := int64(math.MaxInt64), true
	for zeros := 0; zeros < unusedFrom; {
		start, err := in.Peek(bufferHeader + setHeader)
		if err != nil {
			if isRing && chained && limit == math.MaxInt64 {
				r.noteEnd(start, highest)
			}
			return unlessEnd(err)
		}
		h, plausible := headerOf(start)
		if !plausible || !h.trusted(chained) {
			if isHead := chained && highest > 0 && endsRing(start); isHead {
				limit = min(limit, highest)
			}
			if plausible {
				r.joiner.begin(start[bufferHeader:])
			}
			zeros += alignment
			if le.Uint64(start) != 0 {
				zeros = 0
			}
			chained = false
			_, _ = in.Discard(alignment) // it is buffered
			continue
		}
		if h.seqno > limit {
			h.seqno = 0
		}
		highest, chained, zeros = max(highest, h.seqno), true, 0
		if err := r.readBuffer(in, h); err != nil {
			return err
		}
	}
	return nil
}

// noteEnd takes a ring that ends without its head for a copy that was cut off between two buffers.
func (r *Reader) noteEnd(rest []byte, highest int64) {
	if highest > 0 && !endsRing(rest) {
		r.Lacks = max(r.Lacks, highest+1)
	}
}

// endsRing reports whether the rest of a file begins with the empty header that follows the newest buffer.
func endsRing(rest []byte) bool {
	return len(rest) >= bufferHeader && [bufferHeader]byte(rest) == [bufferHeader]byte{}
}

// trusted also accepts the empty buffer with which an IST passes on a write-set that failed certification.
func (h header) trusted(chained bool) bool {
	placeholder := h.skipped && !h.view
	return h.proven || (chained && placeholder)
}

func unlessEnd(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

func (r *Reader) readBuffer(in *bufio.Reader, h header) error {
	if !r.DiscardedSince.IsZero() {
		h.seqno = h.discarded
	}
	if h.seqno <= 0 || h.size > largest {
		if h.seqno > 0 {
			r.Damaged, r.Lacks = r.Damaged+1, max(r.Lacks, h.seqno)
		}
		_, err := in.Discard(aligned(h.size))
		return unlessEnd(err)
	}
	r.buffer = r.buffer[:0]
	if err := r.readMore(in, aligned(h.size)); err != nil {
		r.Lacks = max(r.Lacks, h.seqno)
		return err
	}
	t, content := r.events.begin(h.seqno), r.buffer[bufferHeader:h.size]
	switch {
	case h.view:
		t.ID, t.Members = shortSum(content), map[string]string{}
		for _, member := range viewMember.FindAllSubmatch(content, -1) {
			t.Members[OriginOf(string(member[1]))] = model.Printable(string(member[2]), 64)
		}
	case !h.skipped && !r.readWriteSet(t, content):
		r.Damaged, r.Lacks = r.Damaged+1, max(r.Lacks, h.seqno)
		return nil
	case !h.skipped && t.At.Before(r.DiscardedSince):
		return nil
	}
	if r.joiner.failed(t, h.skipped) {
		t.Changes, t.Statements, t.Undecoded = nil, nil, ""
	}
	if t.Writes() {
		r.clock.date(t, time.Duration(le.Uint64(content[16:])&math.MaxInt64))
	}
	r.Deliver(t)
	return nil
}

// OriginOf returns the Origin of the member with a wsrep_gcomm_uuid.
func OriginOf(uuid string) string {
	origin, _ := hex.DecodeString(strings.ReplaceAll(uuid, "-", ""))
	return string(origin)
}

func (r *Reader) readWriteSet(t *Transaction, set []byte) (intact bool) {
	if len(set) < setHeader || set[2] != setHeader {
		return false
	}
	hasKeys, hasData, flags := set[3]&0xf0 != 0, set[3]&0x0c != 0, le.Uint16(set[4:])
	t.ID, t.Origin, t.Bytes = shortSum(set[16:setHeader-8]), string(set[24:40]), len(set)
	t.Client = Client{Server: shortSum(set[24:40]), Connection: le.Uint64(set[40:])}
	t.Fragment = flags&flagTOI == 0 && flags&(flagBegin|flagCommit) != flagBegin|flagCommit
	rest, intact := set[setHeader:], true
	if hasKeys {
		_, rest, intact = recordSet(rest)
	}
	if intact && hasData && flags&flagRollback == 0 {
		var events []byte
		events, _, intact = recordSet(rest)
		r.events.decodeAll(events)
	}
	return intact
}

// recordSet returns the records of the set at the start of b, and what follows the set.
func recordSet(b []byte) (records, rest []byte, intact bool) {
	const version, short, hash128, headerSum, sumSize = 2, 0x08, 3, 4, 16
	if len(b) < alignment || b[0]>>4 != version || b[0]&7 != hash128 {
		return nil, nil, false
	}
	size, end := int(le.Uint32(b)>>18)+1, alignment
	if b[0]&short == 0 {
		long, sizeBytes := binary.Uvarint(b[1:])
		_, countBytes := binary.Uvarint(b[1+max(sizeBytes, 0):])
		size, end = int(min(long, largest)), aligned(1+max(sizeBytes, 0)+max(countBytes, 0)+headerSum)
	}
	begin := end + sumSize
	if size < begin || aligned(size) > len(b) || Checksum(b[begin:aligned(size)], b[:end]) != [sumSize]byte(b[end:]) {
		return nil, nil, false
	}
	return b[begin:size], b[aligned(size):], true
}
