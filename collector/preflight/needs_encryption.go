package preflight

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// This file follows how MariaDB's SST scripts decide to encrypt: check_server_ssl_config in wsrep_sst_common, and what
// wsrep_sst_rsync and wsrep_sst_mariabackup make of it. They do so for an IST too.

// end is one side of a state transfer.
type end struct {
	*host.Transfer
	where   string
	release model.Release
	role    string // in TLS
}

func (c *analysis) ownEnd() end {
	return end{&c.Around.Transfer.Value, "its own host", c.Around.Build.Release, "server"}
}

func (d *Donor) end() end { return end{&d.Transfer.Value, d.Name, d.Sample.Server.Release, "client"} }

// certificates reports what the script finds. It also takes the files that are meant for the clients of the server.
func (e end) certificates() (authority, own bool) {
	hasOldNames := cmp.Or(e.Options["tca"], e.Options["tcapath"], e.Options["tcert"], e.Options["tkey"]) != ""
	has := func(name string) bool {
		general := e.Options["ssl_"+name]
		if hasOldNames {
			general = e.Options["t"+name]
		}
		return general != "" || e.Options["ssl_"+e.role+"_"+name] != "" && galera.InsistsOnEncryption(e.release)
	}
	return has("ca") || has("capath"), has("cert") && has("key")
}

func (e end) mode() string { return strings.ToUpper(e.Options["ssl_mode"]) }

// wantsTunnel reports whether rsync is to go through stunnel.
func (e end) wantsTunnel() bool {
	authority, own := e.certificates()
	return encrypts(e.Transfer) || e.mode() == "" && (authority || own)
}

func (e end) hasStunnel() bool { return slices.Contains(e.Programs.Value, "stunnel") }

// tunnels reports whether it does. An older script goes on in clear text without stunnel.
func (e end) tunnels() bool {
	return e.wantsTunnel() && (e.hasStunnel() || galera.InsistsOnEncryption(e.release))
}

var sslModes = []string{"", "DISABLED", "REQUIRED", "VERIFY_CA", "VERIFY_IDENTITY"}

// encryptionLacks returns why the script on one side aborts.
func (c *analysis) encryptionLacks(e end) []lack {
	if c.Around.Build.Flavour != model.FlavourMariaDB {
		return nil
	}
	aborts := func(text, do string) []lack {
		return []lack{{reason: "sst-encryption", weight: fatal, text: text, do: do}}
	}
	const orPlain = " Or set ssl-mode=DISABLED under [sst] on all members, which leaves transfers unencrypted."
	method, asked := c.option("wsrep_sst_method"), "ssl-mode is "+e.mode()+" on "+e.where
	authority, own := e.certificates()
	lacksPair := encrypts(e.Transfer) && !own && cmp.Or(e.Options["encrypt"], "0") == "0"
	switch {
	case !slices.Contains(sslModes, e.mode()):
		return aborts(asked+", which the SST script does not know",
			"Under [sst], make it DISABLED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY.")
	case method == "mariabackup" && lacksPair && galera.InsistsOnEncryption(e.release):
		return aborts(asked+", which has no certificate with a key", "Set ssl-cert and ssl-key under [sst]."+orPlain)
	case !usesRsync(method):
		return nil
	case strings.HasPrefix(e.mode(), "VERIFY") && !authority:
		return aborts(asked+", which has no authority to verify with", "Set ssl-ca under [sst].")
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
