package sides

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
)

// Side is what one node has written since a fork, and the others lack.
type Side struct {
	Node    string `json:"node"`
	History string `json:"history,omitempty"`
	// Gaps are the seqnos that could not be read, and may be its own. If the fork is unknown, the first begins at 0.
	Gaps         writeset.Ranges         `json:"gaps,omitempty"`
	Unread       string                  `json:"unread,omitempty"` // why nothing could be read
	Notes        []string                `json:"notes,omitempty"`
	Transactions []*writeset.Transaction `json:"-"` // in order
	// WholeSize estimates the bytes of all its transactions if they exceed the Limit. It is 0 otherwise, and not saved.
	WholeSize int64 `json:"-"`

	source   *Source
	own      Latest
	has      writeset.Ranges         // the seqnos that were read, from just before the fork on
	ids      map[int64]uint64        // of those of them that have one
	issued   map[writeset.Issue]bool // its schema changes, also from before the fork
	fork     int64                   // 0 if unknown
	lastRead int64
	lacks    int64 // see writeset.Reader
	// founded: it began a history of its own, on data that no write-set shows. That may have been a backup.
	founded bool
}

// Compare reads all sources at once. fork is the first seqno at which they differ, or 0 to find that out.
func Compare(ctx context.Context, fork int64, sources ...*Source) []*Side {
	logged, at := forkInLogs(sources)
	fork = cmp.Or(fork, logged)
	all := make([]*Side, len(sources))
	var reading safe.Group
	for i, source := range sources {
		all[i] = &Side{Node: source.Name, source: source, fork: fork, own: Latest{Limit: Limit()}}
		all[i].ids, all[i].issued = map[int64]uint64{}, map[writeset.Issue]bool{}
		source.parted = at
		reading.Go(func() { all[i].read(ctx) })
	}
	reading.Wait()
	for i, s := range all {
		reading.Go(func() { s.keepOwn(slices.Concat(all[:i], all[i+1:])) })
	}
	reading.Wait()
	for _, s := range all {
		s.own, s.ids = Latest{}, nil // a plan needs the memory
	}
	return all
}

// forkInLogs returns zeros unless the error logs show where each two nodes parted, within one history.
func forkInLogs(sources []*Source) (fork int64, before time.Time) {
	for i, a := range sources {
		for _, b := range sources[:i] {
			var found *history.Fork
			if a.history == b.history {
				found = splitbrain.Compare(a.Log, b.Log)
			}
			if found == nil {
				return 0, time.Time{}
			}
			if fork == 0 || found.Seqno < fork {
				fork, before = found.Seqno, found.At().Add(-time.Minute)
			}
		}
	}
	return fork, before
}

func (s *Side) read(ctx context.Context) {
	r := &writeset.Reader{}
	r.Each = func(t *writeset.Transaction) {
		if t.Issue != (writeset.Issue{}) {
			s.issued[t.Issue] = true
		}
		if t.Ordinal == 0 && t.Seqno >= s.fork-1 {
			s.has.Add(t.Seqno)
			if t.ID != 0 {
				s.ids[t.Seqno] = t.ID
			}
		}
		if t.Writes() && mayFollow(t, s.fork-1, r.Has.Span().Last) {
			s.own.Add(t)
		}
	}
	notes, err := s.readSource(ctx, r)
	// One that has stopped before the fork has nothing of its own. A restored backup has no gcache to show that.
	endsBefore := 0 < s.source.Last && s.source.Last < s.fork
	if err != nil && !endsBefore {
		s.Unread = model.Printable(err.Error(), 400)
	}
	s.Notes, s.History, s.lastRead = notes, r.History, r.Has.Span().Last
	if s.source.Last <= 0 { // no server or grastate.dat says where it ends
		s.lacks = r.Lacks
	}
	if len(r.Has) == 0 && !history.IsSet(s.History) { // a start that has failed leaves such a gcache
		s.History = ""
	}
}

func (s *Side) readSource(ctx context.Context, r *writeset.Reader) (notes []string, err error) {
	return s.source.read(ctx, r, func() bool { return s.fork > 0 && r.Has.Span().First > s.fork })
}

// mayFollow reports whether a transaction can have been written since the fork. last is the highest seqno read.
func mayFollow(t *writeset.Transaction, fork, last int64) bool {
	if t.Local {
		fork-- // it needs no seqno of its own
	}
	return t.Seqno >= fork || (t.Ordinal > 0 && t.Seqno >= last)
}

// shares reports whether a transaction of another side is also this one's.
func (s *Side) shares(t *writeset.Transaction) bool {
	if t.Ordinal > 0 {
		return !t.Local && s.issued[t.Issue]
	}
	return t.ID != 0 && s.ids[t.Seqno] == t.ID
}

// keepOwn drops what all others have too, and finds the gaps.
func (s *Side) keepOwn(others []*Side) {
	fork := int64(math.MaxInt64)
	for _, other := range others {
		fork = min(fork, s.forkFrom(other))
	}
	shared := func(t *writeset.Transaction) bool {
		lacks := func(other *Side) bool { return !other.shares(t) }
		return !mayFollow(t, fork, s.lastRead) || !slices.ContainsFunc(others, lacks)
	}
	latest, dropped := s.own.Result()
	s.Transactions = slices.DeleteFunc(latest, shared)
	since := writeset.Range{First: fork, Last: max(s.source.Last, s.lastRead, s.lacks)}
	s.findGaps(since)
	if dropped == nil {
		return
	}
	// Unreplicated writes may have been dropped before it, under the same seqno.
	boundary := &writeset.Transaction{Seqno: dropped.Seqno, Ordinal: dropped.Ordinal, Local: dropped.Ordinal > 0}
	if mayFollow(boundary, fork, s.lastRead) {
		s.noteExcess(since, max(dropped.Seqno, fork))
	}
}

// noteExcess makes a gap of the side's seqnos up to one, which did not fit.
func (s *Side) noteExcess(since writeset.Range, dropped int64) {
	s.has, since.Last = s.has.Above(dropped), max(since.Last, dropped)
	s.findGaps(since)
	// own.Size may include what came before the fork, so the seqnos give a second estimate.
	timesTheLimit := float64(since.Last-since.First+1) / float64(max(since.Last-dropped, 1))
	s.WholeSize = min(s.own.Size, int64(timesTheLimit*float64(s.own.Limit)))
	s.Notes = append(s.Notes, fmt.Sprintf("%s has more writes than the limit of %s, so those up to seqno %d are left "+
		"out. With a larger GOMEMLIMIT, salvage reads them from copies of the files: see --lost and --kept.",
		s.Node, humanize.Bytes(s.own.Limit), dropped))
}

func (s *Side) findGaps(since writeset.Range) {
	// Binary logs have no views.
	s.Gaps = slices.DeleteFunc(s.has.Lacking(since), func(gap writeset.Range) bool {
		return gap.First > 0 && s.source.Log.Writes(gap.First, gap.Last) == 0
	})
}

// forkFrom returns a seqno below which the side has nothing of its own, or 0 if none is known.
func (s *Side) forkFrom(other *Side) int64 {
	if s.History != other.History && s.History != "" && other.History != "" {
		if log := other.source.Log; foundedOn(log, s.History) && log.FormerExact {
			return log.Former.Seqno + 1
		}
		if foundedOn(s.source.Log, other.History) {
			s.founded = true
			return 1
		}
		return 0
	}
	// A log that does not reach back far enough dates the fork too late.
	own, theirs := s.ids[s.fork-1], other.ids[s.fork-1]
	differedBefore := own != 0 && theirs != 0 && own != theirs
	if s.fork > 0 && !differedBefore {
		return s.fork
	}
	return s.afterLastShared(other)
}

// foundedOn reports whether a node began its history with data of another. What a joiner had before, it has discarded.
func foundedOn(log *splitbrain.Log, history string) bool {
	return log != nil && log.Founded != nil && log.Former.UUID == history
}

// Counterpart returns the member with which to compare the writes of a node. If the cluster has a new history, only
// the log of its founder says where that left the node's.
func Counterpart(donors []*model.Node, logs map[string]*splitbrain.Log, history string) *model.Node {
	if i := slices.IndexFunc(donors, func(n *model.Node) bool { return foundedOn(logs[n.ID], history) }); i >= 0 {
		return donors[i]
	}
	return slices.MinFunc(donors, judge.BySeniority)
}

// afterLastShared ends at the first difference: nodes that have rejoined by IST share later write-sets again.
func (s *Side) afterLastShared(other *Side) (fork int64) {
	for _, seqno := range slices.Sorted(maps.Keys(s.ids)) {
		switch own, theirs := s.ids[seqno], other.ids[seqno]; {
		case own == 0 || theirs == 0:
		case own != theirs:
			return fork
		default:
			fork = seqno + 1
		}
	}
	return fork
}

// ForkUnknown reports whether nothing has shown where the side's own writes begin.
func (s *Side) ForkUnknown() bool { return len(s.Gaps) > 0 && s.Gaps[0].First == 0 }

// Missing describes the gaps, or is empty.
func (s *Side) Missing() string {
	switch {
	case s.Unread != "":
		return "its write-sets could not be read: " + strings.TrimSuffix(s.Unread, ".")
	case len(s.Gaps) == 0:
		return ""
	case s.ForkUnknown():
		return "the start of the split is unknown, so some may be missing, or older than it"
	}
	return "the write-sets " + s.Gaps.String() + " could not be read"
}

// Line sums the side up. That nothing was found is no proof that there is nothing.
func (s *Side) Line() string {
	switch nothingFound := len(s.Transactions) == 0; {
	case nothingFound && s.Missing() != "":
		return "unknown: none found, but " + s.Missing()
	case nothingFound && s.founded:
		return "unknown: no writes since it began its own history, but its data from before that is not compared"
	}
	sum := writeset.NewSummary()
	for _, t := range s.Transactions {
		sum.Add(t)
	}
	sum.Finish(false)
	return strings.TrimSuffix(sum.Line()+"; "+s.Missing(), "; ")
}
