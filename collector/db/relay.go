package db

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"io"
	"math/big"
	"net"
	"sync"
	"sync/atomic"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/safe"
)

// The driver applies TLS above the connection that it dials, where limitedConn could not inspect the packets. So the
// driver's TLS ends at an in-process relay, which makes its own TLS connection to the server.

// inProcessTLS is the driver's TLS configuration for the relay.
var inProcessTLS = &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS13} //nolint:gosec // it never leaves this process

// relay is the driver's end of a relayed connection.
type relay struct {
	net.Conn
	server net.Conn
	fault  atomic.Pointer[error] // the TLS failure, if any
}

// newRelay starts forwarding between driver and server, switching to TLS when the driver requests it.
func newRelay(ctx context.Context, server *limitedConn, encryption *tls.Config) (*relay, error) {
	own, err := ownCertificate()
	if err != nil {
		return nil, err
	}
	near, far := net.Pipe()
	r := &relay{Conn: near, server: server.Conn}
	safe.Go(func() {
		if err := r.run(ctx, far, server, encryption, own); isTLSRejection(err) {
			r.fault.Store(&err)
		}
		_, _ = r.server.Close(), far.Close()
	})
	return r, nil
}

// Close closes both connections, since a hung server would keep its own open.
func (r *relay) Close() error {
	return errors.Join(r.server.Close(), r.Conn.Close())
}

// cause returns the TLS failure behind err, if any: the driver sees only a closed connection.
func (r *relay) cause(err error) error {
	if fault := r.fault.Load(); fault != nil {
		return *fault
	}
	return err
}

type handshakeError struct{ error }

func (h handshakeError) Unwrap() error { return h.error }

// isTLSRejection reports whether either side rejected the other's certificate or parameters. A server that requires a
// client certificate says so only after the handshake.
func isTLSRejection(err error) bool {
	if _, ok := errors.AsType[handshakeError](err); ok {
		return true
	}
	e, ok := errors.AsType[*net.OpError](err)
	return ok && e.Op == "remote error"
}

func (r *relay) run(ctx context.Context, client net.Conn, server *limitedConn, encryption *tls.Config, own tls.Certificate) error {
	if _, err := forward(client, server); err != nil {
		return err
	}
	size, err := forward(server, client)
	if err != nil {
		return err
	}
	if size == requestTLS {
		encrypted := tls.Client(&handshakeConn{Conn: server.Conn}, encryption)
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return handshakeError{err}
		}
		server.Conn = encrypted
		client = tls.Server(client, &tls.Config{Certificates: []tls.Certificate{own}, MinVersion: tls.VersionTLS13})
	}
	safe.Go(func() {
		_, _ = io.CopyBuffer(server, client, make([]byte, 4<<10)) // small: statements are short and there are many connections
		_ = r.server.Close()
	})
	_, err = io.CopyBuffer(client, server, make([]byte, 8<<10))
	return err
}

// handshakeConn reports an error packet that arrives in place of the TLS handshake. It would otherwise look like a TLS
// misconfiguration.
type handshakeConn struct {
	net.Conn
	begun bool
}

func (c *handshakeConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	first := !c.begun
	c.begun = true
	// A short packet has zeros where a TLS record has its version. Then come 0xff, the code and an optional SQLSTATE.
	if !first || n < 7 || p[1] != 0 || p[2] != 0 || p[4] != 0xff {
		return n, err
	}
	message := p[7:n]
	if len(message) > 6 && message[0] == '#' {
		message = message[6:]
	}
	return 0, &mysql.MySQLError{Number: binary.LittleEndian.Uint16(p[5:]), Message: string(message)}
}

// requestTLS is the size of an SSLRequest packet. A login packet starts the same way but is longer.
const requestTLS = 32

// forward copies one packet and returns its size. It writes it at once: ProxySQL misreads a first packet that comes in pieces.
func forward(to io.Writer, from io.Reader) (int, error) {
	var packet bytes.Buffer
	if _, err := io.CopyN(&packet, from, 4); err != nil {
		return 0, err
	}
	size := int64(binary.LittleEndian.Uint32(packet.Bytes()) & 0xffffff)
	if _, err := io.CopyN(&packet, from, size); err != nil {
		return 0, err
	}
	_, err := to.Write(packet.Bytes())
	return int(size), err
}

// ownCertificate returns the self-signed certificate that the relay presents to the driver.
var ownCertificate = sync.OnceValues(func() (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	about := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der, err := x509.CreateCertificate(rand.Reader, about, about, key.Public(), key)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
})
