package db

import (
	"database/sql/driver"
	"math"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/scrub"
)

// Row is one result row. Its values are valid only until the next row is read; use Text to keep one.
type Row []driver.Value

// Raw returns the value as text without copying; it must not be retained.
func (r Row) Raw(i int) string {
	switch v := r[i].(type) {
	case []byte:
		return unsafe.String(unsafe.SliceData(v), len(v))
	case string:
		return v
	case int64:
		return strconv.FormatInt(v, 10)
	case uint64:
		return strconv.FormatUint(v, 10)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case float32:
		return strconv.FormatFloat(float64(v), 'f', -1, 32)
	}
	return ""
}

// Text returns a printable copy of the value, truncated to limit bytes (0: no limit). It is not for statements
// and error messages, which go through package scrub.
func (r Row) Text(i, limit int) string {
	return model.Printable(string([]byte(r.Raw(i))), limit)
}

// message returns an error message without its secrets.
func (r Row) message(i int) string { return scrub.Message(r.Raw(i), "", 1024) }

// statement returns the text of a statement without its secrets, and whether that is only its start. The server
// truncates it at limit without a sign, so a text of just that length counts as cut too. Cut text ends in an ellipsis.
func (r Row) statement(i, limit int) (text string, cut bool) {
	text, size := scrub.Statement(r.Raw(i), limit), len(r.Raw(i))
	if size == limit && !strings.HasSuffix(text, "********") {
		text += "…"
	}
	return text, size >= limit
}

// Word is Text for values that recur, such as names and states. Equal ones share their memory.
func (r Row) Word(i, limit int) string { return shared(model.Printable(r.Raw(i), limit)) }

// Num returns the value as an integer; NULL is unknown.
func (r Row) Num(i int) model.Num {
	switch v := r[i].(type) {
	case nil:
		return model.Num{}
	case int64:
		return model.N(v)
	case uint64:
		if v <= math.MaxInt64 {
			return model.N(int64(v))
		}
	}
	return model.ParseNum(r.Raw(i))
}

// Real returns the value as a float; NULL is unknown.
func (r Row) Real(i int) model.Real {
	switch v := r[i].(type) {
	case nil:
		return model.Real{}
	case int64:
		return model.R(float64(v))
	case float64:
		return model.R(v)
	case float32:
		return model.R(float64(v))
	}
	return model.ParseReal(r.Raw(i))
}

// Duration returns the value times unit; NULL is 0.
func (r Row) Duration(i int, unit time.Duration) time.Duration {
	return time.Duration(r.Real(i).V * float64(unit))
}
