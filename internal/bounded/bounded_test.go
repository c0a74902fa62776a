package bounded

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestExactlyTheLimitIsRead(t *testing.T) {
	for text, refused := range map[string]bool{"": false, "abc": false, "abcd": true, "abcdefgh": true} {
		for _, from := range []io.Reader{strings.NewReader(text), iotest.DataErrReader(strings.NewReader(text))} {
			got, err := io.ReadAll(Reader(from, 3))
			if _, is := errors.AsType[*TooLargeError](err); is != refused || string(got) != text[:min(len(text), 3)] {
				t.Errorf("%q gives %q and %v, want at most 3 bytes, and refused: %t", text, got, err, refused)
			}
		}
	}
}

func TestAnEndlessFileIsRefused(t *testing.T) {
	_, err := ReadFile("/dev/zero", 1<<20)
	if _, is := errors.AsType[*TooLargeError](err); !is {
		t.Errorf("got %v, want a TooLargeError", err)
	}
}
