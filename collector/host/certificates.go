package host

import (
	"context"
	"crypto/x509"
	"path"
	"strings"

	"github.com/galeratop/galeratop/collector/grouptls"
	"github.com/galeratop/galeratop/collector/host/transport"
)

// certificateBlock matches a certificate and nothing else: its file may hold the private key too.
const certificateBlock = "-----BEGIN.CERTIFICATE-----[^-]+-----END.CERTIFICATE-----"

// ReadCertificates returns the certificates in a file on a host. Nothing else in the file leaves the host.
func ReadCertificates(
	ctx context.Context, w transport.Transport, name string, facts Facts, file string,
) Part[[]*x509.Certificate] {
	if file != "" && !path.IsAbs(file) && facts.DataDir != "" { // the server works in its data directory
		file = path.Join(facts.DataDir, file)
	}
	if cleanPath(file) == "" {
		return unknown[[]*x509.Certificate]("its path is not absolute")
	}
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	text, err := r.asServer("grep", "-azoE", "-e", certificateBlock, file)
	if err != nil {
		return unknownErr[[]*x509.Certificate](err)
	}
	all, err := grouptls.Parse([]byte(strings.ReplaceAll(text, "\x00", "\n")))
	if err != nil {
		return unknownErr[[]*x509.Certificate](err)
	}
	return known(all)
}

// Presented returns the certificates that a group port presents to a host.
func Presented(
	ctx context.Context, w transport.Transport, name string, facts Facts, endpoint string,
) ([]*x509.Certificate, error) {
	c := transport.ReadingAs(facts.Account(), "openssl", "s_client", "-showcerts", "-connect", endpoint)
	out, err := w.Run(ctx, name, c)
	// The handshake itself fails, for want of a client certificate.
	if out == nil || err != nil && transport.KindOf(err) != transport.Failed {
		return nil, err
	}
	return grouptls.Parse(out.Stdout)
}
