package record

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/model"
)

// A recording is a sequence of parts. Each is a zstd frame with one JSON snapshot per line, preceded by a small header
// frame that decompressors skip, so zstdcat FILE | jq works. Parts are independent: a crash or a full disk loses only
// the last one.
//
// Within a part, a node's slow readings are written only when they were refreshed; a line without one inherits it from
// the line before. The same goes for unchanged threads, except in version 1 files.
//
// Parts and lines are in the order in which they were recorded. Their times are not, if the clock was set back.

const (
	formatVersion = 3
	skippable     = 0x184D2A50 // magic number of a skippable zstd frame
	maxHeadBytes  = 1 << 10
)

// head describes the part that follows it.
type head struct {
	Version int       `json:"galeratop"`
	From    time.Time `json:"from"` // of the first line
	To      time.Time `json:"to"`   // of the last
	Lines   int       `json:"lines"`
	Size    int64     `json:"size"` // compressed
	// Frames has the sizes of the lines of a summary, each of which is compressed by itself.
	Frames []int64 `json:"frames,omitempty"`
}

// line is a snapshot with only its new events and changed threads.
type line struct {
	*model.Snapshot
	New  []model.Event           `json:"events,omitempty"`
	Same map[string]*threadDelta `json:"same,omitempty"` // by node
}

// frameOf encodes a head as a skippable frame.
func frameOf(h head) ([]byte, error) {
	text, err := json.Marshal(h)
	if err != nil {
		return nil, err
	}
	out := binary.LittleEndian.AppendUint32(nil, skippable)
	out = binary.LittleEndian.AppendUint32(out, uint32(len(text))) //nolint:gosec // it has some hundred bytes
	return append(out, text...), nil
}

// readHead reads the head at an offset; it returns where the part begins.
func readHead(in io.ReaderAt, at int64) (h head, part int64, err error) {
	var mark [8]byte
	if _, err := in.ReadAt(mark[:], at); err != nil {
		return h, 0, err
	}
	size := int64(binary.LittleEndian.Uint32(mark[4:]))
	if binary.LittleEndian.Uint32(mark[:]) != skippable || size > maxHeadBytes {
		return h, 0, fmt.Errorf("there is no recording at byte %d", at)
	}
	text := make([]byte, size)
	if _, err := in.ReadAt(text, at+8); err != nil {
		return h, 0, err
	}
	if err := json.Unmarshal(text, &h); err != nil || h.Size <= 0 || h.Version < 1 {
		return h, 0, fmt.Errorf("there is no recording at byte %d", at)
	}
	if h.Version > formatVersion {
		return h, 0, fmt.Errorf("%w: it has version %d, and this galeratop reads version %d", errNewer, h.Version, formatVersion)
	}
	return h, at + 8 + size, nil
}

var errNewer = errors.New("a newer galeratop wrote it")

// beginsAsRecording reports whether a file starts with the magic number or the first key of a head. This rules out an
// archive that merely contains a recording.
func beginsAsRecording(in io.ReaderAt) bool {
	var start [20]byte
	n, _ := in.ReadAt(start[:], 0)
	return bytes.HasPrefix(binary.LittleEndian.AppendUint32(nil, skippable), start[:min(n, 4)]) || string(start[8:]) == `{"galeratop"`
}

// nextHead returns the offset of the first head at or after from, or -1.
func nextHead(in io.ReaderAt, from int64) (int64, error) {
	mark := binary.LittleEndian.AppendUint32(nil, skippable)
	for buf := make([]byte, 64<<10); ; {
		n, err := in.ReadAt(buf, from)
		if err != nil && !errors.Is(err, io.EOF) {
			return -1, err
		}
		i := bytes.Index(buf[:n], mark)
		switch {
		case i >= 0:
			if _, _, err := readHead(in, from+int64(i)); err == nil || errors.Is(err, errNewer) {
				return from + int64(i), nil
			}
			from += int64(i) + 1
		case n < len(buf):
			return -1, nil
		default:
			from += int64(n - len(mark))
		}
	}
}

func newDecoder() (*zstd.Decoder, error) {
	return zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxPartBytes), zstd.WithDecoderConcurrency(1))
}
