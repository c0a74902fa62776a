package answer

import (
	"strconv"
)

// value is a result cell as text; the zero value is NULL.
type value struct {
	s     string
	known bool
}

var null = value{}

func textValue(s string) value { return value{s, true} }

func intValue[T int | int64 | uint64](i T) value { return textValue(strconv.FormatInt(int64(i), 10)) }

func fixedValue(f float64, decimals int) value {
	return textValue(strconv.FormatFloat(f, 'f', decimals, 64))
}

// textOrNull maps "" to NULL.
func textOrNull(s string) value { return value{s, s != ""} }
