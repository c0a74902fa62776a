package record

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/internal/bounded"
)

// A few kilobytes can inflate to gigabytes, and each "{}" in them to a struct. So these limits, which are far above
// what a cluster gives, are checked before the memory is taken.
const (
	maxPartBytes = 256 << 20 // uncompressed
	maxLineBytes = 64 << 20
	maxNodes     = 1000      // in a part
	maxTopList   = 20_000    // findings, events and the other lists of a snapshot itself
	maxRows      = 500_000   // the entries of all lists in a line, and likewise the threads that it stands for
	maxTokens    = 2_000_000 // names and values in a line
	// maxOversized is the number of parts past a limit after which reading ends, because each takes time.
	maxOversized = 10
)

// limitError says that a recording has more of something than it may.
type limitError struct {
	limit int
	of    string
}

func (e *limitError) Error() string { return fmt.Sprintf("exceeds the limit of %d %s", e.limit, e.of) }

var (
	errLargePart = &limitError{maxPartBytes >> 20, "MiB"}
	errLongLine  = &limitError{maxLineBytes >> 20, "MiB in a line"}
)

// bufferFor measures a frame that does not state its size, and returns room for its text. A buffer that grew with the
// text would take several times as much.
func bufferFor(packed []byte) ([]byte, error) {
	var h zstd.Header
	if err := h.Decode(packed); err != nil || h.HasFCS {
		return nil, err
	}
	unzip, err := newDecoder()
	if err != nil {
		return nil, err
	}
	defer unzip.Close()
	if err := unzip.Reset(bytes.NewReader(packed)); err != nil {
		return nil, err
	}
	size, err := io.Copy(io.Discard, bounded.Reader(unzip, maxPartBytes))
	if err != nil {
		return nil, err
	}
	const spare = 256 << 10 // The decoder wants room for a whole block.
	return make([]byte, 0, size+spare), nil
}

// checkLine refuses a line whose decoding would take too much memory.
func checkLine(row []byte) error {
	if len(row) > maxLineBytes {
		return errLongLine
	}
	if bytes.Count(row, []byte(",")) < maxTopList { // counting commas is much faster than parsing
		return nil
	}
	in := jsontext.NewDecoder(bytes.NewBuffer(row), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	rows := 0
	for range maxTokens {
		if _, err := in.ReadToken(); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return errNoSnapshot
		}
		within, length := in.StackIndex(in.StackDepth())
		if within != '[' || length == 0 {
			continue
		}
		if in.StackDepth() == 2 && length > maxTopList {
			return &limitError{maxTopList, "entries in a list of a snapshot"}
		}
		if rows++; rows > maxRows {
			return &limitError{maxRows, "rows in a snapshot"}
		}
	}
	return &limitError{maxTokens, "names and values in a snapshot"}
}
