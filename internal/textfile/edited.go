// Package textfile reads files as people's editors save them.
package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"regexp"
	"unicode/utf16"
)

// ErrNUL is the only error of Text.
var ErrNUL = errors.New("has NUL bytes: it is UTF-16 without a byte order mark, or no text")

var lineEnd = regexp.MustCompile(`\r*\n|\r`)

// Text undoes what editors do to a file: UTF-16, a byte order mark, and CR or CRLF as line ends.
func Text(data []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(data, []byte{0xff, 0xfe}):
		data = fromUTF16(data, binary.LittleEndian)
	case bytes.HasPrefix(data, []byte{0xfe, 0xff}):
		data = fromUTF16(data, binary.BigEndian)
	}
	if bytes.IndexByte(data, 0) >= 0 {
		return nil, ErrNUL
	}
	return lineEnd.ReplaceAll(bytes.TrimPrefix(data, []byte("\ufeff")), []byte("\n")), nil
}

func fromUTF16(data []byte, order binary.ByteOrder) []byte {
	units := make([]uint16, len(data)/2)
	for i := range units {
		units[i] = order.Uint16(data[2*i:])
	}
	return []byte(string(utf16.Decode(units)))
}
