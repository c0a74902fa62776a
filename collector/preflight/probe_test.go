package preflight

import (
	"context"
	"io"
	"net"
	"syscall"
	"testing"
)

// Only a refused connection proves that nothing is listening.
func TestAnAnswerIsSortedByWhatItProves(t *testing.T) {
	for err, want := range map[error]Answer{
		nil: Listens, syscall.ECONNREFUSED: Closed,
		syscall.EHOSTUNREACH: Unreachable, syscall.ENETUNREACH: Unreachable,
		syscall.EPERM: Unreachable, context.DeadlineExceeded: Silent,
		io.ErrUnexpectedEOF: Silent, syscall.ETIMEDOUT: Silent,
	} {
		if got, _ := answerOf(err); got != want {
			t.Errorf("%v: %s", err, got)
		}
	}
	if got, _ := Probe(t.Context(), nil, "no.such.host.invalid:4567"); got != Unresolved && got != Silent {
		t.Errorf("%s", got)
	}
}

func TestARealConnectionIsToldFromARefusedOne(t *testing.T) {
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if got, text := Probe(t.Context(), DialLocal, l.Addr().String()); got != Listens {
		t.Errorf("%s %s", got, text)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if got, text := Probe(t.Context(), DialLocal, l.Addr().String()); got != Closed {
		t.Errorf("%s %s", got, text)
	}
}
