package transport

import (
	"bytes"
	"io"
	"strings"
	"sync"

	"github.com/galeratop/galeratop/model"
)

// outputLimit is how many bytes are kept of each output stream.
const outputLimit = 1 << 20

// LineLimit is the maximum length of a displayed line, in characters.
const LineLimit = 400

// captures holds a command's stdout and stderr. They share a lock because they are written concurrently and feed one
// callback.
type captures struct {
	mutex    sync.Mutex
	closed   bool
	watch    func(string)
	out, err capture
}

// newCaptures keeps only what is within the frame, if there is a mark.
func newCaptures(watch func(string), mark string) *captures {
	c := &captures{watch: watch}
	c.out.both, c.err.both = c, c
	if mark != "" {
		c.out.frame.mark, c.err.frame.mark = []byte(mark+"\n"), []byte(mark+"\n")
	}
	return c
}

// finish flushes partial lines and ignores later writes, which may come from leftover child processes.
func (c *captures) finish() (stdout, stderr []byte, cut bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.closed = true
	for _, s := range []*capture{&c.out, &c.err} {
		s.keep(s.frame.held) // if the frame never began, this says why
		s.emit(s.rest)
		cut = cut || s.cut
	}
	return c.out.kept.Bytes(), c.err.kept.Bytes(), cut
}

// capture keeps the start of a stream and passes its lines to the callback.
type capture struct {
	both  *captures
	frame unframer
	sink  io.Writer
	kept  bytes.Buffer
	rest  []byte
	cut   bool
}

// Write implements io.Writer. It never fails, since that could kill the command.
func (c *capture) Write(p []byte) (int, error) {
	c.both.mutex.Lock()
	defer c.both.mutex.Unlock()
	if !c.both.closed {
		c.keep(c.frame.take(p))
	}
	return len(p), nil
}

func (c *capture) keep(p []byte) {
	if c.sink != nil && (c.frame.mark == nil || c.frame.begun) {
		_, _ = c.sink.Write(p) // a reader that has left also ends the command
		return
	}
	room := outputLimit - c.kept.Len()
	c.kept.Write(p[:min(len(p), room)])
	c.cut = c.cut || len(p) > room
	if c.both.watch == nil {
		return
	}
	c.rest = append(c.rest, p...)
	for {
		end := bytes.IndexByte(c.rest, '\n')
		if end < 0 && len(c.rest) > 4*LineLimit {
			end = len(c.rest) - 1
		}
		if end < 0 {
			return
		}
		c.emit(c.rest[:end+1])
		c.rest = append(c.rest[:0], c.rest[end+1:]...)
	}
}

func (c *capture) emit(line []byte) {
	if c.both.watch == nil {
		return
	}
	if text := strings.TrimRight(string(line), "\r\n"); text != "" {
		c.both.watch(model.Printable(text, LineLimit))
	}
}
