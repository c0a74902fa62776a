// Package textfile reads files as people's editors save them.
package textfile

import (
	"bytes"
	"errors"
	"io"
	"regexp"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ErrNUL is for a file that is no text.
var ErrNUL = errors.New("has NUL bytes: it is UTF-16 without a byte order mark, or no text")

var lineEnd = regexp.MustCompile(`\r*\n|\r`)

// Reader returns UTF-8 without a byte order mark, also of UTF-16 that has one. Other bytes pass unchanged.
func Reader(r io.Reader) io.Reader { return transform.NewReader(r, unicode.BOMOverride(transform.Nop)) }

// Text undoes what editors do to a file: UTF-16, a byte order mark, and CR or CRLF as line ends.
func Text(data []byte) ([]byte, error) {
	text, err := io.ReadAll(Reader(bytes.NewReader(data)))
	if err != nil {
		return nil, err
	}
	if bytes.IndexByte(text, 0) >= 0 {
		return nil, ErrNUL
	}
	if bytes.IndexByte(text, '\r') < 0 {
		return text, nil
	}
	return lineEnd.ReplaceAll(text, []byte("\n")), nil
}
