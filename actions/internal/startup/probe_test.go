package startup

import (
	"context"
	"io"
	"net"
	"syscall"
	"testing"

	"github.com/galeratop/galeratop/actions/preflight"
)

// Only a refused connection proves that nothing is listening.
func TestAnAnswerIsSortedByWhatItProves(t *testing.T) {
	for err, want := range map[error]preflight.Answer{
		nil: preflight.Listens, syscall.ECONNREFUSED: preflight.Closed,
		syscall.EHOSTUNREACH: preflight.Unreachable, syscall.ENETUNREACH: preflight.Unreachable,
		syscall.EPERM: preflight.Unreachable, context.DeadlineExceeded: preflight.Silent,
		io.ErrUnexpectedEOF: preflight.Silent, syscall.ETIMEDOUT: preflight.Silent,
	} {
		if got, _ := answerOf(err); got != want {
			t.Errorf("%v: %s", err, got)
		}
	}
	if got, _ := Probe(t.Context(), nil, "no.such.host.invalid:4567"); got != preflight.Unresolved && got != preflight.Silent {
		t.Errorf("%s", got)
	}
}

func TestARealConnectionIsToldFromARefusedOne(t *testing.T) {
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if got, text := Probe(t.Context(), DialLocal, l.Addr().String()); got != preflight.Listens {
		t.Errorf("%s %s", got, text)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if got, text := Probe(t.Context(), DialLocal, l.Addr().String()); got != preflight.Closed {
		t.Errorf("%s %s", got, text)
	}
}
