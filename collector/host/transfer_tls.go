package host

import (
	"cmp"
	"crypto/x509"
	"path"
	"slices"
	"strings"
)

var tlsOptions = []string{
	"encrypt", "ssl_mode", "tca", "tcapath", "tcert", "tkey", "ssl_ca", "ssl_capath", "ssl_cert", "ssl_key",
	"ssl_server_ca", "ssl_server_capath", "ssl_server_cert", "ssl_server_key",
	"ssl_client_ca", "ssl_client_capath", "ssl_client_cert", "ssl_client_key",
}

// TLSFile is what is known of a key, a certificate or an authority. No key is read.
type TLSFile struct {
	Missing      bool
	Certificates []*x509.Certificate
}

// addTLS asks as the scripts do: the groups of the server first, then [sst], and no other.
func (r *Reader) addTLS(t *Transfer) {
	if !slices.ContainsFunc(tlsOptions, func(name string) bool { _, isSet := t.Options[name]; return isSet }) {
		return
	}
	group := func(name string) map[string]string {
		text, err := r.run(WithDefaults([]string{"my_print_defaults", "{defaults}", name}, &r.facts)...)
		if err != nil { // the sudo rules of an earlier release do not allow it
			return t.Options
		}
		return parseTransfer(text).Options
	}
	server, sst := group("--mysqld"), group("sst")
	t.TLS, t.Files = map[string]string{}, map[string]TLSFile{}
	for _, name := range tlsOptions {
		t.TLS[name] = cmp.Or(server[name], sst[name])
		file := t.TLS[name]
		if _, isRead := t.Files[file]; isRead || cleanPath(file) == "" {
			continue
		}
		found := TLSFile{Missing: r.isMissing(file)}
		if !found.Missing && !strings.HasSuffix(name, "key") {
			found.Certificates = ReadCertificates(r.ctx, r.transport, r.host, r.facts, file).Value
		}
		t.Files[file] = found
	}
}

// isMissing is false for a file in a directory that we may not enter.
func (r *Reader) isMissing(file string) bool {
	if exists := Exists(r.ctx, r.transport, r.host, file); !exists.Known() || exists.Value {
		return false
	}
	dir := path.Dir(file)
	if mayEnter := Exists(r.ctx, r.transport, r.host, dir+"/.").Value; mayEnter {
		return true
	}
	return dir != file && r.isMissing(dir)
}
