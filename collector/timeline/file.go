package timeline

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model"
)

// event is an event with the place where it was read.
type event struct {
	errorlog.Event
	file *file
	// Of a flood of errors, only the first is kept.
	more  int
	until time.Time
}

func (e *event) line() int {
	if e.file.source.Fetched {
		return 0
	}
	return e.Number
}

// path is what the node of a file is known by, if it has no name.
func (f *file) path() string { return cmp.Or(f.container, f.name) }

// file is what one source tells of one node.
type file struct {
	source      *Source
	name        string
	container   string // if the source names the one that each line is from
	stem        string // of its path
	node        string // as given, or else as the log says
	events      []*event
	first, last time.Time
	server      bool // it has more than errors: a backup tool's log has not
	zoneless    bool
	part        bool // the source has the logs of other nodes too

	tally *errorlog.Tally // nil if another part of the source has it

	dropped  int // the oldest events, for want of room
	troubles int
	flood    map[string]*event // since the last event that was no error
}

const (
	maxEvents  = 30000 // of all files together; about a kilobyte each
	floodAfter = 2000  // errors in a file; before that they are kept one by one, so that copies of them can be recognised
)

// reading is the state of reading all sources.
type reading struct {
	zone    *time.Location
	until   Bound
	files   []*file
	skipped []Skipped
	kept    int
}

func (r *reading) read(ctx context.Context, s *Source) {
	before := len(r.files)
	err := r.readEvents(ctx, s)
	if pathError, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathError.Err
	}
	r.files = append(r.files[:before], slices.DeleteFunc(r.files[before:], func(f *file) bool { return !f.isLog() })...)
	var why string
	switch found := len(r.files) > before; {
	case err != nil && found:
		why = "read only in part: " + err.Error()
	case err != nil:
		why = err.Error()
	case !found:
		why = "it has no line of a MariaDB or MySQL error log"
	default:
		return
	}
	r.skipped = append(r.skipped, Skipped{model.Printable(s.Name, 300), model.Printable(why, 300)})
}

func (r *reading) readEvents(ctx context.Context, s *Source) error {
	in, err := s.Open()
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	extents, files := map[string]*errorlog.Extent{}, map[string]*file{}
	fileOf := func(container string) *file {
		if files[container] == nil {
			files[container] = r.begin(s, container)
		}
		return files[container]
	}
	defer func() {
		for _, container := range slices.Sorted(maps.Keys(extents)) {
			fileOf(container).cover(extents[container], r)
		}
	}()
	read := errorlog.ReadPasted
	if s.Fetched {
		read = errorlog.ReadEach
	}
	for e, err := range read(cancelable{ctx, in}, s.Zone, extents) {
		if err != nil {
			return err
		}
		if r.zone == nil && !e.At.IsZero() {
			r.zone = e.At.Location()
		}
		f := fileOf(e.Container)
		if name := e.OwnName(); name != "" && name != f.node && s.Node == "" {
			f = r.rename(f, name)
			files[e.Container] = f
		}
		r.add(f, &event{Event: e, file: f})
	}
	return nil
}

// rename names the node of a file. If it had another name and time has gone back, two logs were put into one file.
func (r *reading) rename(f *file, name string) *file {
	for i := len(f.events) - 1; i > 0 && f.node != "" && !f.source.Fetched && f.events[i].OwnName() == ""; i-- {
		if !f.events[i].At.Before(f.events[i-1].At.Add(-time.Second)) {
			continue
		}
		next := r.begin(f.source, f.container)
		next.node, next.part, f.part = name, true, true
		next.events, f.events = slices.Clone(f.events[i:]), f.events[:i]
		for _, e := range next.events {
			e.file = next
		}
		if last := f.events[i-1]; last.Kind == errorlog.Summary && last.Run.End == errorlog.EndVanished {
			last.Run.End = errorlog.Unended
		}
		f.cover(&errorlog.Extent{}, r)
		return next
	}
	f.node = name
	return f
}

func (r *reading) begin(s *Source, container string) *file {
	f := &file{source: s, name: model.Printable(s.Name, 300), node: model.Printable(s.Node, 64), flood: map[string]*event{}}
	f.container = container
	f.stem = stem(f.path())
	r.files = append(r.files, f)
	return f
}

func (r *reading) add(f *file, e *event) {
	started := e.Kind == errorlog.Summary && e.Run.Whole // perhaps only as far as its entrypoint
	f.server = f.server || started || (e.Kind != errorlog.Summary && e.Kind != errorlog.Trouble)
	if r.until.Dated() && r.zone != nil && len(f.events) > 0 {
		if until := r.until.In(r.zone, time.Time{}); e.At.After(until) && f.events[len(f.events)-1].At.After(until) {
			return // one later event shows that the log goes on
		}
	}
	if f.floods(e) {
		return
	}
	f.events = append(f.events, e)
	r.kept++
	if r.kept > maxEvents {
		longest := slices.MaxFunc(r.files, func(a, b *file) int { return len(a.events) - len(b.events) })
		n := (len(longest.events) + 3) / 4
		longest.events = slices.Delete(longest.events, 0, n)
		longest.dropped += n
		clear(longest.flood)
		r.kept -= n
	}
}

// cover notes the period of a file that has been read, which goes beyond its events.
func (f *file) cover(x *errorlog.Extent, r *reading) {
	f.server, f.zoneless = cmp.Or(f.server, x.Stamped, x.BySST), x.Zoneless
	f.tally = x.Tally
	if f.source.Counts != "" && f.container == "" {
		f.tally = errorlog.Count(f.source.Counts, f.source.Zone, true)
	}
	if x.Rewound {
		f.events = inOrderOfRuns(f.events)
	}
	if !f.part {
		f.first, f.last = x.First, x.Last
	}
	for _, e := range f.events {
		if f.first.IsZero() || !e.At.IsZero() && e.At.Before(f.first) {
			f.first = e.At
		}
		if e.At.After(f.last) {
			f.last = e.At
		}
	}
	for _, e := range f.events {
		e.At = cmp.Or(e.At, f.first) // an entrypoint writes before the first time
	}
	if f.dropped > 0 && len(f.events) > 0 {
		f.first = f.events[0].At
	}
	if r.zone == nil && !f.first.IsZero() {
		r.zone = f.first.Location()
	}
}

func (f *file) isLog() bool {
	return f.server || slices.ContainsFunc(f.events, func(e *event) bool {
		return e.Cause != nil || (e.Level == errorlog.Error && serverWords().MatchString(e.Text))
	})
}

// serverWords tell a server's error that has lost its time from that of another program.
var serverWords = lazy.Regexp(`(?i)wsrep|innodb|mysql|maria|galera|gcomm|\b[SI]ST\b|(slave|replica) SQL`)

// floods counts an error that only repeats one before, once the file has had very many.
func (f *file) floods(e *event) bool {
	if e.Kind != errorlog.Trouble {
		clear(f.flood)
		return false
	}
	f.troubles++
	if f.troubles < floodAfter {
		return false
	}
	key := errorlog.Shape(e.Text)
	if f.flood[key] == nil && len(f.flood) > maxShapes {
		key = "" // all others
	}
	first := f.flood[key]
	if first == nil {
		f.flood[key] = e
		return false
	}
	first.more, first.until = first.more+1, e.At
	// The others may hide a flood of their own, which a new start gives a place. Each takes more errors than the last.
	if key == "" && first.more > f.troubles/10 {
		clear(f.flood)
	}
	return true
}

const maxShapes = 50

// cut drops the events after a moment, and reports whether there were any. The run of that moment has not ended.
func (f *file) cut(until time.Time) bool {
	n := slices.IndexFunc(f.events, func(e *event) bool { return e.At.After(until) })
	if !f.last.After(until) {
		return false
	}
	if n < 0 {
		n = len(f.events)
	}
	later := n < len(f.events)
	f.events, f.last = f.events[:n], until
	if f.first.After(until) {
		f.first, f.last = time.Time{}, time.Time{}
	}
	if n > 0 && f.events[n-1].Kind != errorlog.Summary {
		run := &errorlog.Run{Last: until, Joined: true}
		for i := n - 1; i >= 0 && f.events[i].Kind != errorlog.Summary; i-- {
			run.Start, run.Whole = f.events[i].Line, run.Whole || f.events[i].Kind == errorlog.Started
		}
		end := errorlog.Event{Kind: errorlog.Summary, Line: errorlog.Line{Number: f.events[n-1].Number, At: until}, Run: run}
		f.events = append(f.events, &event{Event: end, file: f})
	}
	return later
}

// cancelable lets an interrupt end the reading of a long stretch without events.
type cancelable struct {
	ctx context.Context
	in  io.Reader
}

// Read implements io.Reader.
func (c cancelable) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.in.Read(p)
}
