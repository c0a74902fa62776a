package kill

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threadfilter"
	"github.com/galeratop/galeratop/model/threads"
)

// Rule selects threads to kill without confirmation: those that have been in one statement long enough and match all
// terms. Its syntax is "kill query|connection after DURATION where TERMS"; see ExampleRule.
type Rule struct {
	Kind   Kind
	After  time.Duration
	Text   string // as typed, in one line
	terms  *threadfilter.Filter
	whole  *threadfilter.Filter // the terms and the duration
	prefix string               // Text up to the terms
}

// The bounds of a rule's duration.
const (
	minAfter = time.Second
	maxAfter = 24 * time.Hour
)

// ExampleRule shows the syntax of a rule.
const ExampleRule = "kill query after 60 s where user:report"

// ParseRule parses a rule. Errors give the character position, counted from 1.
func ParseRule(text string) (*Rule, error) {
	p := &ruleParser{text: model.Printable(text, 0)}
	r := &Rule{}
	p.expect("kill")
	r.Kind = map[string]Kind{"query": Query, "connection": Connection}[p.expect("query", "connection")]
	p.expect("after")
	r.After = p.duration()
	p.expect("where")
	if p.err != nil {
		return nil, p.err
	}
	p.skipSpaces()
	typed := strings.TrimSpace(p.text[p.at:])
	if typed == "" {
		return nil, p.errorAt(len(p.text), "expected terms, as in user:report")
	}
	var err error
	if r.terms, err = threadfilter.Parse(typed); err != nil {
		if bad, ok := errors.AsType[*threadfilter.Error](err); ok {
			return nil, fmt.Errorf("character %d: %s", p.character(p.at)+bad.Column-1, bad.What)
		}
		return nil, err
	}
	r.prefix = strings.Join(strings.Fields(p.text[:p.at]), " ")
	r.Text = r.prefix + " " + typed
	r.whole, err = threadfilter.Parse("time>=" + r.After.String() + " " + typed)
	return r, err
}

// Redacted returns the rule without its terms, which may name people.
func (r *Rule) Redacted() string { return r.prefix + " ..." }

// Match reports whether the rule applies to a thread now. Protected threads never match, nor does one that the unread
// rest of its statement might exempt.
func (r *Rule) Match(t *threads.Thread) bool { return r.matchesAsRead(t) && r.terms.Certain(t) }

func (r *Rule) matchesAsRead(t *threads.Thread) bool {
	if t.Time < r.After || r.Kind == Query && !t.Active() {
		return false
	}
	return r.terms.Match(t) && threads.Protected(t.Process, t.Node.Sample) == ""
}

// ruleParser parses a rule word by word and stops at the first error.
type ruleParser struct {
	text string
	at   int
	err  error
}

func (p *ruleParser) errorAt(at int, format string, args ...any) error {
	return fmt.Errorf("character %d: "+format, append([]any{p.character(at)}, args...)...)
}

// character converts a byte offset to a character position, counted from 1.
func (p *ruleParser) character(at int) int { return utf8.RuneCountInString(p.text[:at]) + 1 }

func (p *ruleParser) skipSpaces() {
	for p.at < len(p.text) && p.text[p.at] == ' ' {
		p.at++
	}
}

// next returns the next word and its offset.
func (p *ruleParser) next() (word string, start int) {
	p.skipSpaces()
	start = p.at
	for p.at < len(p.text) && p.text[p.at] != ' ' {
		p.at++
	}
	return p.text[start:p.at], start
}

// expect consumes one of the given words, ignoring case.
func (p *ruleParser) expect(one ...string) string {
	if p.err != nil {
		return ""
	}
	got, start := p.next()
	for _, w := range one {
		if strings.EqualFold(got, w) {
			return w
		}
	}
	expected := humanize.Or(one)
	if got == "" {
		p.err = p.errorAt(start, "expected %s", expected)
	} else {
		p.err = p.errorAt(start, "%q found where %s was expected", got, expected)
	}
	return ""
}

var durationUnits = map[string]time.Duration{
	"s": time.Second, "sec": time.Second, "second": time.Second, "seconds": time.Second,
	"m": time.Minute, "min": time.Minute, "minute": time.Minute, "minutes": time.Minute,
	"h": time.Hour, "hour": time.Hour, "hours": time.Hour,
}

// duration parses "60 s", "60s" or "5 min".
func (p *ruleParser) duration() time.Duration {
	if p.err != nil {
		return 0
	}
	got, start := p.next()
	digits := strings.TrimRightFunc(got, func(r rune) bool { return !unicode.IsDigit(r) })
	n, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		p.err = p.errorAt(start, "%q is not a duration: use one like 60 s, 5 min or 1 h", got)
		return 0
	}
	unit, unitAt := got[len(digits):], start+len(digits)
	if unit == "" {
		unit, unitAt = p.next()
	}
	each, ok := durationUnits[strings.ToLower(unit)]
	if !ok {
		p.err = p.errorAt(unitAt, "%q is not a unit: use s, min or h", unit)
		return 0
	}
	if n > uint64(maxAfter/each) || time.Duration(n)*each < minAfter {
		p.err = p.errorAt(start, "%s %s is out of range: 1 s to 24 h", digits, unit)
		return 0
	}
	return time.Duration(n) * each
}
