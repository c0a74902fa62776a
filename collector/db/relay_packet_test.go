package db

import (
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

type writes []string

func (w *writes) Write(p []byte) (int, error) {
	*w = append(*w, string(p))
	return len(p), nil
}

func TestAPacketIsForwardedInOneWrite(t *testing.T) {
	const packet = "\x05\x00\x00\x01login"
	var got writes
	size, err := forward(&got, iotest.OneByteReader(strings.NewReader(packet+"next")))
	if size != 5 || err != nil || !slices.Equal(got, writes{packet}) {
		t.Errorf("%d, %v, %q", size, err, got)
	}
}
