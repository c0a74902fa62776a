package errorlog

import (
	"cmp"
	"iter"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model"
)

const (
	maxTallyRows = 4000
	// changeMargin is how near to a start, a stop, a view or a transfer a warning is taken to be part of it.
	changeMargin = 10 * time.Second
	// muchMore is how many times its earlier rate makes a pattern unusual.
	muchMore = 5
	// leastPast is how much of a log it takes to know a rate, since lines are counted by the minute.
	leastPast = 2 * time.Minute
	// fewAborts is how many aborted connections it takes: a client that dies now and then is no news.
	fewAborts = 10
)

// Tally counts the warnings and errors of a log by pattern, whether or not their cause is known. Of a very long log it
// forgets the oldest of the most frequent patterns. The zero value is empty.
type Tally struct {
	from   time.Time // since when it has counted
	rows   []*Pattern
	latest map[string]*Pattern // the row of each pattern that may still grow
}

// Pattern stands for lines that differ only in their numbers and in what they quote.
type Pattern struct {
	Line    // one of them, with the time of the last
	Count   int
	Cause   *Cause // nil if it is not known
	Routine bool   // a healthy server logs it too: probes, a few aborts, or part of a change of the membership
	Unusual bool   // it is new, or much more frequent than before

	key     string
	dropped int  // lines of later rows that were dropped for room; they still count for what is usual
	first   bool // the row has only the first line of its pattern, and so dates it
	// seconds has the lines of each second of the minute. Those that a host has only counted are in the first.
	seconds [60]int32
}

func (p *Pattern) count(at time.Time, lines int) {
	p.At, p.Count = at, p.Count+lines
	p.seconds[0] += int32(min(lines-1, math.MaxInt32))
	p.seconds[at.Second()]++
}

// within returns a row with only its lines of a period. The zero time is no limit to its beginning.
func (p *Pattern) within(since, until time.Time) Pattern {
	row, minute := *p, p.At.Truncate(time.Minute)
	if !p.At.After(until) && !minute.Before(since) {
		return row
	}
	row.At, row.Count = slices.MinFunc([]time.Time{p.At, until}, time.Time.Compare), 0
	for second, lines := range p.seconds {
		at := minute.Add(time.Duration(second) * time.Second)
		if !at.After(until) && !at.Before(since.Truncate(time.Second)) {
			row.Count += int(lines)
		}
	}
	return row
}

// Count reads a log into a Tally. If counted is set, a host has put a tab and the number of like lines after each.
func Count(text string, zone *time.Location, counted bool) *Tally {
	t := new(Tally)
	for _, l := range linesOf(text, zone) {
		count := 1
		if tab := strings.LastIndexByte(l.Text, '\t'); counted && tab >= 0 {
			count, _ = strconv.Atoi(l.Text[tab+1:]) // 0 only dates the beginning
			l.Text = l.Text[:tab]
		}
		t.add(&l, count)
	}
	return t
}

var quoted = regexp.MustCompile("'[^']*'|`[^`]*`|\"[^\"]*\"")

// add keeps one row for a pattern and a minute.
func (t *Tally) add(l *Line, count int) {
	t.from = cmp.Or(t.from, l.At)
	noteworthy := l.Level >= Warning || largePage(l.Text) > 0
	if !noteworthy || !l.Stamped || count < 1 {
		return
	}
	probe := isProbe(l.Text)
	key := Shape(quoted.ReplaceAllString(l.Text[:min(len(l.Text), maxText)], "")) + strconv.FormatBool(probe)
	row := t.latest[key]
	sameMinute := row != nil && row.At.Truncate(time.Minute).Equal(l.At.Truncate(time.Minute))
	if sameMinute && !row.first {
		row.count(l.At, count)
		return
	}
	if len(t.rows) >= maxTallyRows {
		t.makeRoom()
	}
	if t.latest == nil {
		t.latest = map[string]*Pattern{}
	}
	next := &Pattern{Line: cleanLine(*l), Cause: Match(*l), Routine: probe, key: key}
	next.count(l.At, count)
	next.first = row == nil
	t.rows, t.latest[key] = append(t.rows, next), next
}

// makeRoom drops a quarter of the rows: the oldest of the patterns that have the most, so that a line of every minute
// does not push out what happened once. The first row of a pattern stays, since it tells that the pattern is not new.
func (t *Tally) makeRoom() {
	const share = 4
	left := map[string]int{}
	for _, row := range t.rows {
		left[row.key]++
	}
	drop := map[string]int{}
	keys := slices.Sorted(maps.Keys(left))
	for range maxTallyRows / share {
		most := slices.MaxFunc(keys, func(a, b string) int { return left[a] - left[b] })
		if left[most] <= 2 {
			t.rows, t.latest = slices.Delete(t.rows, 0, maxTallyRows/share), nil
			t.from = t.rows[0].At
			return
		}
		left[most]--
		drop[most]++
	}
	firsts := map[string]*Pattern{}
	t.rows = slices.DeleteFunc(t.rows, func(row *Pattern) bool {
		first := firsts[row.key]
		if first == nil {
			firsts[row.key] = row
		}
		if first == nil || drop[row.key] == 0 {
			return false
		}
		drop[row.key]--
		first.dropped += row.Count
		return true
	})
}

// isProbe reports whether merely connecting leaves the line, as a balancer's check of the port does: the client has
// left without a login, or its address has no name.
func isProbe(text string) bool {
	left := containsAny(text, []string{"without authentication", "communication packets"}) &&
		strings.Contains(text, "'unauthenticated'")
	nameless := strings.Contains(text, "' could not be resolved")
	// A high log_warnings adds this to each aborted connection, whose own line says more.
	detail := strings.HasPrefix(text, "Could not read packet: fd:")
	return nameless || detail || left
}

// largePage returns the size of a new page of the gcache if a write-set may have made it larger than usual, or else 0.
func largePage(text string) int64 {
	const usual = 128 << 20 // the default of gcache.page_size
	if !strings.Contains(text, "Created page ") {
		return 0
	}
	if size := numberAfter(text, " of size "); size > usual {
		return size
	}
	return 0
}

// Changes returns the sorted times of the events that every healthy cluster has.
func Changes(events iter.Seq[Event]) (times []time.Time) {
	for e := range events {
		if e.Kind != Trouble && e.Kind != Summary {
			times = append(times, e.At)
		}
	}
	slices.SortFunc(times, time.Time.Compare)
	return times
}

// MarkRoutine marks what was logged around some Changes. It may be called repeatedly.
func (t *Tally) MarkRoutine(changes []time.Time) {
	for _, row := range t.rows {
		i, _ := slices.BinarySearchFunc(changes, row.At.Add(-changeMargin), time.Time.Compare)
		if i < len(changes) && changes[i].Sub(row.At) <= changeMargin {
			row.Routine = largePage(row.Text) == 0 // a large write-set may be why the membership changed
		}
	}
}

// Patterns returns those of a period, the most frequent first. Whether one is unusual is judged by the last
// model.TroubleSpan of the period. Of a log that is younger than that, the first tenth has to show what is usual.
func (t *Tally) Patterns(since, until time.Time) []Pattern {
	past := max(until.Sub(t.from)-model.TroubleSpan, until.Sub(t.from)/10)
	split := t.from.Add(past)
	before, after, found := map[string]int{}, map[string]int{}, map[string]Pattern{}
	for _, whole := range t.rows {
		row := whole.within(time.Time{}, until)
		switch {
		case row.Count == 0:
			continue
		case !row.At.After(split):
			before[row.key] += row.Count + row.dropped
		case !row.Routine:
			after[row.key] += row.Count
		}
		if p := whole.within(since, until); p.Count > 0 {
			sum, seen := found[row.key]
			p.Count, p.Routine = p.Count+sum.Count, p.Routine && (sum.Routine || !seen)
			found[row.key] = p
		}
	}
	all := make([]Pattern, 0, len(found))
	for key, p := range found {
		// What has been logged before may come once more at any time, however rare it was.
		expected := max(float64(before[key])*until.Sub(split).Seconds()/max(past.Seconds(), 1), 1)
		grown := past >= leastPast && float64(after[key]) > muchMore*expected
		p.Unusual = grown || (after[key] > 0 && before[key] == 0)
		if strings.HasPrefix(p.Text, "Aborted connection") && p.Count < fewAborts {
			p.Unusual, p.Routine = false, !strings.Contains(p.Text, noConnection)
		}
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b Pattern) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.key, b.key)) })
	return all
}

const noConnection = "Too many connections"

// Hint says what is behind a line whose words do not, or returns "".
func (p *Pattern) Hint() string {
	switch size := largePage(p.Text); {
	case size > 0:
		return "it made room for a large write-set of about " + humanize.Bytes(size) +
			", unless gcache.page_size is that large"
	case strings.Contains(p.Text, "Failed to report last committed") && strings.Contains(p.Text, "timed out"):
		return "its messages to the group were held up, as in a stall"
	case strings.Contains(p.Text, "Incorrect definition of table mysql."):
		return "its system tables are of another version, as when mariadb-upgrade or mysql_upgrade was not run"
	case strings.Contains(p.Text, noConnection):
		return "no connection was left under max_connections"
	case strings.Contains(p.Text, "Got timeout reading communication packets"):
		return "that is how it ends a connection that is idle for longer than wait_timeout"
	}
	return ""
}

// Shape returns a text without its numbers, identifiers and times.
func Shape(text string) string {
	out, word, digits := make([]byte, 0, len(text)), 0, false
	for i := range len(text) + 1 {
		if i < len(text) && isWordByte(text[i]) {
			out, digits = append(out, text[i]), digits || '0' <= text[i] && text[i] <= '9'
			continue
		}
		if digits || len(out) == word {
			out = out[:word]
		} else {
			out = append(out, ' ')
		}
		word, digits = len(out), false
	}
	return string(out)
}

func isWordByte(c byte) bool {
	return c == '-' || (c != '$' && sqlscan.WordByte(c))
}
