package preflight

import (
	"cmp"
	"crypto/x509"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// This file follows how MariaDB's SST scripts decide to encrypt: check_server_ssl_config in wsrep_sst_common, and what
// wsrep_sst_rsync and wsrep_sst_mariabackup make of it. They do so for an IST too.

// end is one side of a state transfer.
type end struct {
	*host.Transfer
	where, method string
	role          string // in TLS
	// isStrict is set if its scripts abort where they cannot encrypt. Those also know options for each role.
	isStrict bool
	now      time.Time
}

func (c *analysis) ownEnd() end {
	isStrict := galera.InsistsOnEncryption(c.Around.Build.Release)
	return end{&c.Around.Transfer.Value, "its own host", c.option("wsrep_sst_method"), "server", isStrict, c.Around.At}
}

func (c *analysis) endOf(d *Donor) end {
	isStrict := galera.InsistsOnEncryption(d.Sample.Server.Release)
	return end{&d.Transfer.Value, d.Name, c.option("wsrep_sst_method"), "client", isStrict, c.Around.At}
}

func (e end) option(name string) string {
	if usesRsync(e.method) {
		return e.TLS[name]
	}
	return cmp.Or(e.TLS[name], e.Options[name]) // it also reads [xtrabackup]
}

// file returns the ca, capath, cert or key that the script takes, even if it is meant for the clients of the server.
func (e end) file(kind string) string {
	general := e.option("ssl_" + kind)
	if cmp.Or(e.option("tca"), e.option("tcapath"), e.option("tcert"), e.option("tkey")) != "" {
		general = e.option("t" + kind)
	}
	if !e.isStrict {
		return general
	}
	return cmp.Or(e.option("ssl_"+e.role+"_"+kind), general)
}

func (e end) hasAuthority() bool { return cmp.Or(e.file("ca"), e.file("capath")) != "" }

func (e end) hasPair() bool { return e.file("cert") != "" && e.file("key") != "" }

func (e end) mode() string { return strings.ToUpper(e.option("ssl_mode")) }

func (e end) asksForTLS() bool { return e.mode() != "" && e.mode() != "DISABLED" }

func (e end) hasStunnel() bool { return slices.Contains(e.Programs.Value, "stunnel") }

// tunnels reports whether rsync goes through stunnel. An older script goes on in clear text without that.
func (e end) tunnels() bool {
	impliedByFiles := e.mode() == "" && (e.hasAuthority() || e.hasPair())
	wanted := e.asksForTLS() || impliedByFiles
	return wanted && (e.hasStunnel() || e.isStrict)
}

var sslModes = []string{"", "DISABLED", "REQUIRED", "VERIFY_CA", "VERIFY_IDENTITY"}

const orPlain = " Or set ssl-mode=DISABLED under [sst] on all members, which leaves transfers unencrypted."

func aborts(text, do string) []lack {
	return []lack{{reason: "sst-encryption", weight: fatal, text: text, do: do}}
}

// encryptionLacks returns why the script on one side aborts.
func (c *analysis) encryptionLacks(e end) []lack {
	switch {
	case c.Around.Build.Flavour != model.FlavourMariaDB:
		return nil
	case !slices.Contains(sslModes, e.mode()):
		return aborts("ssl-mode is "+e.mode()+" on "+e.where+", which the SST script does not know",
			"Under [sst], make it DISABLED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY.")
	case usesRsync(e.method): // it tries the files whatever the mode
		return append(e.fileLacks(true), e.stunnelLacks()...)
	case e.method == "mariabackup":
		return e.backupLacks()
	}
	return nil
}

func (e end) stunnelLacks() []lack {
	switch {
	case strings.HasPrefix(e.mode(), "VERIFY") && !e.hasAuthority():
		return aborts("ssl-mode is "+e.mode()+" on "+e.where+", which has no authority", "Set ssl-ca under [sst].")
	case !e.tunnels() || e.hasStunnel():
		return nil
	case !e.Programs.Known():
		return []lack{notChecked("whether "+e.where+" has stunnel", e.Programs.Unknown)}
	}
	why := "ssl-mode asks for it"
	if e.mode() == "" {
		why = "a certificate is configured"
	}
	return []lack{{
		reason: "program-missing", weight: fatal, do: "Install stunnel on all members." + orPlain,
		text: "stunnel is missing on " + e.where + ", and rsync needs it for every join since " + why,
	}}
}

func (e end) backupLacks() []lack {
	switch level := cmp.Or(e.option("encrypt"), "0"); {
	case level == "1", level == "0" && !e.asksForTLS():
		return nil
	case level == "0" && e.hasPair():
		return e.fileLacks(strings.HasPrefix(e.mode(), "VERIFY"))
	case level == "0" && !e.isStrict:
		return nil
	case e.file("cert") == "", level != "2" && !e.hasPair():
		return aborts("the transfer is to be encrypted, but "+e.where+" has no certificate with a key",
			"Set ssl-cert and ssl-key under [sst].")
	case level != "3" && !e.hasAuthority():
		return aborts("encrypt is "+level+" on "+e.where+", which has no authority", "Set ssl-ca under [sst].")
	}
	return e.fileLacks(true)
}

// fileLacks returns what the script finds wrong with the files themselves.
func (e end) fileLacks(verifies bool) []lack {
	own, authority := e.file("cert"), e.file("ca")
	verifies = verifies && own != "" && authority != ""
	var needed []string
	if e.hasPair() {
		needed = []string{own, e.file("key")}
	}
	if verifies {
		needed = append(needed, own, authority)
	}
	if i := slices.IndexFunc(needed, func(file string) bool { return e.Files[file].Missing }); i >= 0 {
		return aborts("the SST script needs "+needed[i]+", which is missing on "+e.where,
			"Put it there, or correct the path.")
	}
	if !verifies || e.file("capath") != "" {
		return nil
	}
	chain, roots := e.Files[own].Certificates, e.Files[authority].Certificates
	if chain == nil || roots == nil {
		return []lack{notChecked("whether the SST script accepts "+own+" on "+e.where, "it cannot be read")}
	}
	if why := whyUntrusted(chain, roots, e.now); why != "" {
		return aborts("the SST script refuses "+own+" on "+e.where+", which "+why,
			"Give the transfer valid files of its own: tcert, tkey and tca under [sst].")
	}
	return nil
}

// whyUntrusted foresees openssl verify, which also takes the authorities of the system. It returns "" in doubt.
func whyUntrusted(chain, authorities []*x509.Certificate, now time.Time) string {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	between := x509.NewCertPool()
	for _, c := range authorities {
		roots.AddCert(c)
	}
	for _, c := range chain[1:] {
		between.AddCert(c)
	}
	_, err = chain[0].Verify(x509.VerifyOptions{
		Roots: roots, Intermediates: between, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	})
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	isOldHash := chain[0].SignatureAlgorithm == x509.SHA1WithRSA // which only Go refuses
	switch {
	case isInvalid && invalid.Reason == x509.Expired:
		return "is not valid today"
	case errors.As(err, new(x509.UnknownAuthorityError)) && !isOldHash:
		return "is not from the authority that the options name"
	}
	return ""
}

// tunnelLacks checks that both sides of rsync speak TLS, or neither.
func (c *analysis) tunnelLacks(donor, own end) []lack {
	isKnown := donor.Programs.Known() && own.Programs.Known()
	if c.Around.Build.Flavour != model.FlavourMariaDB || !isKnown || donor.tunnels() == own.tunnels() {
		return nil
	}
	return []lack{{
		reason: "sst-options-differ", weight: fatal,
		text: "only one of " + donor.where + " and this node encrypts rsync with stunnel",
		do:   "Give all members stunnel, certificates and the same ssl-mode under [sst].",
	}}
}
