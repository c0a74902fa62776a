package innodb

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/scrub"
	"github.com/galeratop/galeratop/model/sqltext"
)

// InnoDB prints statements as they are, so a literal can hold any of the lines below. It can add such lines, but not
// take the real ones away. Parse therefore accepts a text only if all of them, wherever they stand, make exactly one
// deadlock.
const (
	sectionHead = "\n------------------------\nLATEST DETECTED DEADLOCK\n------------------------\n"
	nextHead    = "\n------------\nTRANSACTIONS\n------------\n"
	marker      = "*** "
	begins      = "TRANSACTION:"
	waits       = "WAITING FOR THIS LOCK TO BE GRANTED:"
	holds       = "HOLDS THE LOCK(S):"
	conflicts   = "CONFLICTING WITH:"
	rollsBack   = "WE ROLL BACK TRANSACTION "
	tooDeep     = "TOO DEEP OR LONG SEARCH"
)

// What is kept of a deadlock.
const (
	maxParties = 4
	maxQuery   = sqltext.DigestLimit
	maxName    = 200
)

// ParseDeadlock returns the latest deadlock in the text of SHOW ENGINE INNODB STATUS, which arrived at now. It reports
// false if there is none, or if the text is cut short or ambiguous. The result shares no memory with the text, and has
// none of the rows that it dumps.
func ParseDeadlock(status string, now time.Time) (d model.Deadlock, ok bool) {
	before, rest, found := strings.Cut(status, sectionHead)
	if !found || strings.Contains(before, nextHead) || strings.Contains(rest, sectionHead) || !strings.Contains(rest, nextHead) {
		return d, false
	}
	stamp, rest, _ := strings.Cut(rest, "\n")
	age, ok := age(before, stamp)
	if !ok {
		return d, false
	}
	r := reader{tooDeep: strings.Contains(stamp, tooDeep) || strings.HasPrefix(rest, tooDeep)}
	for _, b := range blocks(rest) {
		if !r.take(b) {
			return d, false
		}
	}
	if !r.complete() {
		return d, false
	}
	d = r.deadlock()
	d.At, d.ID = now.Add(-age), stamp[:len(time.DateTime)]+" "+d.ID
	return d, true
}

// age compares the time of the deadlock with that in the head of the text. Both are in the server's zone.
func age(head, stamp string) (age time.Duration, ok bool) {
	parse := func(line string) (time.Time, error) {
		return time.Parse(time.DateTime, line[:min(len(line), len(time.DateTime))])
	}
	printed, errPrinted := parse(strings.TrimLeft(head, "=\n"))
	happened, errHappened := parse(stamp)
	return max(printed.Sub(happened), 0), errPrinted == nil && errHappened == nil && len(stamp) >= len(time.DateTime)
}

// block is a marker line, as in "*** (2) TRANSACTION:", and the text up to the next.
type block struct {
	title  string
	number int // 0 if it has none
	body   string
}

func blocks(text string) (all []block) {
	at, start := 0, 0
	for line := range strings.Lines(text) {
		if b, ok := parseMarker(strings.TrimRight(line, "\n")); ok {
			if len(all) > 0 {
				all[len(all)-1].body = text[start:at]
			}
			all, start = append(all, b), at+len(line)
			all[len(all)-1].body = text[start:]
		}
		at += len(line)
	}
	return all
}

func parseMarker(line string) (b block, ok bool) {
	line, ok = strings.CutPrefix(line, marker)
	if !ok {
		return b, false
	}
	if victim, ok := strings.CutPrefix(line, rollsBack); ok {
		b.number, _ = strconv.Atoi(strings.Trim(victim, "()"))
		b.title = rollsBack
		return b, true
	}
	if number, title, ok := strings.Cut(line, ") "); ok && strings.HasPrefix(number, "(") {
		b.number, _ = strconv.Atoi(number[1:])
		line = title
	}
	b.title = line
	return b, slices.Contains([]string{begins, waits, holds, conflicts}, line)
}

// transaction is a party with what proves that its blocks belong together.
type transaction struct {
	model.DeadlockParty
	id, query string // InnoDB's ID of the transaction, and the server's of its statement
	waited    bool
}

type reader struct {
	tooDeep bool
	all     []transaction
	ended   bool
}

// take reports whether a block may come next.
func (r *reader) take(b block) bool {
	switch {
	case r.ended:
		return false
	case b.title == begins:
		t, ok := parseTransaction(b.body)
		r.all = append(r.all, t)
		return ok && (b.number == len(r.all) || r.tooDeep)
	case len(r.all) == 0:
		return false
	case b.title == rollsBack:
		if b.number >= 1 && b.number <= len(r.all) { // some releases of MariaDB say 0
			r.all[b.number-1].Victim = true
		}
		r.ended = true
		return strings.HasPrefix(strings.TrimLeft(b.body, "\n"), nextHead[1:])
	case b.title == waits:
		t := &r.all[len(r.all)-1]
		again := t.waited
		t.waited = true
		return !again && t.parseLock(b.body)
	}
	return true
}

func (r *reader) complete() bool {
	if slices.ContainsFunc(r.all, func(t transaction) bool { return !t.waited }) {
		return false
	}
	if r.tooDeep {
		return len(r.all) == 1
	}
	// A statement that forges a further party has to give it its own ID, since the real lock follows. Two parties
	// cannot be forged, and may share the ID 0 if they only read.
	ids := make(map[string]bool)
	for _, t := range r.all {
		ids[t.id] = true
	}
	return r.ended && (len(r.all) == 2 || len(r.all) > 2 && len(ids) == len(r.all))
}

func (r *reader) deadlock() model.Deadlock {
	d := model.Deadlock{TooDeep: r.tooDeep, Times: 1, Streak: 1, ID: model.Printable(r.all[0].id+"/"+r.all[0].query, maxName)}
	for _, t := range r.all {
		t.Victim = t.Victim || r.tooDeep
		d.Parties = append(d.Parties, t.DeadlockParty)
	}
	if len(d.Parties) > maxParties {
		if victim := slices.IndexFunc(d.Parties, func(p model.DeadlockParty) bool { return p.Victim }); victim >= maxParties {
			d.Parties[maxParties-1] = d.Parties[victim]
		}
		d.Parties, d.Left = slices.Clone(d.Parties[:maxParties]), len(d.Parties)-maxParties
	}
	slices.SortStableFunc(d.Parties, func(a, b model.DeadlockParty) int {
		return cmp.Or(strings.Compare(a.Normal, b.Normal), strings.Compare(a.Table, b.Table))
	})
	return d
}

// parseTransaction reads some lines about the transaction, one about its thread, and then its statement.
func parseTransaction(body string) (t transaction, ok bool) {
	rest, ok := strings.CutPrefix(body, "TRANSACTION ")
	if !ok {
		return t, false
	}
	if t.id, _, _ = strings.Cut(rest, ","); strings.HasPrefix(t.id, "(") {
		t.id = "0" // MariaDB prints the address of a transaction that has not written, and 0 in its locks
	}
	_, rest, found := strings.Cut(rest, " thread id ")
	if !found {
		return t, true // a transaction of InnoDB itself
	}
	line, sql, _ := strings.Cut(rest, "\n")
	thread, _, _ := strings.Cut(line, ",")
	t.Thread, _ = strconv.ParseUint(thread, 10, 64)
	_, client, _ := strings.Cut(line, "query id ")
	t.query, client, _ = strings.Cut(client, " ")
	host, user := parseClient(strings.Fields(client))
	t.Host, t.User = deadlockName(host), deadlockName(user)
	// The normal form needs the line breaks, which end comments.
	sql = sqltext.HideSecrets(strings.TrimSpace(sql))
	t.Query = scrub.Statement(sql, maxQuery)
	t.Normal = strings.Clone(model.Printable(sqltext.Normalise(sql), maxQuery))
	return t, true
}

// parseClient reads the host's name, its address, or both, and then the user. The thread's state follows, and is all
// that the server's own threads have.
func parseClient(words []string) (host, user string) {
	if len(words) < 2 {
		return "", ""
	}
	address := func(word string) bool {
		_, err := netip.ParseAddr(word)
		return err == nil
	}
	switch {
	case len(words) > 2 && address(words[1]):
		return words[0], words[2]
	case address(words[0]) || words[0] == "localhost":
		return words[0], words[1]
	}
	return "", ""
}

// parseLock reads the first line of a lock, and reports whether the lock is the transaction's. The lines after it dump
// rows.
func (t *transaction) parseLock(body string) bool {
	line, _, _ := strings.Cut(strings.TrimLeft(body, "\n"), "\n")
	l := ParseLock(line)
	t.Table, t.Partition, t.Index, t.Mode = l.Table, l.Partition, l.Index, l.Mode
	return l.Transaction == t.id && t.Table != ""
}

func deadlockName(text string) string { return strings.Clone(model.Printable(text, maxName)) }
