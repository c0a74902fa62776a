package record

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"time"

	"github.com/goccy/go-json"
)

// A recording may also be plain text with one whole snapshot per line, as record prints it. It has no events. Runs of
// lines serve as its parts.

// maxPlainBytes ends a part, which is read into memory at once.
const maxPlainBytes = 8 << 20

var errUTF16 = errors.New("it is text in UTF-16: convert it to UTF-8")

// index finds the parts of a recording in either form. cut is why some of the file was skipped.
func index(file *os.File) (parts []partRef, cut error) {
	parts, _, cut = scan(file)
	if len(parts) > 0 || beginsAsRecording(file) {
		return parts, cut
	}
	return scanLines(file)
}

// scanLines skips what is no snapshot, such as a warning in a file that also took the standard error.
func scanLines(file *os.File) (parts []partRef, cut error) {
	in := bufio.NewScanner(io.NewSectionReader(file, 0, math.MaxInt64))
	in.Buffer(make([]byte, 64<<10), maxLineBytes)
	var start, end int64 // of the line
	in.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		size, row, err := bufio.ScanLines(data, atEOF)
		start, end = end, end+int64(size)
		return size, row, err
	})
	number := 1
	for ; in.Scan(); number++ {
		if number == 1 && isUTF16(in.Bytes()) {
			return nil, errUTF16
		}
		row := bytes.TrimPrefix(in.Bytes(), []byte("\uFEFF"))
		if len(bytes.TrimSpace(row)) == 0 {
			continue
		}
		s, ok := outlineOf(row)
		switch {
		case !ok && cut == nil:
			cut = fmt.Errorf("line %d is not a whole snapshot", number)
		case !ok:
		default:
			from := start + int64(len(in.Bytes())-len(row))
			next := partRef{head: head{From: s.At, To: s.At, Lines: 1, Size: end - from}, at: from, file: file, plain: true}
			next.earliest, next.latest = s.At, s.At
			parts = withLine(parts, next, s.Same != nil)
		}
	}
	if errors.Is(in.Err(), bufio.ErrTooLong) {
		return parts, fmt.Errorf("line %d %w", number, errLongLine)
	}
	if len(parts) == 0 && cut != nil {
		cut = fmt.Errorf("it is neither a recording nor one JSON snapshot per line: %w", cut)
	}
	return parts, cmp.Or(in.Err(), cut)
}

func isUTF16(start []byte) bool {
	return bytes.HasPrefix(start, []byte{0xFF, 0xFE}) || bytes.HasPrefix(start, []byte{0xFE, 0xFF})
}

// outline is as much of a line as the index needs.
type outline struct {
	Version int        `json:"version"`
	At      time.Time  `json:"at"`
	Nodes   []struct{} `json:"nodes"`
	Same    *struct{}  `json:"same"` // only in what zstdcat made of a recording
}

func outlineOf(row []byte) (_ outline, isSnapshot bool) {
	// top tries most files as a recording first, and a decoder is slow to refuse millions of lines.
	if !bytes.HasPrefix(bytes.TrimSpace(row), []byte("{")) {
		return outline{}, false
	}
	var s outline
	err := json.Unmarshal(row, &s)
	return s, err == nil && s.Version > 0 && !s.At.IsZero() && s.Nodes != nil
}

// withLine adds a line to the last part if it follows directly and there is room, or else as a new part. A dependent
// line refers to the one before it, and stays with it.
func withLine(parts []partRef, next partRef, dependent bool) []partRef {
	if len(parts) == 0 {
		return append(parts, next)
	}
	last := &parts[len(parts)-1]
	full := last.Lines >= maxPartLines || last.Size >= maxPlainBytes || next.From.Before(last.To)
	if last.at+last.Size != next.at || last.Size+next.Size > maxPartBytes || (full && !dependent) {
		return append(parts, next)
	}
	last.To, last.Lines, last.Size = next.To, last.Lines+1, last.Size+next.Size
	last.earliest, last.latest = earliest(last.earliest, next.From), latest(last.latest, next.To)
	return parts
}
