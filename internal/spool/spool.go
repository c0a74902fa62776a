// Package spool puts a bounded queue before an output, so that a full disk, a closed pipe or one that nobody reads
// neither ends nor stops a command that runs for months. Start at New.
package spool

import (
	"bytes"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
)

const (
	// backlog is how many writes can wait.
	backlog = 1000
	// patience is the pause before a failed write is tried again, and the longest wait of Close.
	patience = time.Second
)

// Writer never waits and never fails. If its queue is full it drops the oldest write, so that the output still ends
// with the current state. It is safe for concurrent use.
type Writer struct {
	out           io.Writer
	tell          func(text string)
	name          string
	queue         chan []byte
	dropped       atomic.Int64 // lines that have not been reported yet
	closing, done chan struct{}
}

// New starts to copy to out. tell gets a sentence, with the name of the output, when that begins to fail, and when it
// has caught up after lines were dropped. tell must not wait, and may write to the Writer.
func New(out io.Writer, name string, tell func(text string)) *Writer {
	w := &Writer{
		out: out, name: name, tell: tell,
		queue: make(chan []byte, backlog), closing: make(chan struct{}), done: make(chan struct{}),
	}
	safe.Go(w.run)
	return w
}

// Write queues a copy of text, which should consist of whole lines.
func (w *Writer) Write(text []byte) (int, error) {
	text = bytes.Clone(text)
	for {
		select {
		case w.queue <- text:
			return len(text), nil
		default:
		}
		select {
		case oldest := <-w.queue:
			w.dropped.Add(int64(bytes.Count(oldest, []byte("\n"))))
		default:
		}
	}
}

// Close waits a moment for the queue to be written.
func (w *Writer) Close() {
	close(w.closing)
	select {
	case <-w.done:
	case <-time.After(patience):
	}
}

func (w *Writer) run() {
	defer close(w.done)
	for {
		select {
		case text := <-w.queue:
			if !w.deliver(text) {
				return
			}
		case <-w.closing:
			if len(w.queue) == 0 {
				return
			}
		}
		if len(w.queue) == 0 && w.dropped.Load() > 0 {
			w.tell(fmt.Sprintf("lines dropped while %s took none: %d", w.name, w.dropped.Swap(0)))
		}
	}
}

// deliver tries until text is written or the Writer is closed. It goes on where a write has stopped, so that a full
// disk leaves no torn line.
func (w *Writer) deliver(text []byte) (written bool) {
	for first := true; ; first = false {
		n, err := w.out.Write(text)
		if err == nil {
			return true
		}
		if first {
			w.tell(fmt.Sprintf("%s cannot be written, but the work goes on: %v", w.name, err))
		}
		text = text[n:]
		select {
		case <-w.closing:
			return false
		case <-time.After(patience):
		}
	}
}
