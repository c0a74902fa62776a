package errorlog

import (
	"strings"
	"time"
)

// A stamp is a time as it was written.
type stamp struct {
	at    time.Time
	zoned bool // it has Z or an offset
	guess bool // its year is from another time
}

// cutStamp takes a time off the front of a text: 2026-12-22 18:32:11, with slashes, T, a fraction, Z or an offset, or
// the 261222 18:32:11 of older servers and of scripts. Every line passes here, so it does without regular expressions.
func cutStamp(text string, zone *time.Location) (s stamp, rest string, ok bool) {
	if text == "" || !isDigit(text[0]) {
		return stamp{}, text, false
	}
	c := cursor{text: text}
	year, month, day := c.date()
	if !c.skip("T") && !c.skip("  ") {
		c.expect(" ")
	}
	hour := c.number(1, 2)
	c.expect(":")
	minute := c.number(2, 2)
	c.expect(":")
	second := c.number(2, 2)
	if c.failed || !validDate(month, day) || hour > 23 || minute > 59 || second > 60 {
		return stamp{}, text, false
	}
	nanos := c.fraction()
	offset, zoned := c.offset()
	if zoned {
		zone = time.UTC
	}
	at := time.Date(year, time.Month(month), day, hour, minute, second, nanos, zone)
	return stamp{at: at.Add(-offset), zoned: zoned}, c.text, true
}

func validDate(month, day int) bool { return month >= 1 && month <= 12 && day >= 1 && day <= 31 }

// CutTime splits a line into the time at its front and the rest; zone applies if the time has none.
func CutTime(line string, zone *time.Location) (at time.Time, rest string, ok bool) {
	s, rest, ok := cutStamp(line, zone)
	return s.at, rest, ok
}

// cutSyslogStamp takes "Dec 22 18:32:11" off the front of a text. It has no year, and gets the one that is nearest to near.
func cutSyslogStamp(text string, zone *time.Location, near time.Time) (s stamp, rest string, ok bool) {
	if len(text) < len(time.Stamp) || text[3] != ' ' || text[9] != ':' {
		return stamp{}, text, false
	}
	at, err := time.ParseInLocation(time.Stamp, text[:len(time.Stamp)], zone)
	if err != nil {
		return stamp{}, text, false
	}
	if near.IsZero() {
		near = time.Now().Add(24*time.Hour - halfYear) // logs are about the past
	}
	return stamp{at: inYearNear(at, near), guess: true}, strings.TrimLeft(text[len(time.Stamp):], ".0123456789"), true
}

const halfYear = 183 * 24 * time.Hour

func inYearNear(at, near time.Time) time.Time {
	at = at.AddDate(near.Year()-at.Year(), 0, 0)
	switch {
	case at.Sub(near) > halfYear:
		at = at.AddDate(-1, 0, 0)
	case near.Sub(at) > halfYear:
		at = at.AddDate(1, 0, 0)
	}
	return at
}

// cursor reads a text from the left, and remembers whether anything was not as expected.
type cursor struct {
	text   string
	failed bool
}

func (c *cursor) skip(prefix string) (ok bool) {
	c.text, ok = strings.CutPrefix(c.text, prefix)
	return ok
}

func (c *cursor) expect(prefix string) { c.failed = !c.skip(prefix) || c.failed }

func (c *cursor) digits() (n int) {
	for n < len(c.text) && isDigit(c.text[n]) {
		n++
	}
	return n
}

func (c *cursor) number(least, most int) (value int) {
	text, n := c.text, 0
	for ; n < most && n < len(text) && isDigit(text[n]); n++ {
		value = value*10 + int(text[n]-'0')
	}
	c.text, c.failed = text[n:], c.failed || n < least
	return value
}

func (c *cursor) date() (year, month, day int) {
	switch c.digits() {
	case len("261222"):
		return 2000 + c.number(2, 2), c.number(2, 2), c.number(2, 2)
	case len("20261222"):
		return c.number(4, 4), c.number(2, 2), c.number(2, 2)
	}
	year, between := c.number(4, 4), "-"
	if strings.HasPrefix(c.text, "/") {
		between = "/"
	}
	c.expect(between)
	month = c.number(2, 2)
	c.expect(between)
	return year, month, c.number(2, 2)
}

func (c *cursor) fraction() (nanos int) {
	if !c.skip(".") {
		return 0
	}
	n := c.digits()
	rest := c.text[n:]
	nanos = c.number(0, 9)
	for ; n < 9; n++ {
		nanos *= 10
	}
	c.text = rest
	return nanos
}

func (c *cursor) offset() (offset time.Duration, ok bool) {
	if c.skip("Z") {
		return 0, true
	}
	try, sign := *c, time.Duration(1)
	if try.skip("-") {
		sign = -1
	} else {
		try.expect("+")
	}
	hours := try.number(2, 2)
	try.skip(":")
	minutes := try.number(2, 2)
	if try.failed {
		return 0, false
	}
	*c = try
	return sign * (time.Duration(hours)*time.Hour + time.Duration(minutes)*time.Minute), true
}
