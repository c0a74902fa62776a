package timeline

import (
	"cmp"
	"regexp"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
)

// Entry is an event on the timeline. If it is repeated, it stands at its first time.
type Entry struct {
	At    time.Time     `json:"at,omitzero"`
	Node  string        `json:"node"`
	Kind  errorlog.Kind `json:"kind"`
	Level model.Level   `json:"level"`
	Text  string        `json:"text"`
	Cause string        `json:"cause,omitempty"`
	Count int           `json:"count"`
	Until time.Time     `json:"until,omitzero"`
	File  string        `json:"file"`
	Line  int           `json:"line,omitempty"`

	key string // the same for repeats
}

// The kinds of entries that tell how a run ended, beside those of the events.
const (
	KindFailedStart errorlog.Kind = "failed-start"
	KindKilled      errorlog.Kind = "killed"
)

const (
	// sameMoment is how far apart the lines about one thing may be, in one log or in several.
	sameMoment = 2 * time.Second
	// foldWithin is the longest pause in a series of repeats. Failed starts are one series however far apart.
	foldWithin = 15 * time.Minute
	maxCycle   = 24 // entries in a sequence that is repeated
)

func (s *study) entries() []Entry {
	lists := make([][]Entry, len(s.nodes))
	for i, n := range s.nodes {
		lists[i] = s.tell(n)
		if !s.All {
			lists[i] = foldCycles(foldTroubles(lists[i]))
		}
	}
	return interleave(lists, func(e Entry) time.Time { return e.At })
}

// tell words the events of a node. A failed start is one entry, unless all is asked for.
func (s *study) tell(n *node) (out []Entry) {
	teller, runFrom := s.teller(), 0
	for _, e := range n.events {
		w, told := teller.Tell(&e.Event)
		entry := Entry{
			At: s.local(e.At), Node: n.name, Kind: e.Kind, Level: w.Level, Text: w.Text, Count: 1 + e.more, Until: s.local(e.until),
			File: e.file.name, Line: e.line(), key: w.Text,
		}
		switch {
		case e.Kind == errorlog.Summary:
			s.tellEnd(&entry, e.Run)
			if entry.Kind == KindFailedStart && !s.All {
				out, entry.At = out[:runFrom], s.local(startOf(e))
			}
		case e.foldsByShape():
			entry.key = errorlog.Shape(w.Text)
		case e.Kind == errorlog.Viewed && told:
			entry.key = w.Level.String() + members(e.View)
		}
		if e.Cause != nil && e.Kind != errorlog.Summary {
			entry.Cause = e.Cause.ID
		}
		if told && s.wanted(e.At) && (s.All || s.matters(n, e)) {
			out = append(out, entry)
		}
		if e.Kind == errorlog.Summary {
			runFrom = len(out)
		}
	}
	return out
}

// foldsByShape reports whether the event repeats another whose words differ only in their numbers.
func (e *event) foldsByShape() bool {
	return e.Kind != errorlog.Viewed && e.Kind != errorlog.Started && e.Kind != errorlog.Crashed && e.Transfer == nil
}

// startOf returns the time by which a run that ended badly is told: a failed start by its beginning.
func startOf(end *event) time.Time {
	if end.Run.Failed() {
		return cmp.Or(end.Run.Start.At, end.At)
	}
	return end.At
}

func (s *study) tellEnd(entry *Entry, run *errorlog.Run) {
	r := s.reason[run]
	switch {
	case r == nil:
		entry.Kind = errorlog.Stopped
		return
	case r.cause != nil && r.cause.ID == model.CauseOwnKill:
		entry.Kind, entry.Level, entry.Text = KindKilled, model.LevelNotice, r.text
	case r.topic != TopicFailedStart:
		entry.Kind = KindKilled
	case r.cause == nil && len(r.evidence) > 0:
		entry.Kind, entry.Text = KindFailedStart, entry.Text+": "+r.evidence[0].Text
	default:
		entry.Kind, entry.Text = KindFailedStart, entry.Text+": "+r.text
	}
	entry.key = r.key()
	if r.cause != nil {
		entry.Cause = r.cause.ID
	}
}

// survivable matches errors that end no server, and so explain no failure, but that a post-mortem has to know of.
var survivable = regexp.MustCompile(`(Slave|Replica) (SQL|I/O)|is marked as crashed|Event Scheduler|mysql_upgrade|mariadb-upgrade`)

// matters leaves out errors that only follow from others, and what a bystander logs of a transfer if the donor's own log
// is there.
func (s *study) matters(n *node, e *event) bool {
	switch {
	case e.Kind == errorlog.Trouble:
		return errorlog.Explains(&e.Event) || e.Level == errorlog.Error && survivable.MatchString(e.Text)
	case e.Transfer == nil, n.logged == e.Transfer.Donor.Name:
		return true
	}
	return !s.covers(e.Transfer.Donor.Name, e.At)
}

func (e *Entry) end() time.Time { return cmp.Or(e.Until, e.At) }

func (e *Entry) absorb(repeat *Entry) { e.Count, e.Until = e.Count+repeat.Count, repeat.end() }

// foldTroubles folds each error into the same one before it, as long as nothing else happens on the node.
func foldTroubles(entries []Entry) (out []Entry) {
	first := map[string]int{}
	for i := range entries {
		e := &entries[i]
		if e.Kind != errorlog.Trouble && e.Kind != errorlog.Suspected && e.Kind != errorlog.Voted {
			clear(first)
		} else if at, again := first[e.key]; again {
			out[at].absorb(e)
			continue
		}
		first[e.key] = len(out)
		out = append(out, *e)
	}
	return out
}

// foldCycles folds a sequence that is repeated into its first round: a node that keeps failing to join makes the others
// log the same views again and again.
func foldCycles(entries []Entry) (out []Entry) {
	for len(entries) > 0 {
		length, rounds := 1, 1
		for try := 1; try <= maxCycle && rounds == 1; try++ {
			switch n := roundsOf(entries, try); {
			case try == 1:
				rounds = n
			case n > 3: // the last round stays at its time, since it leads to what follows
				length, rounds = try, n-1
			}
		}
		for i := length; i < length*rounds; i++ {
			entries[i%length].absorb(&entries[i])
		}
		out, entries = append(out, entries[:length]...), entries[length*rounds:]
	}
	return out
}

// roundsOf counts how often the first entries follow each other.
func roundsOf(entries []Entry, length int) int {
	i := length
	for ; i < len(entries); i++ {
		e := &entries[i]
		paused := e.At.Sub(entries[i-1].end()) > foldWithin && (e.Kind != KindFailedStart || length > 1)
		if paused || e.key != entries[i-length].key || e.Kind != entries[i-length].Kind {
			break
		}
	}
	return i / length
}

// row has what several nodes logged of the same moment, by column.
type row struct {
	at    time.Time
	cells []*Entry
}

// rows puts entries side by side that say the same at about the same time, without changing the order in any column.
func (a *Account) rows() (rows []row) {
	column, lastRow := map[string]int{}, make([]int, len(a.Nodes))
	for i := range a.Nodes {
		column[a.Nodes[i].Name], lastRow[i] = i, -1
	}
	for i := range a.Entries {
		e := &a.Entries[i]
		c, at := column[e.Node], len(rows)
		for r := len(rows) - 1; r > lastRow[c] && r >= len(rows)-maxCycle && e.At.Sub(rows[r].at).Abs() <= sameMoment; r-- {
			if first := rows[r].first(); first.Text == e.Text && first.Count == e.Count {
				at = r
			}
		}
		if at == len(rows) {
			rows = append(rows, row{e.At, make([]*Entry, len(a.Nodes))})
		}
		rows[at].cells[c], lastRow[c] = e, at
	}
	return rows
}

func (r *row) first() *Entry { return cmp.Or(r.cells...) }

// label is the text of an entry with its repeats.
func (e *Entry) label() string {
	if saidTwice := e.Count <= 3 && e.Until.Sub(e.At) <= sameMoment && e.Kind != KindFailedStart; e.Count == 1 || saidTwice {
		return e.Text
	}
	form := time.TimeOnly
	if e.Until.Format(time.DateOnly) != e.At.Format(time.DateOnly) {
		form = time.DateTime
	}
	times := "(" + strconv.Itoa(e.Count) + " times"
	if e.Until.Sub(e.At) > sameMoment {
		times += ", until " + e.Until.Format(form)
	}
	return times + ") " + e.Text
}
