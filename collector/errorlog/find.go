package errorlog

import (
	"regexp"
	"strings"
	"sync"
)

// finder looks for all messages and traces in one pass over a line, by their first four bytes. Looking for each in turn
// would take several times as long as everything else.
type finder struct {
	used    [1 << bucketBits]bool // small enough for the processor's cache
	buckets map[uint32][]wanted   // few are used
}

const bucketBits = 14

// wanted is a message or a trace. The one with the lowest rank wins.
type wanted struct {
	Trace
	rank    int
	message *message
	cause   *Cause
}

func bucket(text string) uint32 {
	four := uint32(text[0]) | uint32(text[1])<<8 | uint32(text[2])<<16 | uint32(text[3])<<24
	return (four * 2654435761) >> (32 - bucketBits)
}

var allWanted = sync.OnceValue(func() *finder {
	f := &finder{buckets: map[uint32][]wanted{}}
	add := func(w wanted) {
		b := bucket(w.Words)
		f.used[b], f.buckets[b] = true, append(f.buckets[b], w)
	}
	for i := range messages {
		add(wanted{Trace: Trace{Words: messages[i].words}, rank: i, message: &messages[i]})
	}
	for i := range causes {
		for _, t := range causes[i].Traces {
			add(wanted{Trace: t, rank: i, cause: &causes[i]})
		}
	}
	return f
})

// skip returns the text from the first place where something wanted may begin, or "".
func (f *finder) skip(text string) string {
	for i := 0; i+4 <= len(text); i++ {
		if f.used[bucket(text[i:i+4])] {
			return text[i:]
		}
	}
	return ""
}

// find returns the message that a line is, and the cause of which it is a trace. Either may be nil.
func (f *finder) find(l *Line) (m *message, c *Cause) {
	var messageRank, causeRank int
	for text := f.skip(l.Text); text != ""; text = f.skip(text[1:]) {
		candidates := f.buckets[bucket(text)]
		for i := range candidates {
			switch w := &candidates[i]; {
			case l.Level < w.Level || !strings.HasPrefix(text, w.Words):
			case w.message != nil && (m == nil || w.rank < messageRank):
				m, messageRank = w.message, w.rank
			case w.cause != nil && (c == nil || w.rank < causeRank) && w.fits(l.Text):
				c, causeRank = w.cause, w.rank
			}
		}
	}
	return m, c.For(l.Text)
}

// Landmarks returns an extended regular expression, for grep and awk, of the lines that tell a node's history. Each of
// them counts, however often it is repeated.
var Landmarks = sync.OnceValue(func() string {
	const hex = "[0-9a-f]"
	forms := []string{
		"=========",                                                                  // the line that has the time of a view
		"(id|status|own_index): [-0-9a-z]", "[0-9]: " + strings.Repeat(hex, 8) + "-", // a view
		strings.Repeat(hex, 4) + ",[0-9]+[[:space:]]*$", "(joined|left|partitioned) [{]", // gcomm's view
		quoteERE(quoteStart), quoteERE(quoteEnd),
	}
	for _, m := range messages {
		if !m.repeats {
			forms = append(forms, quoteERE(m.words))
		}
	}
	return strings.Join(forms, "|")
})

// Filter returns an extended regular expression of all lines that Read needs. With it, a host sends little of a large log.
var Filter = sync.OnceValue(func() string {
	forms := []string{Landmarks(), "ERROR|FATAL|Error|] E "}
	for _, m := range messages {
		if m.repeats {
			forms = append(forms, quoteERE(m.words))
		}
	}
	for _, c := range causes {
		for _, t := range c.Traces {
			if t.Level < Error {
				forms = append(forms, quoteERE(t.Words))
			}
		}
	}
	return strings.Join(forms, "|")
})

// quoteERE quotes with brackets, since greps and awks disagree about backslashes.
func quoteERE(words string) string {
	return specialInERE.ReplaceAllString(words, "[$0]")
}

var specialInERE = regexp.MustCompile(`[.*+?(){}|$[]`)
