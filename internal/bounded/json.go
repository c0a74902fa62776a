package bounded

import (
	"bytes"
	"errors"
	"os"
)

const (
	maxJSON    = 128 << 20
	maxObjects = 500_000 // the three bytes of an empty object become hundreds in memory
)

// ErrTooManyObjects is for a JSON file that would take too much memory, although its size is within the limit.
var ErrTooManyObjects = errors.New("more than the limit of 500,000 JSON objects")

// ReadJSON returns the text of a JSON file that galeratop has written. Its errors are of the type *os.PathError.
func ReadJSON(path string) ([]byte, error) {
	text, err := ReadFile(path, maxJSON)
	if bytes.Count(text, []byte("{")) > maxObjects {
		return nil, &os.PathError{Op: "read", Path: path, Err: ErrTooManyObjects}
	}
	return text, err
}
