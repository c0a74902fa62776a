package writeset

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Class is how a value is written in SQL.
type Class uint8

// The classes.
const (
	Number   Class = iota // also the position of an ENUM, and the bits of a SET
	Temporal              // a TIMESTAMP is in UTC
	String                // Data is in the column's character set
	Opaque                // compressed, or binary JSON that cannot be decoded
	JSON                  // MySQL's; Text is in UTF-8
)

// Class is also known of NULL.
func (v Value) Class() Class {
	switch v.kind {
	case typeDate, typeTimestamp, typeDateTime, typeTime:
		return Temporal
	case typeVarchar, typeString, typeBlob, typeGeometry:
		return String
	case typeJSON:
		if _, ok := jsonText(v.Data); ok {
			return JSON
		}
		return Opaque
	case typePackedBlob, typePackedVarchar:
		return Opaque
	}
	return Number
}

// Text returns the value exactly, without quotes. Events do not say whether an integer is unsigned.
func (v Value) Text(unsigned bool) string {
	switch {
	case v.Null || v.Absent:
		return ""
	case v.kind == typeJSON:
		if text, ok := jsonText(v.Data); ok {
			return text
		}
		return string(v.Data)
	case v.Class() == Temporal:
		return v.temporal()
	case v.Class() != Number:
		return string(v.Data)
	}
	n := littleEndian(v.Data)
	switch v.kind {
	case typeFloat:
		return strconv.FormatFloat(float64(math.Float32frombits(le.Uint32(v.Data))), 'e', -1, 64)
	case typeDouble:
		return strconv.FormatFloat(math.Float64frombits(n), 'e', -1, 64)
	case typeDecimal:
		return v.decimal()
	case typeBit:
		n = bigEndian(v.Data)
	case typeYear:
		n += 1900 * min(n, 1)
	case typeEnum:
	default:
		if spare := 64 - 8*len(v.Data); !unsigned {
			return strconv.FormatInt(int64(n<<spare)>>spare, 10) //nolint:gosec // that extends the sign
		}
	}
	return strconv.FormatUint(n, 10)
}

func littleEndian(b []byte) (n uint64) {
	for i, part := range b {
		n |= uint64(part) << (8 * i)
	}
	return n
}

func bigEndian(b []byte) (n uint64) {
	for _, part := range b {
		n = n<<8 | uint64(part)
	}
	return n
}

// A DECIMAL has groups of nine digits in four bytes, and a shorter group at either end.
const groupDigits = 9

func decimalBytes(digits int) int { return digits/groupDigits*4 + (digits%groupDigits+1)/2 }

func (v Value) decimal() string {
	data, sign := bytes.Clone(v.Data), ""
	data[0] ^= 0x80
	if data[0]&0x80 != 0 {
		sign = "-"
		for i := range data {
			data[i] = ^data[i]
		}
	}
	scale := v.meta >> 8
	whole, in := v.meta&0xff-scale, cursor{rest: data}
	full := slices.Repeat([]int{groupDigits}, whole/groupDigits+scale/groupDigits)
	var digits []byte
	for _, count := range slices.Concat([]int{whole % groupDigits}, full, []int{scale % groupDigits}) {
		if count > 0 {
			digits = fmt.Appendf(digits, "%0*d", count, bigEndian(in.take(decimalBytes(count))))
		}
	}
	text := sign + cmp.Or(strings.TrimLeft(string(digits[:whole]), "0"), "0") + "." + string(digits[whole:])
	return strings.TrimSuffix(text, ".")
}

func (v Value) temporal() string {
	if v.kind == typeDate {
		n := littleEndian(v.Data)
		return fmt.Sprintf("%04d-%02d-%02d", n>>9, n>>5&15, n&31)
	}
	n, text := bigEndian(v.Data), ""
	switch zero := uint64(1) << (8*len(v.Data) - 1); {
	case v.kind == typeTimestamp:
	case n < zero:
		n, text = zero-n, "-"
	default:
		n -= zero
	}
	extra := len(v.Data) - layouts[v.kind].size
	whole, fraction := n>>(8*extra), n&(1<<(8*extra)-1)
	switch {
	case v.kind == typeTime:
		text += fmt.Sprintf("%02d:%02d:%02d", whole>>12, whole>>6&63, whole&63)
	case v.kind == typeTimestamp && n > 0:
		text = time.Unix(int64(whole&math.MaxUint32), 0).UTC().Format(time.DateTime)
	default:
		months := whole >> 22
		text = fmt.Sprintf("%04d-%02d-%02d %02d:%02d:%02d",
			months/13, months%13, whole>>17&31, whole>>12&31, whole>>6&63, whole&63)
	}
	if extra > 0 {
		text += fmt.Sprintf(".%0*d", 2*extra, fraction)[:1+min(v.meta, 2*extra)]
	}
	return text
}
