package record

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/goccy/go-json"
	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model/longterm"
)

// A summary is a directory beside a recording. Each day, in UTC, has a file for each tier: 2027-01-10.hours.zst.
// Their parts are those of a recording, and each holds one interval: a line with its graphs and events, one with its
// work, and one with its tables. Each line is a frame, so that a graph reads only the first.
//
// Files are only appended to, or removed whole. An hour or a day is written once the next has begun, and a later part
// for the same hour or day replaces an earlier one.

// SummaryPath returns the directory of a recording's summary.
func SummaryPath(recording string) string { return recording + ".summary" }

// tier is one length of intervals.
type tier struct {
	step   time.Duration
	suffix string
	// days is how many files are kept. They are counted and not dated, so that a wrong clock cannot remove them all.
	days int
}

var (
	minutes = tier{time.Minute, ".minutes.zst", 16} // two weeks, so that last week can be compared with the one before
	hours   = tier{time.Hour, ".hours.zst", 92}
	days    = tier{longterm.Day, ".day.zst", 92}
)

func (t tier) path(dir string, day time.Time) string {
	return filepath.Join(dir, day.UTC().Format(time.DateOnly)+t.suffix)
}

// list returns the days that have a file, the oldest first.
func (t tier) list(entries []fs.DirEntry) (all []time.Time) {
	for _, e := range entries {
		name, is := strings.CutSuffix(e.Name(), t.suffix)
		if day, err := time.Parse(time.DateOnly, name); is && err == nil {
			all = append(all, day)
		}
	}
	return all
}

// History is the past of a recording, by its path: its summary, or else what its snapshots give. That takes far longer.
type History string

// HasSummary reports whether the recorder has written one.
func (h History) HasSummary() bool {
	_, err := os.Stat(SummaryPath(string(h)))
	return !errors.Is(err, fs.ErrNotExist)
}

// Read implements longterm.Source.
func (h History) Read(ctx context.Context, q longterm.Query) ([]longterm.Interval, error) {
	if h.HasSummary() {
		return readSummary(ctx, SummaryPath(string(h)), q)
	}
	r, err := Open(string(h))
	if err != nil {
		return nil, err
	}
	defer r.Close()
	var all, group []longterm.Interval
	endGroup := func() {
		sum := longterm.Sum(group)
		sum.Trim()
		all, group = append(all, sum), nil
	}
	err = r.summarize(ctx, q.From, q.To, false, func(minute *longterm.Interval) {
		if group != nil && !minute.From.Truncate(q.Step).Equal(group[0].From.Truncate(q.Step)) {
			endGroup()
		}
		group = append(group, *minute)
	})
	if group != nil {
		endGroup()
	}
	return longterm.Fill(nil, all), err
}

// summarize passes on the minutes of a period. If it is cancelled, it passes on only whole ones.
func (r *Reader) summarize(ctx context.Context, from, to time.Time, private bool, each func(*longterm.Interval)) error {
	z, damage := longterm.NewSummarizer(private), error(nil)
	for s := range r.Between(from, to, func(err error) { damage = err }) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if minute := z.Add(s); minute != nil {
			each(minute)
		}
	}
	if minute := z.Finish(); minute != nil {
		each(minute)
	}
	return damage
}

// readSummary reads the days side by side.
func readSummary(ctx context.Context, dir string, q longterm.Query) ([]longterm.Interval, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	all := slices.Concat(minutes.list(entries), hours.list(entries), days.list(entries))
	slices.SortFunc(all, time.Time.Compare)
	all = slices.DeleteFunc(slices.Compact(all), func(day time.Time) bool {
		return !day.Before(q.To) || !day.Add(longterm.Day).After(q.From)
	})
	unzip, err := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxLineBytes))
	if err != nil {
		return nil, err
	}
	defer unzip.Close()
	found, failures := make([][]longterm.Interval, len(all)), make([]error, len(all))
	var workers safe.Workers
	var next atomic.Int64
	for range min(runtime.GOMAXPROCS(0), 4) {
		workers.Go(func() {
			for i := next.Add(1) - 1; i < int64(len(all)) && ctx.Err() == nil; i = next.Add(1) - 1 {
				found[i], failures[i] = dayReader{dir, all[i], q, unzip}.read()
			}
		})
	}
	workers.Wait()
	return slices.Concat(found...), cmp.Or(ctx.Err(), cmp.Or(failures...))
}

// dayReader answers a query from the files of one day.
type dayReader struct {
	dir   string
	day   time.Time
	query longterm.Query
	unzip *zstd.Decoder
}

// read takes the tier of the query first. Finer ones fill the ends, and hours stand in for minutes that are gone.
func (d dayReader) read() (found []longterm.Interval, failed error) {
	tiers := []tier{days, hours, minutes}
	switch {
	case d.query.Step < time.Hour:
		tiers = []tier{minutes, hours}
	case d.query.Step < longterm.Day:
		tiers = []tier{hours, minutes}
	}
	_, err := os.Stat(days.path(d.dir, d.day))
	isWhole := err == nil && !d.day.Before(d.query.From) && !d.day.Add(longterm.Day).After(d.query.To)
	for _, t := range tiers {
		more, err := d.readTier(t, found)
		found, failed = longterm.Fill(found, more), cmp.Or(failed, err)
		if isWhole && len(found) > 0 && err == nil {
			break
		}
	}
	return found, failed
}

// readTier returns the intervals of a file that are within the query, and not within what is known.
func (d dayReader) readTier(t tier, known []longterm.Interval) (found []longterm.Interval, failed error) {
	file, err := os.Open(t.path(d.dir, d.day))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	parts, _, cut := scan(file)
	if !errors.Is(cut, errTruncated) { // The recorder may be writing the last part right now.
		failed = cut
	}
	for i := range parts {
		p := &parts[i]
		isReplaced := t != minutes && slices.ContainsFunc(parts[i+1:], func(later partRef) bool {
			return later.From.Truncate(t.step).Equal(p.From.Truncate(t.step))
		})
		if isReplaced || p.From.Before(d.query.From) || p.To.After(d.query.To) || longterm.Overlaps(known, p.From, p.To) {
			continue
		}
		in, err := d.decode(p)
		if err != nil {
			failed = p.fault(err)
			continue
		}
		found = append(found, in)
	}
	if failed != nil {
		failed = fmt.Errorf("%s: %w", file.Name(), failed)
	}
	return found, failed
}

func (d dayReader) decode(p *partRef) (in longterm.Interval, err error) {
	lines := []struct {
		wanted bool
		decode func([]byte) error
	}{
		{true, func(text []byte) error { return json.Unmarshal(text, &in) }},
		{d.query.Work, func(text []byte) error { return json.Unmarshal(text, &in.Work) }},
		{d.query.Tables, func(text []byte) error { return json.Unmarshal(text, &in.Tables) }},
	}
	if len(p.Frames) < len(lines) {
		return in, errDamaged
	}
	at := p.at
	for i, line := range lines {
		size := p.Frames[i]
		if size < 0 || size > min(p.Size, maxLineBytes) {
			return in, errDamaged
		}
		if line.wanted {
			if err := d.decodeFrame(p.file, at, size, line.decode); err != nil {
				return in, err
			}
		}
		at += size
	}
	in.From, in.To = p.From, p.To
	return in, nil
}

func (d dayReader) decodeFrame(file *os.File, at, size int64, decode func([]byte) error) error {
	packed := make([]byte, size)
	if _, err := file.ReadAt(packed, at); err != nil {
		return fmt.Errorf("cannot be read: %w", err)
	}
	text, err := d.unzip.DecodeAll(packed, nil)
	if err != nil || checkLine(text) != nil || decode(bytes.TrimSpace(text)) != nil {
		return errDamaged
	}
	return nil
}
