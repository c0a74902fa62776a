package writeset

import (
	"bytes"
	"cmp"
	"errors"
	"math"
	"slices"
)

// The types of columns in row events.
const (
	typeTiny, typeShort, typeLong, typeFloat, typeDouble = 1, 2, 3, 4, 5
	typeLongLong, typeMedium, typeDate, typeYear         = 8, 9, 10, 13
	typeVarchar, typeBit                                 = 15, 16
	typeTimestamp, typeDateTime, typeTime                = 17, 18, 19
	typePackedBlob, typePackedVarchar                    = 140, 141
	typeJSON, typeDecimal, typeEnum, typeSet             = 245, 246, 247, 248
	typeBlob, typeString, typeGeometry                   = 252, 254, 255
)

// layouts has the bytes of a type's metadata and, if that is fixed, of its value. The temporal types of before MariaDB
// 10.1 are missing: events do not say how long those are.
var layouts = [256]struct{ meta, size int }{
	typeTiny: {0, 1}, typeShort: {0, 2}, typeMedium: {0, 3}, typeLong: {0, 4}, typeLongLong: {0, 8},
	typeFloat: {1, 4}, typeDouble: {1, 8}, typeDate: {0, 3}, typeYear: {0, 1},
	typeTimestamp: {1, 4}, typeDateTime: {1, 5}, typeTime: {1, 3},
	typeVarchar: {2, 0}, typePackedVarchar: {2, 0}, typeString: {2, 0}, typeBit: {2, 0}, typeDecimal: {2, 0},
	typeBlob: {1, 0}, typePackedBlob: {1, 0}, typeJSON: {1, 0}, typeGeometry: {1, 0},
}

// Row is a row before and after its change. An insert has no Before, and a delete no After.
type Row struct{ Before, After Image }

// Image has for each column where its value begins in the Data of the change. That is a twelfth of a decoded Value.
type Image []int32

// These stand in an Image for the values that have no data.
const atNull, atAbsent = -1, -2

// Value is one column of a row.
type Value struct {
	Null   bool
	Absent bool // binlog_row_image has left it out
	Data   []byte
	kind   byte
	meta   int
}

// Equal compares two values of one column.
func (v Value) Equal(o Value) bool { return v.Null == o.Null && bytes.Equal(v.Data, o.Data) }

// Rows decodes the rows, as far as that is possible.
func (c *Change) Rows() (rows []Row, err error) {
	if len(c.Table.Meta) != len(c.Table.Types) {
		return nil, errShort
	}
	err = c.walk(true, func(r Row) { rows = append(rows, r) })
	return rows, err
}

func (c *Change) walk(keep bool, each func(Row)) error {
	in, width := &cursor{rest: c.Data}, (len(c.Table.Types)+7)/8
	before := in.take(width)
	after := before
	if c.Operation == Update {
		after = in.take(width)
	}
	for left := len(in.rest); left > 0; left = len(in.rest) {
		var r Row
		if c.Operation != Insert {
			r.Before = c.image(in, before, keep)
		}
		if c.Operation != Delete {
			r.After = c.image(in, after, keep)
		}
		if in.failed || len(in.rest) == left {
			return errors.New(c.Table.String() + " has a type of column that is not supported")
		}
		each(r)
	}
	return nil
}

func isSet(bitmap []byte, i int) bool { return i/8 < len(bitmap) && bitmap[i/8]&(1<<(i%8)) != 0 }

// Value returns one column of an image that Rows has given.
func (c *Change) Value(image Image, column int) Value { return c.ValueAt(image[column], column) }

// ValueAt is Value for what the image has in that column.
func (c *Change) ValueAt(at int32, column int) Value {
	v := c.Table.blank(column)
	if v.Null, v.Absent = at == atNull, at == atAbsent; at >= 0 {
		in := cursor{rest: c.Data[at:]}
		v.Data = in.take(v.size(&in))
	}
	return v
}

// Values returns all columns.
func (c *Change) Values(image Image) []Value {
	values := make([]Value, len(image))
	for i := range values {
		values[i] = c.Value(image, i)
	}
	return values
}

func (t *Table) blank(column int) Value {
	v := Value{kind: t.Types[column], meta: int(t.Meta[column])}
	if v.kind == typeString && (v.meta&0xff == typeEnum || v.meta&0xff == typeSet) {
		v.kind = typeEnum
	}
	return v
}

func (c *Change) image(in *cursor, present []byte, keep bool) (image Image) {
	count := 0
	for i := range c.Table.Types {
		if isSet(present, i) {
			count++
		}
	}
	nulls, next := in.take((count+7)/8), 0
	if keep {
		image = slices.Grow(image, len(c.Table.Types))
	}
	for i := range c.Table.Types {
		at := int32((len(c.Data) - len(in.rest)) & math.MaxInt32)
		switch {
		case !isSet(present, i):
			at = atAbsent
		case isSet(nulls, next):
			at, next = atNull, next+1
		default:
			in.take(c.Table.blank(i).size(in))
			next++
		}
		if keep {
			image = append(image, at)
		}
	}
	return image
}

// size returns the bytes of the value that follows, or -1.
func (v Value) size(in *cursor) int {
	low, high := v.meta&0xff, v.meta>>8
	switch v.kind {
	case typeVarchar, typePackedVarchar:
		return in.number(1 + min(high, 1))
	case typeString: // two bits of the type are cleared for lengths above 255
		return in.number(1 + min(low&0x30^0x30, 1))
	case typeEnum:
		return high
	case typeBlob, typePackedBlob, typeJSON, typeGeometry:
		return in.number(v.meta)
	case typeBit:
		return high + min(low, 1)
	case typeDecimal:
		if low == 0 || high > low {
			return -1
		}
		return decimalBytes(low-high) + decimalBytes(high)
	case typeTimestamp, typeDateTime, typeTime:
		return layouts[v.kind].size + (min(v.meta, 6)+1)/2
	}
	return cmp.Or(layouts[v.kind].size, -1)
}
