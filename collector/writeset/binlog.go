package writeset

import (
	"bufio"
	"bytes"
	"errors"
	"hash/crc32"
	"math"
	"slices"
)

const binlogMagic = "\xfebin"

// group is the events of one transaction in a binary log, without their checksums.
type group struct {
	events             [][]byte
	bytes              int
	started, committed int64 // Unix times
	xid                int64 // 0 if it has none
	foreign            bool  // it was written under another server_id than the log
	refuted            bool  // the older log shows that its Xid is no seqno
	hasRows            bool
}

func (g *group) add(event []byte, server uint32) {
	at := int64(le.Uint32(event))
	if g.events == nil {
		g.started, g.foreign = at, le.Uint32(event[5:]) != server
	}
	g.started, g.committed = min(g.started, at), max(g.committed, at)
	g.events = append(g.events, bytes.Clone(event))
	g.bytes += len(event)
	g.hasRows = g.hasRows || event[4] == eventTableMap
	if event[4] == eventXid && len(event) >= eventHeader+8 {
		g.xid = int64(le.Uint64(event[eventHeader:]) & math.MaxInt64)
	}
}

// complete is false if the server is still writing the group.
func (g *group) complete() bool {
	ends := []byte{eventXid, eventQuery, eventPackedQuery, eventPayload, eventPrepare}
	return g.events != nil && slices.Contains(ends, g.events[len(g.events)-1][4])
}

func (r *Reader) readBinlog(in *bufio.Reader, name string) error {
	_, _ = in.Discard(len(binlogMagic)) // it is buffered
	log, g := r.beginLog(name), &group{}
	defer func() {
		log.add(g)
		log.end()
	}()
	var server uint32
	for sumSize := 0; ; {
		event, err := r.nextEvent(in, largest-g.bytes)
		if event == nil {
			return err
		}
		kind := event[4]
		if kind == eventFormat {
			sumSize, server = checksumSize(event), le.Uint32(event[5:])
			continue
		}
		body := event[:len(event)-sumSize]
		if len(body) < eventHeader || (sumSize > 0 && crc32.ChecksumIEEE(body) != le.Uint32(event[len(body):])) {
			return errors.New("an event fails its checksum, so the rest is not read")
		}
		switch kind {
		case eventEncryption:
			return ErrEncrypted
		case eventRotate:
			log.next = string(body[min(eventHeader+8, len(body)):])
		case eventStop, eventPreviousGTIDs, eventCheckpoint, eventGTIDList:
		case eventGTID, eventMySQLGTID, eventAnonymousGTID, eventTaggedGTID:
			log.add(g)
			g = &group{}
			g.add(body, server)
		default:
			g.add(body, server)
		}
		if kind == eventXid {
			log.add(g)
			g = &group{}
		}
	}
}

// nextEvent returns nil at the end. The event is valid until the next call.
func (r *Reader) nextEvent(in *bufio.Reader, room int) ([]byte, error) {
	start, err := in.Peek(eventHeader)
	if err != nil {
		return nil, unlessEnd(err)
	}
	size := int(le.Uint32(start[9:]))
	if size < eventHeader || size > room {
		return nil, errors.New("a transaction is damaged or too large, so the rest is not read")
	}
	r.buffer = r.buffer[:0]
	if err := r.readMore(in, size); err != nil {
		return nil, err
	}
	return r.buffer, nil
}
