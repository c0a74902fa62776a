// Package bounded reads input up to a stated size, so that an endless or huge file is refused at once.
package bounded

import (
	"errors"
	"io"
	"os"

	"github.com/galeratop/galeratop/internal/humanize"
)

// TooLargeError says that an input has more bytes than its limit.
type TooLargeError struct{ Limit int64 }

func (e *TooLargeError) Error() string { return "larger than the limit of " + humanize.Bytes(e.Limit) }

// Reader passes on up to limit bytes. If there are more, it then fails with a TooLargeError.
func Reader(r io.Reader, limit int64) io.Reader { return &reader{from: r, limit: limit} }

type reader struct {
	from        io.Reader
	read, limit int64
}

func (r *reader) Read(p []byte) (int, error) {
	left := r.limit - r.read
	if left < 0 {
		return 0, &TooLargeError{r.limit}
	}
	n, err := r.from.Read(p[:min(int64(len(p)), left+1)]) // one byte more shows whether there is more
	r.read += int64(n)
	if r.read > r.limit {
		return n - 1, &TooLargeError{r.limit}
	}
	return n, err
}

// ReadFile is os.ReadFile with a limit. Its errors are of the type *os.PathError.
func ReadFile(path string, limit int64) ([]byte, error) {
	f, err := Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	data, err := io.ReadAll(Reader(f, limit))
	if tooLarge, is := errors.AsType[*TooLargeError](err); is {
		return nil, &os.PathError{Op: "read", Path: path, Err: tooLarge}
	}
	return data, err
}
