// Package certtest makes certificates for tests.
package certtest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"testing"
	"time"
)

// Pair is a certificate with its key.
type Pair struct {
	*x509.Certificate
	Key *ecdsa.PrivateKey
}

// Issue makes a certificate that is valid for the year before end, and may sign others. Without an issuer it signs itself.
func Issue(tb testing.TB, name string, end time.Time, issuer *Pair) *Pair {
	tb.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		tb.Fatal(err)
	}
	about := &x509.Certificate{
		SerialNumber: big.NewInt(end.UnixNano()), Subject: pkix.Name{CommonName: name},
		NotBefore: end.AddDate(-1, 0, 0), NotAfter: end, IsCA: true, BasicConstraintsValid: true,
	}
	if issuer == nil {
		issuer = &Pair{about, key}
	}
	der, err := x509.CreateCertificate(rand.Reader, about, issuer.Certificate, key.Public(), issuer.Key)
	if err != nil {
		tb.Fatal(err)
	}
	c, err := x509.ParseCertificate(der)
	if err != nil {
		tb.Fatal(err)
	}
	return &Pair{c, key}
}

// PEM returns the certificate as in a file.
func (p *Pair) PEM() []byte { return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: p.Raw}) }

// KeyPEM returns the key as in a file.
func (p *Pair) KeyPEM(tb testing.TB) []byte {
	tb.Helper()
	der, err := x509.MarshalPKCS8PrivateKey(p.Key)
	if err != nil {
		tb.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
}

// Chain returns the certificates of pairs.
func Chain(pairs ...*Pair) []*x509.Certificate {
	out := make([]*x509.Certificate, len(pairs))
	for i, p := range pairs {
		out[i] = p.Certificate
	}
	return out
}
