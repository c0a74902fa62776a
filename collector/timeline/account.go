package timeline

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
)

// Source is a log, or a part of one.
type Source struct {
	Name      string         // the path, or where else it is from
	Node      string         // whose log it is; "" leaves that to its content and name
	Zone      *time.Location // of times that have none
	ZoneKnown bool           // and not just assumed
	Truncated bool           // its beginning was not fetched
	Fetched   bool           // from its host, just now and filtered: Name is the node's, and line numbers mean nothing
	Counts    string         // of the warnings that the host has filtered out: see errorlog.Count
	Open      func() (io.ReadCloser, error)
}

// Fetched returns the source for what a node's host has sent of its log.
func Fetched(node, text string, zone *time.Location, truncated bool) Source {
	return Source{
		Name: node, Zone: zone, ZoneKnown: true, Truncated: truncated, Fetched: true,
		Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil },
	}
}

// Options say what to tell of the logs.
type Options struct {
	Zone         *time.Location // in which times are shown and bounds are meant; nil: that of the first log
	Since, Until Bound
	Now          time.Time           // from which bounds count back; zero: the end of the logs
	All          bool                // fold nothing
	Redact       func(string) string // see Teller
	Running      []string            // nodes that are known to be in a Primary Component now
	Missing      []string            // sentences about logs that could not be had
	Kills        []Kill              // from the audit log
}

// Version is that of the JSON form of an Account. Fields are added without a change of it.
const Version = 1

// Account is what the logs tell together.
type Account struct {
	Version     int          `json:"version"`
	Zone        string       `json:"zone"`
	Nodes       []Node       `json:"nodes"`
	Entries     []Entry      `json:"timeline"`
	Conclusions []Conclusion `json:"conclusions"`
	Skipped     []Skipped    `json:"skipped,omitempty"`
	// Interruptions are those of the whole logs, in the order in which they began.
	Interruptions []Interruption `json:"-"`
}

// Node sums up the log of a node. The counts are of the period asked for.
type Node struct {
	Name         string    `json:"name"`
	Files        []string  `json:"files"`
	From         time.Time `json:"from,omitzero"`
	To           time.Time `json:"to,omitzero"`
	Starts       int       `json:"starts"`
	FailedStarts int       `json:"failed_starts"`
	Views        int       `json:"views"`
	Excerpt      bool      `json:"excerpt,omitempty"` // its files show no start
}

// Skipped is a source that could not be read, or not to its end.
type Skipped struct {
	File string `json:"file"`
	Why  string `json:"why"`
}

// Topic says what a conclusion is about.
type Topic string

// The topics.
const (
	TopicFailedStart Topic = "failed-start"
	TopicNotJoined   Topic = "not-joined"      // the log ends in a start that is in trouble
	TopicTransfer    Topic = "failed-transfer" // as far as only the donor's log shows it
	TopicError       Topic = "error"           // the log does not show what came of it
	TopicWarnings    Topic = "warnings"        // lines of one pattern that are not on the timeline
	TopicCrash       Topic = "crash"
	TopicKilled      Topic = "killed"
	TopicVote        Topic = "vote"
	TopicLink        Topic = "link"
	TopicParted      Topic = "parted"
	TopicTwoGroups   Topic = "two-primaries" // without proof that the data differs
	TopicNewHistory  Topic = "new-history"
	TopicNoParting   Topic = "no-parting-shown"
	TopicUndecided   Topic = "parting-unknown"
	TopicLeftLast    Topic = "left-last" // one node can be named
	TopicEnd         Topic = "end"       // none can
	TopicClock       Topic = "clock"
	TopicGap         Topic = "not-covered"
)

// Conclusion says what events mean.
type Conclusion struct {
	Topic    Topic       `json:"topic"`
	Level    model.Level `json:"level"`
	Nodes    []string    `json:"nodes,omitempty"`
	At       time.Time   `json:"at,omitzero"`
	Until    time.Time   `json:"until,omitzero"`
	Count    int         `json:"count,omitempty"`
	Cause    string      `json:"cause,omitempty"`
	Seqno    *int64      `json:"seqno,omitempty"`
	Text     string      `json:"text"`
	Evidence []Quote     `json:"evidence,omitempty"`
	Advice   string      `json:"advice,omitempty"`

	Grade  model.Grade   `json:"grade,omitempty"` // of Cause
	Rivals []model.Rival `json:"rivals,omitempty"`

	laterSide []string // the nodes that went their own way, if histories parted
	lost      *Loss
}

// setCause takes nil for a cause that is not known.
func (c *Conclusion) setCause(cause *errorlog.Cause) {
	c.Cause, c.Advice, c.Grade, c.Rivals = "", "", "", nil
	if cause == nil {
		return
	}
	c.Cause, c.Advice, c.Grade, c.Rivals = cause.ID, cause.Cure, cause.Grade(), cause.Rivals
	if cause.Effect == model.EffectRebuild || cause.Effect == model.EffectRemove {
		c.Advice += " " + unjudged
	}
}

// unjudged follows a cure that can lose data. The judge needs the cluster as it is now, which logs do not show.
const unjudged = "Logs cannot show whether another node has the data now: galeratop recover checks that first."

// Quote is a line of a log.
type Quote struct {
	Node string `json:"node"`
	File string `json:"file"`
	Line int    `json:"line,omitempty"`
	Text string `json:"text"`
}

// ErrNoLog is returned, with an Account that says what was skipped, if no source is a log.
var ErrNoLog = errors.New("no error log")

// ErrPeriod is returned for bounds in the wrong order.
var ErrPeriod = errors.New("the period ends before it begins")

// study is the work on the logs of all nodes.
type study struct {
	Options
	nodes  []*node
	since  time.Time
	until  time.Time                 // zero without a bound
	cut    bool                      // events after Until were left out
	reason map[*errorlog.Run]*reason // of runs that ended badly
}

// Read reads the sources one after the other. Its memory is bounded: of very many events it keeps the latest.
func Read(ctx context.Context, sources []Source, o Options) (*Account, error) {
	r := reading{zone: o.Zone, until: o.Until}
	for i := range sources {
		r.read(ctx, &sources[i])
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	a := &Account{Version: Version, Skipped: r.skipped, Entries: []Entry{}}
	if len(r.files) == 0 {
		return a, ErrNoLog
	}
	s := &study{Options: o}
	s.Zone = cmp.Or(r.zone, time.UTC)
	if err := s.limit(r.files); err != nil {
		return nil, err
	}
	s.nodes = nodesOf(r.files)
	s.explain()
	for _, n := range s.nodes {
		a.Nodes = append(a.Nodes, s.sum(n))
	}
	a.Zone, a.Entries = zoneName(s.Zone, a.Nodes[0].To), append(a.Entries, s.entries()...)
	lines := s.lineage()
	partings := lines.partings()
	told := slices.Concat(s.failures(), s.failedTransfers(), s.votes())
	told = slices.Concat(told, s.looseErrors(told), s.warnings(a.Entries))
	a.Conclusions = slices.Concat(told, lines.links(), partings, lines.ending(partings), lines.clocks(),
		s.gaps(lines.absent()))
	a.Interruptions = together(s.interruptions(partings))
	return a, nil
}

// limit resolves the bounds and drops what is later than Until. What is before Since stays: it explains what follows.
func (s *study) limit(files []*file) error {
	end := s.Now
	for _, f := range files {
		if s.Now.IsZero() && f.last.After(end) {
			end = f.last
		}
	}
	s.since = s.Since.In(s.Zone, end)
	until := s.Until.In(s.Zone, end)
	s.until = until
	if until.IsZero() {
		return nil
	}
	if until.Before(s.since) {
		return ErrPeriod
	}
	for _, f := range files {
		s.cut = f.cut(until) || s.cut
	}
	return nil
}

func (s *study) sum(n *node) Node {
	out := Node{Name: n.name, From: s.local(n.first()), To: s.local(n.last()), Excerpt: n.isExcerpt()}
	for _, f := range n.files {
		out.Files = append(out.Files, f.name)
	}
	for _, e := range n.events {
		switch {
		case !s.wanted(e.At):
		case e.Kind == errorlog.Viewed && !e.View.FromSST:
			out.Views++
		case e.Kind == errorlog.Summary && e.Run.Failed():
			out.FailedStarts++
			out.Starts++
		case e.Kind == errorlog.Summary && e.Run.Whole:
			out.Starts++
		}
	}
	return out
}

func (s *study) wanted(at time.Time) bool { return !at.Before(s.since) }

func (s *study) local(at time.Time) time.Time {
	if at.IsZero() {
		return at
	}
	return at.In(s.Zone)
}

func (s *study) stamp(at time.Time) string {
	if at.IsZero() {
		return "an unknown time"
	}
	return at.In(s.Zone).Format(time.DateTime)
}

func (s *study) quote(n *node, e *event) Quote {
	return Quote{n.name, e.file.name, e.line(), s.teller().Quote(&e.Line)}
}

func (s *study) teller() *Teller { return &Teller{Redact: s.Redact} }

func zoneName(zone *time.Location, at time.Time) string {
	zone = cmp.Or(zone, time.UTC)
	if name := zone.String(); name != "" && zone != time.Local {
		return name
	}
	if _, offset := at.In(zone).Zone(); offset == 0 {
		return "UTC"
	}
	return at.In(zone).Format("UTC-07:00")
}
