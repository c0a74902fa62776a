package record

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/model"
)

// OldPath returns the name that rotation gives a recording.
func OldPath(path string) string { return path + ".old" }

// Reader reads a recording together with its rotated predecessor. Opening one reads only the heads of its parts.
type Reader struct {
	files []*os.File
	parts []partRef
	unzip *zstd.Decoder
	// Damage is why some of the file was skipped, or nil.
	Damage error
	// SamplesOnly leaves out what was concluded from the samples, which is nearly half of a recording.
	SamplesOnly bool
}

var (
	errTruncated = errors.New("its last part is incomplete")
	errDamaged   = errors.New("is damaged")
)

type partRef struct {
	head
	at    int64
	file  *os.File
	plain bool // not compressed
	// No line is outside these times.
	earliest, latest time.Time
}

// packedPart allows for a step of the clock within the part, which earlier releases did not end there. The lines
// before it are within partSpan of the first, and those after it within partSpan of the last.
func packedPart(h head, at int64, file *os.File) partRef {
	return partRef{
		head: h, at: at, file: file,
		earliest: earliest(h.From, h.To.Add(-partSpan)), latest: latest(h.To, h.From.Add(partSpan)),
	}
}

func earliest(times ...time.Time) time.Time { return slices.MinFunc(times, time.Time.Compare) }
func latest(times ...time.Time) time.Time   { return slices.MaxFunc(times, time.Time.Compare) }

// overlaps reports whether the part may have lines in a period. If to is zero, that has no end.
func (p *partRef) overlaps(from, to time.Time) bool {
	return !p.latest.Before(from) && (to.IsZero() || !p.earliest.After(to))
}

// fault completes the error of a part.
func (p *partRef) fault(err error) error {
	return fmt.Errorf("the part from %s to %s %w", p.From.Local().Format(time.TimeOnly),
		p.To.Local().Format(time.TimeOnly), err)
}

// Open opens a recording, or a file with one JSON snapshot per line.
func Open(path string) (*Reader, error) {
	r := &Reader{}
	var err error
	if r.unzip, err = newDecoder(); err != nil {
		return nil, err
	}
	if err := r.open(path); err != nil {
		r.Close()
		return nil, err
	}
	if len(r.parts) == 0 {
		r.Close()
		if r.Damage == nil {
			r.Damage = errors.New("it is empty")
		}
		return nil, fmt.Errorf("%s: %w", path, r.Damage)
	}
	return r, nil
}

// open indexes the parts of a file and of its rotated predecessor.
func (r *Reader) open(path string) error {
	if info, err := os.Stat(path); err == nil && info.Mode()&os.ModeNamedPipe != 0 {
		return fmt.Errorf("%s is a pipe: save the recording as a file first", path)
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	r.files = append(r.files, file)
	parts, cut := index(file)
	r.Damage = cut
	// Right after a rotation, only the old file has parts.
	if before, err := os.Open(OldPath(path)); err == nil {
		r.files = append(r.files, before)
		old, cut := index(before)
		// Somebody may have copied the recording itself to that name.
		isCopied := func(p partRef) bool { return p.From.Equal(old[0].From) }
		if len(old) > 0 && !slices.ContainsFunc(parts, isCopied) {
			parts, r.Damage = append(old, parts...), cmp.Or(r.Damage, cut)
		}
	}
	r.parts = parts
	return nil
}

// scan finds all complete parts, including those after damage. end is the offset after the last part, and cut the last
// error found.
func scan(file *os.File) (parts []partRef, end int64, cut error) {
	info, err := file.Stat()
	if err != nil {
		return nil, 0, err
	}
	searched := int64(0) // every head before this offset has been tried
	for next := int64(0); next < info.Size(); {
		h, at, err := readHead(file, next)
		if errors.Is(err, io.EOF) || err == nil && h.Size > info.Size()-at {
			err = errTruncated
		}
		if err == nil {
			parts, end, next, searched = append(parts, packedPart(h, at, file)), at+h.Size, at+h.Size, at
			continue
		}
		// Search from inside the previous part: its size field may be what is corrupt.
		found, unread := nextHead(file, searched)
		if found == next {
			found, unread = nextHead(file, next+1)
		}
		if found < 0 {
			return parts, end, cmp.Or(unread, err)
		}
		cut, next, searched = fmt.Errorf("a part before byte %d is damaged", found), found, found+1
	}
	return parts, end, cut
}

// Close closes the file.
func (r *Reader) Close() {
	r.unzip.Close()
	for _, file := range r.files {
		_ = file.Close() // it was only read
	}
}

// Span returns the earliest and the latest time.
func (r *Reader) Span() (from, to time.Time) {
	from = r.parts[0].From
	for i := range r.parts {
		p := &r.parts[i]
		from, to = earliest(from, p.From, p.To), latest(to, p.From, p.To)
	}
	return from, to
}

// End returns the time of the snapshot that was recorded last. It is not the latest if the clock was set back.
func (r *Reader) End() time.Time { return r.parts[len(r.parts)-1].To }

// Growing reports whether the recording ends so recently that its writer may hold back more.
func (r *Reader) Growing() bool { return time.Since(r.End()).Abs() < partSpan+partSpan/2 }

// find returns the index of the first part that contains t, or else of the one that begins soonest after it, or else
// the number of parts. A zero t is the beginning.
func (r *Reader) find(t time.Time) int {
	if t.IsZero() {
		return 0
	}
	spans := func(p partRef) bool { return !t.Before(p.From) && !t.After(p.latest) }
	// A part in which the clock jumped ahead spans times that are recorded later, if the clock is then corrected.
	spansClosely := func(p partRef) bool { return spans(p) && !t.After(p.To) && p.To.Sub(p.From) <= 2*partSpan }
	first := slices.IndexFunc(r.parts, spans)
	if first >= 0 && r.parts[first].To.Sub(r.parts[first].From) > 2*partSpan {
		return max(first, slices.IndexFunc(r.parts, spansClosely))
	}
	if first >= 0 {
		return first
	}
	next := len(r.parts)
	for i, p := range r.parts {
		if t.Before(p.From) && (next == len(r.parts) || p.From.Before(r.parts[next].From)) {
			next = i
		}
	}
	return next
}

// lines decodes a part lazily. It stops after yielding an error.
func (r *Reader) lines(p *partRef) iter.Seq2[*model.Snapshot, error] {
	return func(yield func(*model.Snapshot, error) bool) {
		text, err := r.text(p)
		if err != nil {
			yield(nil, err)
			return
		}
		d := partDecoder{nodes: map[string]*carried{}, samplesOnly: r.SamplesOnly}
		for row := range bytes.Lines(text) {
			s, err := d.decode(row)
			if err != nil {
				yield(nil, p.fault(err))
				return
			}
			if !yield(s, nil) {
				return
			}
		}
	}
}

// text returns the decompressed contents of a part.
func (r *Reader) text(p *partRef) ([]byte, error) {
	if p.Size > maxPartBytes {
		return nil, p.fault(errLargePart)
	}
	packed := make([]byte, p.Size)
	if _, err := p.file.ReadAt(packed, p.at); err != nil {
		return nil, err
	}
	if p.plain {
		return packed, nil
	}
	text, err := bufferFor(packed)
	if err == nil {
		text, err = r.unzip.DecodeAll(packed, text)
	}
	_, tooLarge := errors.AsType[*bounded.TooLargeError](err)
	switch {
	case tooLarge, errors.Is(err, zstd.ErrDecoderSizeExceeded):
		return nil, p.fault(errLargePart)
	case err != nil:
		return nil, p.fault(errDamaged)
	}
	return text, nil
}

// read yields the snapshots of the parts that wanted accepts, each with only its new events. Unreadable parts are
// skipped and reported to failed.
func (r *Reader) read(parts []partRef, wanted func(*partRef) bool, failed func(error)) iter.Seq[*model.Snapshot] {
	return func(yield func(*model.Snapshot) bool) {
		oversized := 0
		for i := range parts {
			if !wanted(&parts[i]) {
				continue
			}
			for s, err := range r.lines(&parts[i]) {
				if _, is := errors.AsType[*limitError](err); is {
					oversized++
				}
				switch {
				case oversized == maxOversized:
					failed(fmt.Errorf("%w; after %d such parts, the rest was not read", err, oversized))
					return
				case err != nil:
					failed(err)
				case !yield(s):
					return
				}
			}
		}
	}
}

// Between yields the snapshots of a period in the order of their recording, and reads only the parts that can have
// any. If to is zero, the period has no end. Unreadable parts are skipped and reported to failed.
func (r *Reader) Between(from, to time.Time, failed func(error)) iter.Seq[*model.Snapshot] {
	return func(yield func(*model.Snapshot) bool) {
		for s := range r.read(r.parts, func(p *partRef) bool { return p.overlaps(from, to) }, failed) {
			if !s.At.Before(from) && (to.IsZero() || !s.At.After(to)) && !yield(s) {
				return
			}
		}
	}
}

// onwards yields the snapshot of a time and all that were recorded after it, whatever their times.
func (r *Reader) onwards(from time.Time, failed func(error)) iter.Seq[*model.Snapshot] {
	return func(yield func(*model.Snapshot) bool) {
		begun := false
		for s := range r.read(r.parts[r.find(from):], func(*partRef) bool { return true }, failed) {
			begun = begun || !s.At.Before(from)
			if begun && !yield(s) {
				return
			}
		}
	}
}

// WithEvents yields the snapshots with new events after at, or with back before it, nearest first. It parses only the
// parts that have events.
func (r *Reader) WithEvents(ctx context.Context, at time.Time, back bool, failed func(error)) iter.Seq[*model.Snapshot] {
	step, from, to := 1, at, time.Time{}
	if back {
		step, from, to = -1, time.Time{}, at
	}
	hasEvents := func(p *partRef) bool {
		if ctx.Err() != nil || !p.overlaps(from, to) {
			return false
		}
		text, err := r.text(p)
		return err != nil || bytes.Contains(text, []byte(`"events":[`))
	}
	return func(yield func(*model.Snapshot) bool) {
		parts := slices.Clone(r.parts)
		slices.SortStableFunc(parts, func(a, b partRef) int { return step * a.From.Compare(b.From) })
		for part := range slices.Chunk(parts, 1) {
			var found []*model.Snapshot
			for s := range r.read(part, hasEvents, failed) {
				if len(s.Events) > 0 && s.At.Compare(at) == step {
					found = append(found, s)
				}
			}
			slices.SortStableFunc(found, func(a, b *model.Snapshot) int { return step * a.At.Compare(b.At) })
			for _, s := range found {
				if !yield(s) {
					return
				}
			}
		}
	}
}
