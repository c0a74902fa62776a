// Package grouptls finds the certificates that a member presents on its group port, and judges them as Galera does.
// It never handles a private key.
package grouptls

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/tunnel"
	"github.com/galeratop/galeratop/model"
)

// ErrPlain says that the member greets without TLS.
var ErrPlain = errors.New("it does not use TLS")

var errSeen = errors.New("the certificates have been seen")

const timeout = 2 * time.Second

// Presented begins a TLS handshake with a group port and hangs up once it has the certificates, the member's own
// first. The member logs one note, as for any connection that ends early.
func Presented(ctx context.Context, address string) ([]*x509.Certificate, error) {
	return PresentedThrough(ctx, nil, address)
}

// PresentedThrough is Presented behind a bastion.
func PresentedThrough(ctx context.Context, via *tunnel.Tunnel, address string) ([]*x509.Certificate, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	raw, err := via.Dial(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer func() { _ = raw.Close() }()
	if via == nil && greetsFirst(raw, 2*time.Since(began)) {
		return nil, ErrPlain
	}
	conn := &listening{Conn: raw}
	err = tls.Client(conn, &tls.Config{
		InsecureSkipVerify: true, // an invalid certificate is what is being looked for, and nothing is sent
		VerifyConnection: func(s tls.ConnectionState) error {
			conn.chain = s.PeerCertificates
			return errSeen
		},
	}).HandshakeContext(ctx)
	if len(conn.chain) > 0 {
		return conn.chain, nil
	}
	if header, ok := errors.AsType[tls.RecordHeaderError](err); ok && header.RecordHeader[0] == greetingLength {
		return nil, ErrPlain
	}
	return nil, err
}

// greetsFirst listens for a member without TLS, which would log our handshake as a warning.
func greetsFirst(conn net.Conn, travel time.Duration) bool {
	const reaction = 300 * time.Millisecond
	_ = conn.SetReadDeadline(time.Now().Add(reaction + travel))
	defer func() { _ = conn.SetReadDeadline(time.Time{}) }()
	greeting := make([]byte, 2*greetingLength)
	n, _ := conn.Read(greeting)
	return n > 0 && greeting[0] == greetingLength
}

// greetingLength is the first byte that a member without TLS sends.
const greetingLength = 36

// listening stops sending once it has the chain: an alert would read as a rejected certificate in the member's log.
type listening struct {
	net.Conn
	chain []*x509.Certificate
}

func (l *listening) Write(b []byte) (int, error) {
	if l.chain != nil {
		return 0, errSeen
	}
	return l.Conn.Write(b)
}

// Parse returns the certificates in PEM text. One that cannot be parsed is an error, since OpenSSL may accept it.
func Parse(text []byte) ([]*x509.Certificate, error) {
	var all []*x509.Certificate
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	if all == nil {
		return nil, errors.New("no certificate was found")
	}
	return all, nil
}

// Path returns the first certificate of a chain, followed by its issuers as far as they are in known. Of several
// editions of an issuer it takes the one that lasts longest.
func Path(first *x509.Certificate, known []*x509.Certificate) []*x509.Certificate {
	path := []*x509.Certificate{first}
	for last := first; !issued(last, last); {
		issuers := slices.DeleteFunc(slices.Clone(known), func(c *x509.Certificate) bool {
			return !issued(c, last) || slices.ContainsFunc(path, c.Equal)
		})
		if len(issuers) == 0 {
			break
		}
		last = slices.MaxFunc(issuers, byEnd)
		path = append(path, last)
	}
	return path
}

func byEnd(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }

// issued is more lenient than x509.Verify, which rejects much that OpenSSL accepts: a signature that Go will not check
// counts as good.
func issued(issuer, c *x509.Certificate) bool {
	if !bytes.Equal(issuer.RawSubject, c.RawIssuer) && issuer.Subject.String() != c.Issuer.String() {
		return false
	}
	err := issuer.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature)
	_, insecure := errors.AsType[x509.InsecureAlgorithmError](err)
	return err == nil || insecure || errors.Is(err, x509.ErrUnsupportedAlgorithm)
}

// Accepts reports whether a chain leads to one of the trusted certificates, whatever their dates. Galera does not
// compare host names.
func Accepts(trusted, chain []*x509.Certificate) bool {
	return slices.ContainsFunc(Path(chain[0], chain), func(c *x509.Certificate) bool {
		return slices.ContainsFunc(trusted, func(t *x509.Certificate) bool { return t.Equal(c) || issued(t, c) })
	})
}

// Validity returns the dates of the certificate that expires first on the path of a chain.
func Validity(chain []*x509.Certificate) *model.Certificate {
	first := slices.MinFunc(Path(chain[0], chain), byEnd)
	return &model.Certificate{NotBefore: first.NotBefore, NotAfter: first.NotAfter, Authority: first != chain[0]}
}
