package grouptls

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/certtest"
)

// serve answers one connection on loopback.
func serve(t *testing.T, answer func(net.Conn)) string {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		if conn, err := l.Accept(); err == nil {
			answer(conn)
			_ = conn.Close()
		}
	}()
	return l.Addr().String()
}

func TestAnExpiredCertificateIsSeenWithoutOneOfOurOwnOrAnAlert(t *testing.T) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		p, ended := certtest.Issue(t, "db1", time.Now().Add(-time.Hour), nil), make(chan error, 1)
		chain, err := Presented(t.Context(), serve(t, func(conn net.Conn) {
			ended <- tls.Server(conn, &tls.Config{
				Certificates: []tls.Certificate{{Certificate: [][]byte{p.Raw}, PrivateKey: p.Key}},
				ClientAuth:   tls.RequireAnyClientCert, MaxVersion: version,
			}).HandshakeContext(t.Context())
		}))
		if err != nil || !Validity(chain).ExpiredAt(time.Now()) {
			t.Fatalf("%x: %v", version, err)
		}
		if alert, ok := errors.AsType[*net.OpError](<-ended); ok && alert.Op == "remote error" {
			t.Errorf("%x: the member got %v", version, alert)
		}
	}
}

func TestOnlyGalerasGreetingProvesThatThereIsNoTLS(t *testing.T) {
	for greeting, plain := range map[string]bool{"\x24\x00\x00\x02\x03\x83\x33\x42\x00\x01": true, "SSH-2.0-OpenSSH\r\n": false} {
		_, err := Presented(t.Context(), serve(t, func(conn net.Conn) {
			_, _ = io.WriteString(conn, greeting)
			_, _ = conn.Read(make([]byte, 1<<14)) // it hangs up on a hello
		}))
		if err == nil || errors.Is(err, ErrPlain) != plain {
			t.Errorf("%q: %v", greeting, err)
		}
	}
}

func TestChainsAreFollowedToTheirAuthority(t *testing.T) {
	soon, late := time.Now().Add(time.Hour), time.Now().Add(100*time.Hour)
	root, namesake := certtest.Issue(t, "root", late, nil), certtest.Issue(t, "root", time.Now().Add(-time.Hour), nil)
	middle := certtest.Issue(t, "middle", soon, root)
	leaf := certtest.Issue(t, "db1", late, middle)
	if !Accepts(certtest.Chain(namesake, root), certtest.Chain(leaf, middle)) || !Accepts(certtest.Chain(root), certtest.Chain(root)) {
		t.Error("a good chain is rejected")
	}
	if Accepts(certtest.Chain(namesake), certtest.Chain(leaf, middle, root)) || Accepts(certtest.Chain(root), certtest.Chain(leaf)) {
		t.Error("a bad chain is accepted")
	}
	if v := Validity(certtest.Chain(leaf, namesake, middle, root)); !v.Authority || !v.NotAfter.Equal(middle.NotAfter) {
		t.Errorf("%+v", v)
	}
}
