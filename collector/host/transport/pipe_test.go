package transport

import (
	"bytes"
	"os"
	"testing"
	"time"
)

func TestOutputIsKeptThoughItsReaderComesLate(t *testing.T) {
	const text = "seqno: 1204\n"
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := write.WriteString(text); err != nil {
		t.Fatal(err)
	}
	if err := read.SetReadDeadline(time.Now().Add(-time.Second)); err != nil {
		t.Fatal(err)
	}
	var got bytes.Buffer
	p := &pipe{read: read, write: write, done: make(chan struct{})}
	p.copyTo(&got)
	p.finish(time.Now())
	if got.String() != text {
		t.Errorf("%q", got.String())
	}
}
