package record

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/goccy/go-json"
	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/model/longterm"
)

// MaxSummaryBytes caps a summary. Past it, the oldest days lose their minutes first.
const MaxSummaryBytes = 300_000_000

// hourlyGrowth is the room that is left for the time until the cap is looked at again.
const hourlyGrowth = 10_000_000

// SummaryWriter appends to a summary. The lock of the recording keeps other writers away.
type SummaryWriter struct {
	dir      string
	like     fs.FileInfo // the recording: whoever may read that may read its summary
	zip      *zstd.Encoder
	maxBytes int64
	last     head               // of the minute that was written last; zero if there is none
	checked  map[tier]time.Time // the day whose file is known to end with a whole part
	// Lazy does not wait for the disk, for minutes that can be made again.
	Lazy bool
}

// AppendSummary opens or creates the summary of a recording that exists.
func AppendSummary(recording string) (*SummaryWriter, error) {
	like, err := os.Stat(recording)
	if err != nil {
		return nil, err
	}
	w := &SummaryWriter{dir: SummaryPath(recording), like: like, maxBytes: MaxSummaryBytes, checked: map[tier]time.Time{}}
	if w.zip, err = zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<17),
		zstd.WithLowerEncoderMem(true)); err != nil {
		return nil, err
	}
	if err := os.Mkdir(w.dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	entries, err := os.ReadDir(w.dir)
	if err != nil {
		return nil, err
	}
	searchable := (like.Mode().Perm() & 0o444) >> 2 // by whoever may read
	w.share(w.dir, like.Mode().Perm()|searchable)
	for _, day := range slices.Backward(minutes.list(entries)) {
		if parts := partsOf(minutes.path(w.dir, day)); len(parts) > 0 && !day.After(time.Now()) {
			w.last = parts[len(parts)-1].head
			break
		}
	}
	return w, nil
}

func partsOf(path string) []partRef {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }() // it was only read
	parts, _, _ := scan(file)
	return parts
}

// share leaves a file private if it cannot get the recording's group.
func (w *SummaryWriter) share(path string, mode fs.FileMode) {
	if stat, ok := w.like.Sys().(*syscall.Stat_t); ok && os.Chown(path, -1, int(stat.Gid)) == nil {
		_ = os.Chmod(path, mode) // it may be another member's
	}
}

// End returns when the minute that was written last ends, or zero.
func (w *SummaryWriter) End() time.Time { return w.last.To }

// Add appends a minute. Before that, it sums up the hour and the day that have ended.
func (w *SummaryWriter) Add(minute *longterm.Interval) error {
	var failed error
	hasEnded := func(t tier) bool {
		return !w.last.From.IsZero() && !w.last.From.Truncate(t.step).Equal(minute.From.Truncate(t.step))
	}
	if hasEnded(hours) {
		failed = errors.Join(w.sumUp(hours, minutes), w.prune())
	}
	if hasEnded(days) {
		failed = cmp.Or(failed, w.sumUp(days, hours))
	}
	if failed == nil { // or else the next minute tries again
		w.last = head{From: minute.From, To: minute.To}
	}
	return cmp.Or(w.append(minutes, minute), failed)
}

func (w *SummaryWriter) sumUp(t, from tier) error {
	start := w.last.From.Truncate(t.step)
	q := longterm.Query{From: start, To: start.Add(t.step), Step: from.step, Work: true, Tables: true}
	all, _ := readSummary(context.Background(), w.dir, q) // What is damaged stays a gap.
	if len(all) == 0 {
		return nil
	}
	sum := longterm.Sum(all)
	sum.Trim()
	return w.append(t, &sum)
}

func (w *SummaryWriter) append(t tier, in *longterm.Interval) (failed error) {
	part, err := w.encode(in)
	if err != nil {
		return err
	}
	day := in.From.Truncate(longterm.Day)
	file, err := os.OpenFile(t.path(w.dir, day), os.O_CREATE|os.O_RDWR|os.O_APPEND|syscall.O_NOFOLLOW, 0o600)
	if err != nil {
		return err
	}
	defer func() { failed = cmp.Or(failed, file.Close()) }()
	if !w.checked[t].Equal(day) {
		w.share(file.Name(), w.like.Mode().Perm())
		if err := dropTruncated(file); err != nil {
			return err
		}
	}
	delete(w.checked, t)
	if _, err := file.Write(part); err != nil {
		return err
	}
	w.checked[t] = day
	if w.Lazy {
		return nil
	}
	return file.Sync()
}

// dropTruncated removes a last part that a crash or a full disk has cut.
func dropTruncated(file *os.File) error {
	_, end, cut := scan(file)
	if _, unread := errors.AsType[*os.PathError](cut); unread || errors.Is(cut, errNewer) {
		return fmt.Errorf("%s was left unchanged: %w", file.Name(), cut)
	}
	return file.Truncate(end)
}

func (w *SummaryWriter) encode(in *longterm.Interval) ([]byte, error) {
	graphs, err1 := json.Marshal(in)
	work, err2 := json.Marshal(&in.Work)
	tables, err3 := json.Marshal(in.Tables)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	h := head{Version: formatVersion, From: in.From, To: in.To}
	var packed []byte
	for _, line := range [][]byte{graphs, work, tables} {
		packed = w.zip.EncodeAll(append(line, '\n'), packed)
		h.Frames = append(h.Frames, int64(len(packed))-h.Size)
		h.Lines, h.Size = h.Lines+1, int64(len(packed))
	}
	frame, err := frameOf(h)
	return append(frame, packed...), err
}

// prune removes the oldest files past their number, and then past the cap. It never takes the last two of a tier, from
// which the next hour and day are summed up.
func (w *SummaryWriter) prune() error {
	entries, err := os.ReadDir(w.dir)
	if err != nil {
		return err
	}
	size := func(path string) int64 {
		if info, err := os.Stat(path); err == nil {
			return info.Size()
		}
		return 0
	}
	total, tiers := int64(0), []tier{minutes, hours, days}
	for _, t := range tiers {
		for _, day := range t.list(entries) {
			total += size(t.path(w.dir, day))
		}
	}
	for _, t := range tiers {
		kept := t.list(entries)
		for ; len(kept) > t.days || (len(kept) > 2 && total+hourlyGrowth > w.maxBytes); kept = kept[1:] {
			total -= size(t.path(w.dir, kept[0]))
			if err := os.Remove(t.path(w.dir, kept[0])); err != nil {
				return err
			}
		}
	}
	return nil
}
