package record

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/goccy/go-json"
	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// Limits of a part. A crash loses what has not been flushed to one.
const (
	maxPartLines = 64
	partSpan     = time.Minute
	fullPart     = maxPartBytes / 8 // bytes; 64 lines of a pile-up could be more than a reader takes
)

var errLocked = errors.New("another galeratop is writing it")

// Writer appends to a recording.
type Writer struct {
	file  *os.File
	zip   *zstd.Encoder
	text  bytes.Buffer
	head  head
	slow  map[string]model.Slow  // as last written in this part
	rows  map[string]threadIndex // likewise
	event uint64                 // number of the last event written
	begun time.Time              // when the first snapshot in the file was taken
}

// Append opens or creates a recording and locks it against other writers. It removes a final part that a crash
// truncated.
func Append(path string) (*Writer, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	fail := func(err error) (*Writer, error) { return nil, errors.Join(err, file.Close()) }
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil { //nolint:gosec // descriptors are small
		return fail(fmt.Errorf("%s: %w", path, errLocked))
	}
	if err := statefile.ShareRecording(file); err != nil {
		return fail(err)
	}
	parts, end, cut := scan(file)
	if _, unread := errors.AsType[*os.PathError](cut); unread || errors.Is(cut, errNewer) {
		return fail(fmt.Errorf("%s was left unchanged: %w", path, cut))
	}
	if info, err := file.Stat(); err != nil || info.Size() > 0 && (!beginsAsRecording(file) || len(parts) == 0 && !errors.Is(cut, errTruncated)) {
		return fail(fmt.Errorf("%s is not a recording, and was left unchanged", path))
	}
	if err := file.Truncate(end); err != nil {
		return fail(err)
	}
	if _, err := file.Seek(end, 0); err != nil {
		return fail(err)
	}
	w := &Writer{file: file}
	if len(parts) > 0 {
		w.begun = parts[0].From
	}
	// A larger window or a higher level saves a little and takes up to 40 MB.
	if w.zip, err = zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedBetterCompression),
		zstd.WithWindowSize(1<<20), zstd.WithLowerEncoderMem(true)); err != nil {
		return fail(err)
	}
	return w, nil
}

// Add adds a snapshot.
func (w *Writer) Add(s *model.Snapshot) error {
	if w.begun.IsZero() {
		w.begun = s.At
	}
	// A step back begins a new part, so that each head spans the times of its lines. Round drops the monotonic clock.
	if s.At.Round(0).Before(w.head.To) {
		if err := w.Flush(); err != nil {
			return err
		}
	}
	if w.head.Lines == 0 {
		w.head, w.slow, w.rows = head{Version: formatVersion, From: s.At}, map[string]model.Slow{}, map[string]threadIndex{}
	}
	l := w.deltaLine(s)
	for _, e := range s.Events {
		if e.Number > w.event {
			l.New, w.event = append(l.New, e), e.Number
		}
	}
	if err := json.NewEncoder(&w.text).Encode(l); err != nil {
		return err
	}
	w.head.To = s.At
	w.head.Lines++
	if w.head.Lines >= maxPartLines || s.At.Sub(w.head.From) >= partSpan || w.text.Len() >= fullPart {
		return w.Flush()
	}
	return nil
}

// deltaLine returns s without what earlier lines of the part already contain.
func (w *Writer) deltaLine(s *model.Snapshot) line {
	out, threads := *s, map[string]*threadDelta{}
	out.Nodes = make([]*model.Node, len(s.Nodes))
	for i, n := range s.Nodes {
		out.Nodes[i] = n
		if n.Sample == nil {
			continue
		}
		node, sample := *n, *n.Sample
		sample.Slow = dropUnchanged(n.Sample.Slow, w.slow[n.ID])
		w.slow[n.ID] = n.Sample.Slow
		left, as := w.rows[n.ID].encode(n.Sample.Processes.Rows)
		if sample.Processes.Rows = left; as != nil {
			threads[n.ID] = as
		}
		w.rows[n.ID] = indexThreads(n.Sample.Processes.Rows)
		node.Sample, out.Nodes[i] = &sample, &node
	}
	return line{Snapshot: &out, Same: threads}
}

// Flush writes the buffered snapshots as a part.
func (w *Writer) Flush() error {
	if w.head.Lines == 0 {
		return nil
	}
	packed := w.zip.EncodeAll(w.text.Bytes(), nil)
	w.head.Size = int64(len(packed))
	out, err := frameOf(w.head)
	if err == nil {
		_, err = w.file.Write(append(out, packed...))
	}
	w.text.Reset()
	w.head = head{}
	return err
}

// Begun returns the time of the first snapshot in the file, or zero.
func (w *Writer) Begun() time.Time { return w.begun }

// Size returns the current file size.
func (w *Writer) Size() int64 {
	info, err := w.file.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

// Rotate renames the file to OldPath and continues in a new one, without repeating events.
func (w *Writer) Rotate() error {
	path := w.file.Name()
	if err := w.Flush(); err != nil {
		return err
	}
	if err := os.Rename(path, OldPath(path)); err != nil {
		return err
	}
	next, err := Append(path)
	if err != nil {
		return err
	}
	old := w.file
	w.file, w.begun = next.file, time.Time{}
	return old.Close()
}

// Close flushes and closes the file.
func (w *Writer) Close() error { return errors.Join(w.Flush(), w.file.Close()) }
