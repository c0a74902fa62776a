package indexadvice

import (
	"cmp"
	"encoding/hex"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model/ddl"
)

// family is how the values of a column are compared.
type family uint8

const (
	unindexable family = iota
	numeric
	temporal
	textual
)

func familyOf(c *ddl.Column) family {
	switch c.Type {
	case "tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "float", "double", "year", "bit":
		return numeric
	case "date", "datetime", "timestamp":
		return temporal
	case "char", "varchar", "binary", "varbinary", "enum", "uuid", "time", "tinytext", "text", "mediumtext", "longtext",
		"tinyblob", "blob", "mediumblob", "longblob", "inet4", "inet6":
		return textual
	}
	return unindexable
}

// compare comes near enough to the server's order for an estimate.
func (f family) compare(a, b string) int {
	switch f {
	case numeric:
		x, _ := strconv.ParseFloat(a, 64)
		y, _ := strconv.ParseFloat(b, 64)
		return cmp.Compare(x, y)
	case temporal:
		const midnight = "0000-00-00 00:00:00.000000"
		return strings.Compare(a+midnight[min(len(a), len(midnight)):], b+midnight[min(len(b), len(midnight)):])
	default:
		return strings.Compare(strings.ToLower(a[:min(len(a), PrefixLength)]), strings.ToLower(b[:min(len(b), PrefixLength)]))
	}
}

// spelling returns a constant as a sample has it.
func (f family) spelling(value token) string {
	if value.kind == binary && f == numeric {
		return new(big.Int).SetBytes([]byte(value.text)).String()
	}
	return value.text
}

const day = 24 * time.Hour

var intervalUnits = map[string]time.Duration{
	"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day, "month": 30 * day, "year": 365 * day,
}

// constant evaluates a literal, or a time that is counted from now. Casts and parentheses are ignored.
func constant(ts tokens, now time.Time) (value token, ok bool) {
	ts = slices.DeleteFunc(slices.Clone(ts), func(t token) bool {
		ignored := tokens{t}.is(0, "(", ")", "<cache>", "cast", "as", "date", "datetime", "timestamp", "time")
		return ignored || (t.kind == word && t.text[0] == '_') // a character set
	})
	switch {
	case len(ts) == 1 && ts[0].kind >= quotedText:
		return ts[0], true
	case len(ts) == 1 && hexForm.MatchString(ts[0].text), len(ts) == 2 && ts.is(0, "x", "unhex"):
		bytes, err := hex.DecodeString(strings.TrimPrefix(ts[len(ts)-1].text, "0x"))
		return token{kind: binary, text: string(bytes)}, err == nil
	case len(ts) == 1 && ts.is(0, "true"):
		return token{kind: number, text: "1"}, true
	case len(ts) == 1 && ts.is(0, "false"):
		return token{kind: number, text: "0"}, true
	case len(ts) == 2 && ts.is(0, "-"):
		return token{kind: number, text: "-" + ts[1].text}, ts[1].kind == number
	}
	return computed(ts, now)
}

// computed evaluates a time or a number of seconds, with what is added to it.
func computed(ts tokens, now time.Time) (value token, ok bool) {
	switch {
	case ts.is(0, "unix_timestamp"):
		at, ok := moment(ts[1:], now)
		return token{kind: number, text: strconv.FormatInt(at.Unix(), 10)}, ok
	case len(ts) > 0 && ts[0].kind == number:
		at, ok := moment(ts[1:], time.Unix(int64(ts.number(0)), 0))
		return token{kind: number, text: strconv.FormatInt(at.Unix(), 10)}, ok
	}
	at, ok := moment(ts, now)
	return token{kind: quotedText, text: at.Format(time.DateTime)}, ok && len(ts) > 0 && !ts.is(0, "-", "+")
}

// moment evaluates a time, by default now, and the intervals or seconds that are added to it.
func moment(ts tokens, at time.Time) (_ time.Time, ok bool) {
	switch {
	case ts.is(0, "curdate", "utc_date"):
		at, ts = at.Truncate(day), ts[1:]
	case ts.is(0, "now", "current_timestamp", "utc_timestamp"):
		ts = ts[1:]
	case len(ts) > 0 && ts[0].kind == quotedText:
		var err error
		if at, err = time.Parse(time.DateTime[:min(len(ts[0].text), len(time.DateTime))], ts[0].text); err != nil {
			return at, false
		}
		ts = ts[1:]
	}
	for ts.is(0, "-", "+") {
		term, by := ts[1:].before("-", "+"), time.Second
		if len(term) == 3 && term.is(0, "interval") {
			term, by = term[1:2], intervalUnits[strings.ToLower(term[2].text)]
		}
		for _, factor := range term.split("*") {
			if len(factor) != 1 || factor[0].kind != number || by == 0 {
				return at, false
			}
			by *= time.Duration(factor.number(0))
		}
		if ts.is(0, "-") {
			by = -by
		}
		at, ts = at.Add(by), ts[1+len(ts[1:].before("-", "+")):]
	}
	return at, len(ts) == 0
}
