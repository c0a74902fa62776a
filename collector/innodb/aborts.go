package innodb

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// The three messages of a brute-force abort, in their order.
const (
	abortHead  = "WSREP: cluster conflict due to high priority abort for threads:"
	winnerHead = "WSREP: Winning thread:"
	victimHead = "WSREP: Victim thread:"
)

const (
	// abortsKept is how long a pair is listed after its latest abort.
	abortsKept = 10 * time.Minute
	maxMessage = 4 * maxQuery
)

// AddAborts returns known with the aborts of a piece of an error log folded in. It keeps no literals, and does not change known.
func AddAborts(known []model.Abort, log string, zone *time.Location, now time.Time) []model.Abort {
	all := slices.Clone(known)
	var block []errorlog.Line
	open := 0 // aborts that have begun and have no victim yet; the messages of two cannot be told apart
	for _, m := range abortMessages(log, zone) {
		block = append(block, m)
		switch {
		case strings.HasPrefix(m.Text, abortHead):
			open++
		case strings.HasPrefix(m.Text, victimHead):
			open = max(open-1, 0)
		}
		if open > 0 && m.At.Sub(block[0].At).Abs() <= time.Second {
			continue
		}
		if open == 0 && len(block) == 3 && strings.HasPrefix(block[1].Text, winnerHead) && now.Sub(m.At) <= abortsKept {
			winner := withoutNextEvent(block[1].Text, m.At)
			all, _ = model.FoldAbort(all, model.Abort{At: m.At, Times: 1, Winner: loggedStatement(winner), Victim: loggedStatement(m.Text)})
			slices.SortStableFunc(all, func(a, b model.Abort) int { return b.At.Compare(a.At) })
			all = all[:min(len(all), 4*maxSeen)]
		}
		if block, open = nil, 0; strings.HasPrefix(m.Text, abortHead) { // the one before it was never finished
			block, open = append(block, m), 1
		}
	}
	all = slices.DeleteFunc(all, func(a model.Abort) bool { return now.Sub(a.At) > abortsKept })
	return slices.Clone(all[:min(len(all), maxSeen)])
}

// abortMessages returns the messages about aborts, each with the lines that continue it.
func abortMessages(log string, zone *time.Location) (messages []errorlog.Line) {
	// Lines would take an escape byte after a statement for a colour, and drop the bytes by which withoutNextEvent finds the end.
	log = strings.ReplaceAll(log, "\x1b", "\x1a")
	continues := false
	for l, err := range errorlog.Lines(strings.NewReader(log), zone) {
		switch {
		case err != nil:
			return messages
		case l.Stamped:
			continues = strings.HasPrefix(l.Text, winnerHead) || strings.HasPrefix(l.Text, victimHead)
			if continues || strings.HasPrefix(l.Text, abortHead) {
				messages = append(messages, l)
			}
		case continues && len(messages[len(messages)-1].Text) < maxMessage:
			messages[len(messages)-1].Text += "\n" + l.Text
		}
	}
	return messages
}

// withoutNextEvent cuts what MariaDB prints beyond the end of an applier's statement: the header of the next event of the
// write-set, up to its first zero byte. That is the event's time, whose bytes may look like text, its type and a server ID.
func withoutNextEvent(text string, at time.Time) string {
	const timeBytes, longest = 4, 13
	from := max(len(text)-longest, 0)
	for i := from; i+timeBytes < len(text); i++ {
		written := time.Unix(int64(binary.LittleEndian.Uint32([]byte(text[i:i+timeBytes]))), 0)
		if text[i+timeBytes] < ' ' && at.Sub(written).Abs() < 24*time.Hour {
			return text[:i]
		}
	}
	for from < len(text) && !utf8.RuneStart(text[from]) {
		from++
	}
	garbage := func(r rune) bool { return r == utf8.RuneError || r < ' ' && r != '\n' && r != '\t' }
	if i := strings.IndexFunc(text[from:], garbage); i >= 0 {
		return text[:from+i]
	}
	return text
}

// loggedStatement returns the normal form of the statement in a message about a thread.
func loggedStatement(message string) string {
	_, sql, _ := strings.Cut(message, "SQL: ")
	if sql = strings.TrimSpace(sql); sql == "NULL" || sql == "" {
		return ""
	}
	return strings.Clone(model.Printable(sqltext.Normalise(sqltext.HideSecrets(sql)), maxQuery))
}
