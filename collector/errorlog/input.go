package errorlog

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"
	"iter"

	"github.com/galeratop/galeratop/internal/textfile"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// maxLine is where a line is cut. The longest that matter are views which a log collector has put into one line.
const maxLine = 64 << 10

// maxWindow bounds the memory that a zstd file may ask for; zstd -19 needs 8 MiB.
const maxWindow = 32 << 20

// ErrPacked is the error for a file that has to be unpacked first.
var ErrPacked = errors.New("it is packed with xz or zip: unpack it first")

// unpack returns the text of a log that may be compressed. It goes by content, since files get renamed.
func unpack(r io.Reader) (text io.ReadCloser, err error) {
	in := bufio.NewReaderSize(r, maxLine)
	switch {
	case begins(in, "\x1f\x8b"):
		return gzip.NewReader(in)
	case begins(in, "BZh"):
		return io.NopCloser(bzip2.NewReader(in)), nil
	case begins(in, "\x28\xb5\x2f\xfd"):
		z, err := zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
		if err != nil {
			return nil, err
		}
		return z.IOReadCloser(), nil
	case begins(in, "\xfd7zXZ"), begins(in, "PK\x03\x04"):
		return nil, ErrPacked
	}
	return io.NopCloser(in), nil
}

func begins(in *bufio.Reader, magic string) bool {
	head, _ := in.Peek(len(magic)) // an error comes again with the first read
	return string(head) == magic
}

// Text returns a log as UTF-8, whatever its compression and encoding.
func Text(r io.Reader) (io.ReadCloser, error) {
	text, err := unpack(r)
	if err != nil {
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{textfile.Reader(text), text}, nil
}

// rawLines yields the lines of a file as they are, and at most one error, last.
func rawLines(r io.Reader) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		text, err := Text(r)
		if err != nil {
			yield("", err)
			return
		}
		defer func() { _ = text.Close() }() // it was only read
		lines := bufio.NewScanner(text)
		lines.Buffer(make([]byte, 2*maxLine), 2*maxLine)
		lines.Split(new(splitter).split)
		for lines.Scan() {
			if !yield(lines.Text(), nil) {
				return
			}
		}
		if err := lines.Err(); err != nil {
			yield("", err)
		}
	}
}

// splitter ends lines at LF, CRLF or CR, and cuts those that are too long.
type splitter struct {
	skipping bool // the rest of such a line
}

func (s *splitter) split(data []byte, atEOF bool) (advance int, line []byte, err error) {
	// logrotate's copytruncate leaves NULs in front of the first line.
	holes := len(data) - len(bytes.TrimLeft(data, "\x00"))
	line, next := firstLine(data[holes:], atEOF)
	if next == 0 {
		if len(line) < maxLine {
			return holes, nil, nil
		}
		skipped := s.skipping
		s.skipping = true
		if skipped {
			return len(data), nil, nil
		}
		return len(data), line[:maxLine], nil
	}
	if s.skipping {
		s.skipping = false
		more, line, err := s.split(data[holes+next:], atEOF) // a scanner that gets no line at the end of its input stops
		return holes + next + more, line, err
	}
	return holes + next, line[:min(len(line), maxLine)], nil
}

// firstLine returns the first line and where the next begins, which is 0 if the line may go on.
func firstLine(data []byte, atEOF bool) (line []byte, next int) {
	// A short stretch at a time: a file without LF must not be searched to its end for each line.
	const stretch = 256
	for from := 0; from < len(data); from += stretch {
		part := data[from:min(from+stretch, len(data))]
		lf := bytes.IndexByte(part, '\n')
		if lf >= 0 {
			part = part[:lf]
		}
		if cr := bytes.IndexByte(part, '\r'); cr >= 0 {
			end := from + cr
			after := bytes.TrimLeft(data[end:], "\r")
			if len(after) == 0 && !atEOF {
				return data, 0
			}
			return data[:end], len(data) - len(bytes.TrimPrefix(after, []byte("\n")))
		}
		if lf >= 0 {
			return data[:from+lf], from + lf + 1
		}
	}
	if atEOF {
		return data, len(data)
	}
	return data, 0
}
