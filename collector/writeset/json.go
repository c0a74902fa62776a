package writeset

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"
)

// The types of values in MySQL's binary JSON.
const (
	jsonSmallObject = iota
	jsonLargeObject
	jsonSmallArray
	jsonLargeArray
	jsonLiteral
	jsonInt16
	jsonUint16
	jsonInt32
	jsonUint32
	jsonInt64
	jsonUint64
	jsonDouble
	jsonString
	jsonOfColumn = 15 // a value of an SQL type
)

// jsonWriter turns binary JSON into text, spaced as the server does it.
type jsonWriter struct {
	bytes.Buffer
	limit, depth int // damaged offsets can point at one value many times, or in a circle
}

func jsonText(data []byte) (text string, ok bool) {
	const mostGrowth = 8 // of a control character that is escaped
	if len(data) == 0 {
		return "null", true
	}
	w := &jsonWriter{limit: mostGrowth * len(data)}
	ok = w.value(data[0], data[1:])
	return w.String(), ok && json.Valid(w.Bytes())
}

func (w *jsonWriter) value(kind byte, data []byte) bool {
	c := &cursor{rest: data}
	switch kind {
	case jsonSmallObject, jsonLargeObject, jsonSmallArray, jsonLargeArray:
		return w.container(kind, data)
	case jsonLiteral:
		word, known := map[int]string{0: "null", 1: "true", 2: "false"}[c.number(1)]
		w.WriteString(word)
		return known && !c.failed
	case jsonInt16, jsonUint16, jsonInt32, jsonUint32, jsonInt64, jsonUint64:
		number := Value{kind: typeLongLong, Data: c.take(2 << ((kind - jsonInt16) / 2))}
		w.WriteString(number.Text(kind%2 == 0))
	case jsonDouble:
		text := strconv.FormatFloat(math.Float64frombits(littleEndian(c.take(8))), 'g', -1, 64)
		if !strings.ContainsAny(text, ".e") {
			text += ".0" // or it would come back as an integer
		}
		w.WriteString(text)
	case jsonString:
		return w.quote(c.prefixed()) && !c.failed
	case jsonOfColumn:
		return w.ofColumn(c.number(1), c.prefixed()) && !c.failed
	default:
		return false
	}
	return !c.failed
}

// container has a count, a size, the places of the keys, and the types and places of the values.
func (w *jsonWriter) container(kind byte, data []byte) bool {
	const deepest = 200
	w.depth++
	defer func() { w.depth-- }()
	width, brackets := 2<<(kind&1), "[]"
	entries, isObject := &cursor{rest: data}, kind <= jsonLargeObject
	count := entries.number(width)
	entries.take(width)
	keys := &cursor{}
	if isObject {
		keys.rest, brackets = entries.take(count*(width+2)), "{}"
	}
	at := func(offset int) []byte { return data[min(offset, len(data)):] }
	w.WriteByte(brackets[0])
	for i := range count {
		if i > 0 {
			w.WriteString(", ")
		}
		if isObject {
			key := cursor{rest: at(keys.number(width))}
			if !w.quote(key.take(keys.number(2))) || key.failed {
				return false
			}
			w.WriteString(": ")
		}
		inner, content := byte(entries.number(1)&math.MaxUint8), entries.take(width)
		if !isInline(inner, width) {
			content = at(int(littleEndian(content) & math.MaxUint32))
		}
		if endless := w.depth > deepest || w.Len() > w.limit; endless || !w.value(inner, content) {
			return false
		}
	}
	w.WriteByte(brackets[1])
	return !entries.failed
}

// isInline reports whether a value stands where its offset would.
func isInline(kind byte, width int) bool {
	if kind == jsonInt32 || kind == jsonUint32 {
		return width == 4
	}
	return kind >= jsonLiteral && kind <= jsonUint16
}

func (w *jsonWriter) quote(text []byte) bool {
	out := json.NewEncoder(w)
	out.SetEscapeHTML(false)
	_ = out.Encode(string(text)) // a buffer takes any string
	w.Truncate(w.Len() - len("\n"))
	return utf8.Valid(text)
}

func (w *jsonWriter) ofColumn(kind int, data []byte) bool {
	const timestamp, timeOfDay, dateTime = 7, 11, 12
	c := &cursor{rest: data}
	switch kind {
	case typeDecimal:
		v := Value{kind: typeDecimal, meta: c.number(2)}
		v.Data = c.take(v.size(c))
		if !c.failed {
			w.WriteString(v.decimal())
		}
	case typeDate, timestamp, timeOfDay, dateTime:
		// They are packed like DATETIME(6) and TIME(6), but little-endian and with an ordinary sign.
		v := Value{kind: typeDateTime, meta: 6, Data: binary.BigEndian.AppendUint64(nil, littleEndian(c.take(8)))}
		if kind == timeOfDay {
			v.kind, v.Data = typeTime, v.Data[2:]
		}
		v.Data[0] ^= 0x80
		text := v.temporal()
		if kind == typeDate {
			text, _, _ = strings.Cut(text, " ")
		}
		w.WriteString(strconv.Quote(text))
	default:
		w.quote(fmt.Appendf(nil, "base64:type%d:%s", kind, base64.StdEncoding.EncodeToString(data)))
	}
	return !c.failed
}

// prefixed reads bytes that follow their length, which has seven bits to a byte.
func (c *cursor) prefixed() []byte {
	size, read := binary.Uvarint(c.rest)
	c.take(max(read, 1))
	c.failed = c.failed || read <= 0
	return c.take(int(min(size, largest)))
}
