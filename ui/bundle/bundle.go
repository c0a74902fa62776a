package bundle

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
)

// Source is the input of a bundle.
type Source struct {
	// Past yields the snapshots in the order in which they were taken, each with only its new events.
	Past iter.Seq[*model.Snapshot]
	// Since is the earliest time of log lines and actions to include; zero means the first snapshot.
	Since   time.Time
	Cluster string           // name in the audit log; "" for the name in the snapshots
	Hosts   *inventory.Hosts // for reading error logs; may be nil
	Audit   *actions.Audit   // may be nil
	Plain   bool             // keep statement literals, user names and client hosts
	// Growing says that a recorder still writes the snapshots, and holds back the newest.
	Growing bool
}

// Summary describes a bundle that was written.
type Summary struct {
	Path      string
	From, To  time.Time
	Snapshots int
	Missing   []string // what could not be collected, and why
}

// bundle accumulates the contents of the archive.
type bundle struct {
	Source
	Summary
	redactor *privacy.Redactor // nil if Plain
	entries  []entry
	last     *model.Snapshot
	files    []file

	// The summary is derived from these.
	firstSnapshot time.Time
	earliest      time.Time               // of all snapshots; not that of the first if the clock was set back
	troubles      []trouble               // the findings that hurt clients
	watched       map[model.FindingID]int // where those of the last snapshot are in troubles
	synced        sightings
	account       timeline.Account
	unreadLogs    []string
	runs          []actions.PastRun
	notes         []hostnotes.Note
}

type file struct{ name, about, text string }

// ErrEmpty is the error for a period without snapshots.
var ErrEmpty = errors.New("there is nothing to bundle: no snapshot was taken in that time")

// Write writes a bundle to a new file.
func Write(ctx context.Context, path string, s Source) (*Summary, error) {
	b := &bundle{Source: s, Summary: Summary{Path: path}}
	if !s.Plain {
		b.redactor = privacy.NewRedactor()
	}
	if _, err := os.Lstat(path); err == nil { // fail before doing the work
		return nil, &os.PathError{Op: "write", Path: path, Err: os.ErrExist}
	}
	dir, err := os.MkdirTemp("", "galeratop-bundle-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	recording := filepath.Join(dir, "recording.gtr")
	if err := b.collect(ctx, recording); err != nil {
		return nil, err
	}
	out, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	err = writeArchive(out, folderFor(path), b.To, b.files, recording)
	if err = errors.Join(err, out.Close()); err != nil {
		return nil, errors.Join(err, os.Remove(path))
	}
	return &b.Summary, nil
}

func (b *bundle) collect(ctx context.Context, recording string) error {
	if err := b.record(ctx, recording); err != nil {
		return err
	}
	if b.Growing {
		b.Missing = append(b.Missing, "the time after "+b.clock(b.To)+": the recorder writes its file once a minute")
	}
	if err := b.readAudit(); err != nil {
		b.Missing = append(b.Missing, "the audit log: "+err.Error())
	}
	b.readLogs(ctx)
	b.readEvidence()
	findings, err := json.MarshalIndent(b.last.Findings, "", "  ")
	if err != nil {
		return err
	}
	b.files = append([]file{
		{"timeline.md", "", b.timeline()}, {"findings.json", "", string(findings) + "\n"}, {"variables.md", "", variables(b.last)},
	}, b.files...)
	if b.redactor != nil {
		for i := range b.files {
			b.files[i].text = b.redactor.Homes(b.files[i].text)
		}
	}
	return ctx.Err()
}

// record writes the snapshots to a recording and adds their events to the timeline.
func (b *bundle) record(ctx context.Context, path string) error {
	w, err := record.Append(path)
	if err != nil {
		return err
	}
	number := uint64(0)
	// Reading and masking take about as long as writing does, so they get a core of their own.
	for s := range safe.Ahead(b.shownPast, 4) {
		if ctx.Err() != nil {
			break
		}
		b.cover(s)
		// Event numbers start over whenever the recorder restarts.
		numbered := *s
		numbered.Events = slices.Clone(s.Events)
		for i := range numbered.Events {
			number++
			numbered.Events[i].Number = number
		}
		b.entries = append(b.entries, events(&numbered)...)
		if err := w.Add(&numbered); err != nil {
			return errors.Join(err, w.Close())
		}
		b.watch(s)
		b.last = s
		b.Snapshots++
	}
	if err := errors.Join(ctx.Err(), w.Close()); err != nil {
		return err
	}
	if b.last == nil {
		return ErrEmpty
	}
	return nil
}

// shownPast yields the snapshots as the bundle has them.
func (b *bundle) shownPast(yield func(*model.Snapshot) bool) {
	for s := range b.Past {
		if b.redactor != nil {
			s = b.masked(s)
		}
		if !yield(s) {
			return
		}
	}
}

// cover widens the period to the next snapshot. It notes who serves, where the recording begins or has a gap, and
// where its clock goes back.
func (b *bundle) cover(s *model.Snapshot) {
	switch {
	case b.last == nil:
		b.From, b.firstSnapshot, b.synced = cmp.Or(b.Since, s.At), s.At, sightings{}
		what := "the recording begins: " + verdict(s)
		b.entries = append(b.entries, entry{at: s.At, level: s.Headline.Level, source: sourceSelf, what: what})
	case s.At.Round(0).Before(b.last.At):
		what := "the recorder's clock was set back from " + b.last.At.Local().Format(time.DateTime) +
			": what it saw until then came before this row"
		b.entries = append(b.entries, entry{at: s.At, source: sourceSelf, what: what})
	case s.At.Sub(b.last.At) > 10*max(s.Interval, time.Second):
		what := "the recording goes on; it has nothing from " + b.clock(b.last.At) + " until now"
		b.entries = append(b.entries, entry{at: s.At, source: sourceSelf, what: what})
	}
	if b.last == nil || s.At.Before(b.earliest) {
		b.earliest = s.At
	}
	if s.At.Before(b.From) {
		b.From = s.At
	}
	b.To = latest(b.To, s.At)
	b.synced.add(s, b.last)
}

// WithEventsAfter returns a copy of s with only the events numbered above last, and the highest number seen.
func WithEventsAfter(s *model.Snapshot, last uint64) (*model.Snapshot, uint64) {
	out := *s
	i := slices.IndexFunc(s.Events, func(e model.Event) bool { return e.Number > last })
	if i < 0 {
		out.Events = nil
		return &out, last
	}
	out.Events = s.Events[i:]
	return &out, out.Events[len(out.Events)-1].Number
}
