package cluster

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"net"
	"os"
	"time"
)

// An authority signs the nodes' certificates.
type authority struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	file string
}

// CA returns the path of the CA certificate (PEM), or "" without WithTLS.
func (c *Cluster) CA() string {
	if c.authority == nil {
		return ""
	}
	return c.authority.file
}

// newAuthority creates a CA and writes its certificate to file.
func newAuthority(file string) (*authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "galera lab CA"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(48 * time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	a := &authority{cert: cert, key: key, file: file}
	return a, writePEM(a.file, "CERTIFICATE", der, 0o644)
}

// issue writes PREFIXcert.pem and PREFIXkey.pem, valid for the node's IP and name.
func (a *authority) issue(prefix, name, ip string, sw software) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	serial, err := rand.Int(rand.Reader, big.NewInt(1<<62))
	if err != nil {
		return err
	}
	template := &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: name},
		NotBefore: a.cert.NotBefore, NotAfter: a.cert.NotAfter,
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		IPAddresses: []net.IP{net.ParseIP(ip)}, DNSNames: []string{name},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, key.Public(), a.key)
	if err != nil {
		return err
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	return errors.Join(
		writePEM(prefix+"cert.pem", "CERTIFICATE", der, 0o644),
		writePEM(prefix+"key.pem", "PRIVATE KEY", secret, 0o600),
		os.Chown(prefix+"key.pem", sw.uid, sw.gid),
	)
}

func writePEM(file, kind string, der []byte, mode os.FileMode) error {
	return os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), mode)
}

// RenewCertificates has all nodes present certificates of a new authority to their clients. CA then names that one.
func (c *Cluster) RenewCertificates(ctx context.Context) (err error) {
	c.authority, err = newAuthority(c.authority.file)
	for _, n := range c.Nodes() {
		if err == nil {
			err = c.authority.issue(n.dir+"/", n.Name, n.ip, c.software)
		}
	}
	for _, n := range c.Nodes() {
		if err == nil {
			err = n.Exec(ctx, "FLUSH LOCAL SSL")
		}
	}
	return err
}
