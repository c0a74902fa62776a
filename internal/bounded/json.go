package bounded

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"os"
)

const (
	maxJSON    = 128 << 20
	maxEntries = 500_000
)

// TooManyError says that JSON has more entries than its limit.
type TooManyError struct{ Limit int }

func (e *TooManyError) Error() string {
	return fmt.Sprintf("more than the limit of %d JSON objects and list items", e.Limit)
}

// CheckJSON refuses JSON with too many objects and list items: the two or three bytes of each can become hundreds in
// memory. It leaves faults of the syntax to the decoder.
func CheckJSON(text []byte, limit int) error {
	if bytes.Count(text, []byte(",")) < limit/2 { // counting commas is much faster than parsing
		return nil
	}
	in := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for entries := 0; entries <= limit; {
		within, _ := in.StackIndex(in.StackDepth())
		token, err := in.ReadToken()
		if err != nil {
			return nil //nolint:nilerr // the end of the text, or a fault that the decoder names
		}
		if token.Kind() == '{' || (within == '[' && token.Kind() != ']') {
			entries++
		}
	}
	return &TooManyError{limit}
}

// ReadJSON returns the text of a JSON file that galeratop has written. Its errors are of the type *os.PathError.
func ReadJSON(path string) ([]byte, error) {
	text, err := ReadFile(path, maxJSON)
	if err != nil {
		return nil, err
	}
	if err := CheckJSON(text, maxEntries); err != nil {
		return nil, &os.PathError{Op: "read", Path: path, Err: err}
	}
	return text, nil
}
