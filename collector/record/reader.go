package record

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"sort"
	"time"

	"github.com/klauspost/compress/zstd"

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
}

var errTruncated = errors.New("its last part is incomplete")

type partRef struct {
	head
	at    int64
	file  *os.File
	plain bool // not compressed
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
		if n := len(old); n > 0 && (len(parts) == 0 || !old[n-1].To.After(parts[0].From)) {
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
			parts, end, next, searched = append(parts, partRef{head: h, at: at, file: file}), at+h.Size, at+h.Size, at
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

// Parts returns the number of parts.
func (r *Reader) Parts() int { return len(r.parts) }

// Span returns the times of the first and last snapshot.
func (r *Reader) Span() (from, to time.Time) { return r.parts[0].From, r.parts[len(r.parts)-1].To }

// Find returns the index of the part that contains t, or of the next one.
func (r *Reader) Find(t time.Time) int {
	i := sort.Search(len(r.parts), func(i int) bool { return !r.parts[i].To.Before(t) })
	return min(i, len(r.parts)-1)
}

// Part returns the snapshots of part i, each with only its new events.
func (r *Reader) Part(i int) (out []*model.Snapshot, err error) {
	for s, failed := range r.lines(i) {
		if failed != nil {
			return out, failed
		}
		out = append(out, s)
	}
	return out, nil
}

// lines decodes a part lazily. It stops after yielding an error.
func (r *Reader) lines(i int) iter.Seq2[*model.Snapshot, error] {
	return func(yield func(*model.Snapshot, error) bool) {
		p := &r.parts[i]
		text, err := r.text(p)
		if err != nil {
			yield(nil, err)
			return
		}
		slow, threads := map[string]*model.Slow{}, map[string]threadIndex{}
		for row := range bytes.Lines(text) {
			l := line{Snapshot: &model.Snapshot{}}
			if err := json.Unmarshal(row, &l); err != nil {
				yield(nil, fmt.Errorf("the part from %s has a line that is not a snapshot: %w", p.From.Local().Format(time.TimeOnly), err))
				return
			}
			if l.Version != model.SnapshotVersion {
				yield(nil, fmt.Errorf("it has snapshots of version %d, and this galeratop reads version %d", l.Version, model.SnapshotVersion))
				return
			}
			l.Events = l.New
			for _, n := range l.Nodes {
				if n != nil && n.Sample != nil {
					restoreCuts(n.Sample)
					restoreUnchanged(&n.Sample.Slow, slow[n.ID])
					slow[n.ID] = &n.Sample.Slow
					list := threads[n.ID].decode(n.Sample.Processes.Rows, l.Same[n.ID])
					n.Sample.Processes.Rows, threads[n.ID] = list, indexThreads(list)
				}
			}
			if !yield(l.Snapshot, nil) {
				return
			}
		}
	}
}

// text returns the decompressed contents of a part.
func (r *Reader) text(p *partRef) ([]byte, error) {
	packed := make([]byte, p.Size)
	if _, err := p.file.ReadAt(packed, p.at); err != nil {
		return nil, err
	}
	if p.plain {
		return packed, nil
	}
	text, err := r.unzip.DecodeAll(packed, nil)
	if err != nil {
		return nil, fmt.Errorf("the part from %s to %s is damaged: %w", p.From.Local().Format(time.TimeOnly), p.To.Local().Format(time.TimeOnly), err)
	}
	return text, nil
}

// Between yields the snapshots in a time range, each with only its new events. Unreadable parts are skipped and
// reported to failed.
func (r *Reader) Between(from, to time.Time, failed func(error)) iter.Seq[*model.Snapshot] {
	return func(yield func(*model.Snapshot) bool) {
		for i := r.Find(from); i < len(r.parts) && !r.parts[i].From.After(to); i++ {
			for s, err := range r.lines(i) {
				switch {
				case err != nil:
					failed(err)
				case s.At.Before(from) || s.At.After(to):
				case !yield(s):
					return
				}
			}
		}
	}
}

// WithEvents yields the snapshots with new events after at, or with back before it, nearest first. It parses only the
// parts that have events.
func (r *Reader) WithEvents(ctx context.Context, at time.Time, back bool, failed func(error)) iter.Seq[*model.Snapshot] {
	step := 1
	if back {
		step = -1
	}
	return func(yield func(*model.Snapshot) bool) {
		for i := r.Find(at); i >= 0 && i < len(r.parts) && ctx.Err() == nil; i += step {
			if text, err := r.text(&r.parts[i]); err == nil && !bytes.Contains(text, []byte(`"events":[`)) {
				continue
			}
			all, err := r.Part(i)
			if err != nil {
				failed(err)
			}
			if back {
				slices.Reverse(all)
			}
			for _, s := range all {
				if len(s.Events) > 0 && s.At.Compare(at) == step && !yield(s) {
					return
				}
			}
		}
	}
}
