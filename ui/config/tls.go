package config

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"strings"

	"github.com/galeratop/galeratop/internal/bounded"
)

// The modes of the mysql client's --ssl-mode.
const (
	SSLDisabled       = "DISABLED"        // never
	SSLPreferred      = "PREFERRED"       // if the server offers it, without verification; plain otherwise
	SSLRequired       = "REQUIRED"        // always, without verification
	SSLVerifyCA       = "VERIFY_CA"       // and the certificate comes from a trusted authority
	SSLVerifyIdentity = "VERIFY_IDENTITY" // and it matches the host name
)

var sslModes = []string{SSLDisabled, SSLPreferred, SSLRequired, SSLVerifyCA, SSLVerifyIdentity}

// maxPEM is in bytes. The certificates of all public authorities together have a quarter of a MiB.
const maxPEM = 4 << 20

// tlsSettings holds the TLS mode and certificates, which are read when the target is resolved.
type tlsSettings struct {
	mode  string
	roots *x509.CertPool // nil: those of the system
	cert  []tls.Certificate
	ca    []byte // the text of roots
}

// fingerprint differs if the mode or a certificate does.
func (t *tlsSettings) fingerprint() string {
	parts := [][]byte{[]byte(t.mode), t.ca}
	for _, pair := range t.cert {
		parts = append(parts, pair.Certificate...)
	}
	return string(bytes.Join(parts, nil))
}

// sslMode derives the mode from the layers, in order of precedence. An explicit ssl-mode wins. Otherwise ssl-ca implies
// VERIFY_CA, as in the mysql client, and the mariadb client's ssl and ssl-verify-server-cert imply REQUIRED and
// VERIFY_IDENTITY. An ssl-mode of a lower layer cannot undo ssl.
func sslMode(layers []layer) string {
	implied, required := "", false
	verify, _ := merge(layers...).flag("ssl-verify-server-cert")
	for _, l := range layers {
		if mode := strings.ToUpper(l["ssl-mode"].value); mode != "" {
			if required && (mode == SSLDisabled || mode == SSLPreferred) {
				return implied
			}
			return mode
		}
		on, set := l.flag("ssl")
		if set && !on && implied == "" {
			return SSLDisabled
		}
		if _, here := l["ssl-verify-server-cert"]; here && verify {
			return SSLVerifyIdentity
		}
		required = required || on
		switch {
		case l["ssl-ca"].value != "":
			implied = SSLVerifyCA
		case set && on && implied == "":
			implied = SSLRequired
		}
	}
	return cmp.Or(implied, SSLPreferred)
}

// loadTLS reads the certificates that the options name.
func loadTLS(env Env, mode string, merged layer) (*tlsSettings, error) {
	t := &tlsSettings{mode: mode}
	if mode == SSLDisabled {
		return t, nil
	}
	if ca := merged["ssl-ca"]; ca.value != "" {
		pem, err := bounded.ReadFile(env.expand(ca.value, ""), maxPEM)
		if err != nil {
			return nil, &Error{Where: ca.where, What: "ssl-ca: cannot read the file", Err: err}
		}
		t.roots, t.ca = x509.NewCertPool(), pem
		if !t.roots.AppendCertsFromPEM(pem) {
			return nil, &Error{Where: ca.where, What: "ssl-ca: " + ca.value + " contains no PEM certificate"}
		}
	}
	if t.verifies() && t.roots == nil {
		// The system CAs prove little: they issue certificates to anyone who owns a domain.
		return nil, missingCA(mode, merged)
	}
	return t, t.loadPair(env, merged["ssl-cert"], merged["ssl-key"])
}

// missingCA is the error for a verifying mode without a CA.
func missingCA(mode string, merged layer) error {
	if s := merged["ssl-mode"]; strings.EqualFold(s.value, mode) {
		return &Error{
			Where: s.where, What: "ssl-mode " + mode + " requires ssl-ca, the CA of your servers",
			Hint: "without a CA, use REQUIRED: it encrypts but verifies nothing",
		}
	}
	return &Error{
		Where: merged["ssl-verify-server-cert"].where,
		What:  "ssl-verify-server-cert requires ssl-ca: galeratop cannot verify a certificate by the password, as clients of MariaDB 11.4 do",
		Hint:  "give --ssl-ca with the CA of the servers' ssl_cert, or use --ssl --skip-ssl-verify-server-cert: it encrypts but verifies nothing",
	}
}

// unverifiedSuites adds RSA key exchange to the usual cipher suites: stock MySQL 5.7 has no other in common with Go. It
// lacks forward secrecy, so it comes last (crypto/tls sets the order) and the verifying modes do without.
func unverifiedSuites() []uint16 {
	usual := tls.CipherSuites()
	ids := make([]uint16, 0, len(usual))
	for _, suite := range usual {
		ids = append(ids, suite.ID)
	}
	return append(ids,
		tls.TLS_RSA_WITH_AES_128_GCM_SHA256, tls.TLS_RSA_WITH_AES_256_GCM_SHA384,
		tls.TLS_RSA_WITH_AES_128_CBC_SHA, tls.TLS_RSA_WITH_AES_256_CBC_SHA)
}

// loadPair reads the client's own certificate.
func (t *tlsSettings) loadPair(env Env, cert, key setting) error {
	switch {
	case cert.value == "" && key.value == "":
		return nil
	case key.value == "":
		return &Error{Where: cert.where, What: "ssl-cert is given without ssl-key"}
	case cert.value == "":
		return &Error{Where: key.where, What: "ssl-key is given without ssl-cert"}
	}
	certText, certErr := bounded.ReadFile(env.expand(cert.value, ""), maxPEM)
	keyText, keyErr := bounded.ReadFile(env.expand(key.value, ""), maxPEM)
	pair, err := tls.X509KeyPair(certText, keyText)
	if err := cmp.Or(certErr, keyErr, err); err != nil {
		return &Error{Where: cert.where, What: "ssl-cert and ssl-key cannot be used", Err: err}
	}
	t.cert = []tls.Certificate{pair}
	return nil
}

// config returns the client configuration for one host, or nil for a plain connection.
func (t *tlsSettings) config(host string) *tls.Config {
	c := &tls.Config{RootCAs: t.roots, Certificates: t.cert, MinVersion: tls.VersionTLS12, ServerName: host}
	switch t.mode {
	case SSLDisabled:
		return nil
	case SSLPreferred:
		// Old servers support only TLS 1.0 and 1.1, which still beat the plaintext that this mode allows.
		c.MinVersion = tls.VersionTLS10
		c.InsecureSkipVerify, c.CipherSuites = true, unverifiedSuites()
	case SSLRequired:
		c.InsecureSkipVerify, c.CipherSuites = true, unverifiedSuites()
	case SSLVerifyCA:
		c.InsecureSkipVerify = true // crypto/tls would also check the name; verifyChain checks the rest
		c.VerifyConnection = t.verifyChain
	}
	return c
}

// verifyChain checks that the certificate comes from a trusted authority, whatever name it bears. It also runs on resumed
// sessions.
func (t *tlsSettings) verifyChain(state tls.ConnectionState) error {
	if len(state.PeerCertificates) == 0 {
		return errors.New("the server sent no certificate")
	}
	opts := x509.VerifyOptions{Roots: t.roots, Intermediates: x509.NewCertPool()}
	for _, c := range state.PeerCertificates[1:] {
		opts.Intermediates.AddCert(c)
	}
	_, err := state.PeerCertificates[0].Verify(opts)
	return err
}

// verifies reports whether the mode checks the server's certificate.
func (t *tlsSettings) verifies() bool { return t.mode == SSLVerifyCA || t.mode == SSLVerifyIdentity }
