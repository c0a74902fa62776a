package config

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf16"
)

const byteOrderMark = "\ufeff"

var lineEnd = regexp.MustCompile(`\r*\n|\r`)

// plainText undoes what editors do to a file: UTF-16, a byte order mark, and CR or CRLF as line ends.
func plainText(path string, data []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(data, []byte{0xff, 0xfe}):
		data = fromUTF16(data, binary.LittleEndian)
	case bytes.HasPrefix(data, []byte{0xfe, 0xff}):
		data = fromUTF16(data, binary.BigEndian)
	}
	if bytes.IndexByte(data, 0) >= 0 {
		return nil, &Error{Where: path, What: "has NUL bytes: it is UTF-16 without a byte order mark, or no text", Hint: "save it as UTF-8"}
	}
	return lineEnd.ReplaceAll(bytes.TrimPrefix(data, []byte(byteOrderMark)), []byte("\n")), nil
}

func fromUTF16(data []byte, order binary.ByteOrder) []byte {
	units := make([]uint16, len(data)/2)
	for i := range units {
		units[i] = order.Uint16(data[2*i:])
	}
	return []byte(string(utf16.Decode(units)))
}

// isSpace is C's isspace, which the client uses, and the spaces that come along with text copied from a web page.
func isSpace(r rune) bool { return unicode.IsSpace(r) || r == '\u200b' || r == '\ufeff' }

func isTypographicQuote(r rune) bool { return strings.ContainsRune("‘’‚“”„", r) }

// lookalike names the first character of a text that only looks like a space or a quote, or returns "".
func lookalike(text string) string {
	for _, r := range text {
		switch {
		case r > unicode.MaxASCII && isSpace(r):
			return fmt.Sprintf("a non-breaking or invisible space (%U)", r)
		case isTypographicQuote(r):
			return fmt.Sprintf("a typographic quote (%U)", r)
		}
	}
	return ""
}
