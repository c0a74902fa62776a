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

// Old is what a recording is called after its file was begun anew.
func Old(path string) string { return path + ".old" }

// Reader reads a recording, together with the file before it. Opening one reads only the heads of its parts.
type Reader struct {
	files []*os.File
	parts []place
	unzip *zstd.Decoder
	// Cut says why some of the file is left out; nil: nothing is.
	Cut error
}

var errCut = errors.New("its last part is incomplete")

type place struct {
	head
	at   int64
	file *os.File
}

// Open opens a recording.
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
		if r.Cut == nil {
			r.Cut = errors.New("it is empty")
		}
		return nil, fmt.Errorf("%s: %w", path, r.Cut)
	}
	return r, nil
}

// open finds the parts of a file, and those of the one before it.
func (r *Reader) open(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	r.files = append(r.files, file)
	parts, _, cut := scan(file)
	r.Cut = cut
	// A file that was just begun has nothing yet.
	if before, err := os.Open(Old(path)); err == nil {
		r.files = append(r.files, before)
		old, _, cut := scan(before)
		if n := len(old); n > 0 && (len(parts) == 0 || !old[n-1].To.After(parts[0].From)) {
			parts, r.Cut = append(old, parts...), cmp.Or(r.Cut, cut)
		}
	}
	r.parts = parts
	return nil
}

// scan finds the parts that are there as a whole, also behind damage. end is where the last of them ends, and cut the
// last thing that was wrong.
func scan(file *os.File) (parts []place, end int64, cut error) {
	info, err := file.Stat()
	if err != nil {
		return nil, 0, err
	}
	searched := int64(0) // up to here there is no head that was not tried
	for next := int64(0); next < info.Size(); {
		h, at, err := readHead(file, next)
		if errors.Is(err, io.EOF) || err == nil && h.Size > info.Size()-at {
			err = errCut
		}
		if err == nil {
			parts, end, next, searched = append(parts, place{h, at, file}), at+h.Size, at+h.Size, at
			continue
		}
		// From within the part before: its size may be what is wrong.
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

// Parts is how many parts there are.
func (r *Reader) Parts() int { return len(r.parts) }

// Span is from when to when it goes.
func (r *Reader) Span() (from, to time.Time) { return r.parts[0].From, r.parts[len(r.parts)-1].To }

// Find is the part that has a time, or the next one.
func (r *Reader) Find(t time.Time) int {
	i := sort.Search(len(r.parts), func(i int) bool { return !r.parts[i].To.Before(t) })
	return min(i, len(r.parts)-1)
}

// Part reads all snapshots of a part, each with the events that are new in it.
func (r *Reader) Part(i int) (out []*model.Snapshot, err error) {
	for s, failed := range r.lines(i) {
		if failed != nil {
			return out, failed
		}
		out = append(out, s)
	}
	return out, nil
}

// lines reads a part as far as it is asked for. An error is the last that it yields.
func (r *Reader) lines(i int) iter.Seq2[*model.Snapshot, error] {
	return func(yield func(*model.Snapshot, error) bool) {
		p := &r.parts[i]
		text, err := r.text(p)
		if err != nil {
			yield(nil, err)
			return
		}
		slow, threads := map[string]*model.Slow{}, map[string]rows{}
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
					complete(&n.Sample.Slow, slow[n.ID])
					slow[n.ID] = &n.Sample.Slow
					list := threads[n.ID].with(n.Sample.Processes.Rows, l.Same[n.ID])
					n.Sample.Processes.Rows, threads[n.ID] = list, rowsOf(list)
				}
			}
			if !yield(l.Snapshot, nil) {
				return
			}
		}
	}
}

// text is what a part holds.
func (r *Reader) text(p *place) ([]byte, error) {
	packed := make([]byte, p.Size)
	if _, err := p.file.ReadAt(packed, p.at); err != nil {
		return nil, err
	}
	text, err := r.unzip.DecodeAll(packed, nil)
	if err != nil {
		return nil, fmt.Errorf("the part from %s to %s is damaged: %w", p.From.Local().Format(time.TimeOnly), p.To.Local().Format(time.TimeOnly), err)
	}
	return text, nil
}

// Between are the snapshots from one time to another, each with the events that are new in it. A part that cannot be read
// is left out, and failed is told why.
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

// Eventful are the snapshots with new events after a time, or before it, the nearest first. It decodes only the parts that
// have any.
func (r *Reader) Eventful(ctx context.Context, at time.Time, back bool, failed func(error)) iter.Seq[*model.Snapshot] {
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
