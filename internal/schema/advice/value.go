package advice

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/schema/ddl"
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
	case "tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "float", "double", "year":
		return numeric
	case "date", "datetime", "timestamp":
		return temporal
	case "char", "varchar", "binary", "varbinary", "enum", "uuid", "time", "tinytext", "text", "mediumtext", "longtext":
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

const day = 24 * time.Hour

var intervalUnits = map[string]time.Duration{
	"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day, "month": 30 * day, "year": 365 * day,
}

// constant evaluates a literal, or a time that is counted from now.
func constant(ts tokens, now time.Time) (value token, ok bool) {
	ts = slices.DeleteFunc(slices.Clone(ts), func(t token) bool { return tokens{t}.is(0, "(", ")", "<cache>") })
	if ts.is(0, "date", "timestamp", "time", "_utf8", "_utf8mb3", "_utf8mb4", "_latin1") {
		ts = ts[1:]
	}
	switch {
	case len(ts) == 1 && ts[0].kind >= quotedText:
		return ts[0], true
	case len(ts) == 1 && ts.is(0, "true"):
		return token{kind: number, text: "1"}, true
	case len(ts) == 1 && ts.is(0, "false"):
		return token{kind: number, text: "0"}, true
	case len(ts) == 2 && ts.is(0, "-"):
		return token{kind: number, text: "-" + ts[1].text}, ts[1].kind == number
	case ts.is(0, "curdate"):
		return shifted(now.Truncate(day), ts[1:])
	case ts.is(0, "now", "current_timestamp", "utc_timestamp"):
		return shifted(now, ts[1:])
	}
	return token{}, false
}

// shifted evaluates what follows a time: nothing, or an INTERVAL.
func shifted(at time.Time, ts tokens) (value token, ok bool) {
	var by time.Duration
	if len(ts) == 4 && ts.is(1, "interval") {
		by = time.Duration(ts.number(2)) * intervalUnits[strings.ToLower(ts[3].text)]
	}
	if ts.is(0, "-") {
		by = -by
	}
	return token{kind: quotedText, text: at.Add(by).Format(time.DateTime)}, len(ts) == 0 || by != 0
}
