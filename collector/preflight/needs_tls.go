package preflight

import (
	"cmp"
	"crypto/x509"
	"path"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/grouptls"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// CertificateFiles returns the files with the certificate and the authorities of the next start; "" without TLS.
func (f *Facts) CertificateFiles() (certificate, authorities string) {
	if on, known := model.ParseBool(f.setting("socket.ssl")); known && !on {
		return "", ""
	}
	if values := f.Options.Value.Values; model.ParseFlag(values["pxc_encrypt_cluster_traffic"]) == model.On {
		return f.inDataDir(cmp.Or(values["ssl_cert"], "server-cert.pem")), f.inDataDir(cmp.Or(values["ssl_ca"], "ca.pem"))
	}
	certificate = f.setting("socket.ssl_cert")
	return certificate, cmp.Or(f.setting("socket.ssl_ca"), certificate)
}

// inDataDir resolves a file's name as the server does.
func (f *Facts) inDataDir(file string) string {
	if path.IsAbs(file) {
		return file
	}
	return path.Join(f.State.DataDir.Value.Path, file)
}

func (c *analysis) tlsLacks() []lack {
	file, _ := c.CertificateFiles()
	out := c.expiredMembers()
	if file == "" && c.Around.Build.Flavour == model.FlavourPXC && c.option("pxc_encrypt_cluster_traffic") == "" {
		return append(out, notChecked("TLS in the cluster", "pxc_encrypt_cluster_traffic is not known"))
	}
	if file != "" {
		out = append(c.ownCertificateLacks(file), out...)
	}
	var faults []lack
	for _, g := range c.Around.Greetings {
		switch l := c.greetingLack(&g, file != ""); {
		case l == nil:
		case l.weight == unchecked:
			out = append(out, *l)
		default:
			faults = append(faults, *l)
		}
	}
	switch {
	case faults == nil && file != "" && c.Around.Greetings == nil:
		return append(out, notChecked("whether it and the members accept each other's certificates", "no group port answers this host"))
	case faults == nil, slices.ContainsFunc(out, func(l lack) bool { return l.reason == faults[0].reason }):
		return out
	case len(faults) < len(c.Around.Greetings): // the other members may pass its messages on
		faults[0].weight = doubtful
	}
	return append(out, faults[0])
}

// expiredMembers uses what the collector saw, perhaps through the members' hosts.
func (c *analysis) expiredMembers() []lack {
	members := c.members()
	expired := slices.DeleteFunc(slices.Clone(members), func(n *model.Node) bool { return !n.Certificate.ExpiredAt(c.Around.At) })
	if len(expired) == 0 {
		return nil
	}
	l := c.expiredOn(names(expired), expired[0].Certificate)
	if len(expired) < len(members) {
		l.weight = doubtful
	}
	return []lack{l}
}

func (c *analysis) expiredOn(member string, valid *model.Certificate) lack {
	var first *model.Node
	if members := c.members(); members != nil {
		first = members[0]
	}
	return lack{
		reason: ReasonMemberExpired, weight: fatal,
		text: "the group certificate of " + member + " expired on " + day(valid.NotAfter) + ": no node can connect to it",
		do:   "Restart nothing. " + galera.RenewCertificate(first),
	}
}

func day(t time.Time) string { return t.UTC().Format("2006-01-02 at 15:04 UTC") }

// ownChain returns what the node would present, or nil: OpenSSL completes the chain from the authorities.
func (c *analysis) ownChain() []*x509.Certificate {
	if own := c.Around.Certificates.Value; len(own) > 0 {
		return grouptls.Path(own[0], slices.Concat(own, c.Around.Authorities.Value))
	}
	return nil
}

func (c *analysis) ownCertificateLacks(file string) []lack {
	if why := cmp.Or(c.Around.Certificates.Unknown, c.Around.Authorities.Unknown); why != "" {
		return []lack{notChecked("its group certificate", why)}
	}
	chain, what := c.ownChain(), "its group certificate, "+file+","
	valid := grouptls.Validity(chain)
	if valid.Authority {
		what = "the authority of " + what
	}
	switch {
	case valid.ExpiredAt(c.Around.At):
		return []lack{{
			reason: "certificate-expired", weight: fatal, text: what + " expired on " + day(valid.NotAfter) + ": the members will refuse it",
			do: "Renew it before the server is stopped or started.",
		}}
	case c.Around.At.Before(chain[0].NotBefore):
		return []lack{{
			reason: "certificate-early", weight: fatal, text: "its group certificate, " + file + ", is valid only from " + day(chain[0].NotBefore),
			do: "Wait until then, or correct the clock that is wrong.",
		}}
	}
	return nil
}

// greetingLack returns why the node and one peer could not talk, or nil.
func (c *analysis) greetingLack(g *Greeting, usesTLS bool) *lack {
	const allOrNone = "Use TLS on all members or on none; socket.dynamic=true lets a member accept both during the change."
	dynamic, _ := model.ParseBool(c.setting("socket.dynamic"))
	switch {
	case g.Plain && usesTLS && !dynamic:
		return &lack{reason: "tls-one-side", weight: fatal, text: "it uses TLS in the cluster, but " + g.Address + " does not", do: allOrNone}
	case g.Plain:
		return nil
	case g.Chain == nil:
		return new(notChecked("TLS on "+g.Address, "it answered neither with a certificate nor with Galera's greeting"))
	case usesTLS:
		return c.trustLack(g)
	}
	l := &lack{reason: "tls-one-side", weight: fatal, text: g.Address + " uses TLS in the cluster, but this node does not", do: allOrNone}
	switch {
	case slices.ContainsFunc(c.members(), acceptsBoth):
		return nil
	case c.members() == nil:
		l.weight, l.text = doubtful, l.text+"; whether it has socket.dynamic could not be asked"
	}
	return l
}

func acceptsBoth(n *model.Node) bool {
	value, _ := n.Running("socket.dynamic")
	on, _ := model.ParseBool(value)
	return on
}

// trustLack checks both directions: each side verifies the other's certificate.
func (c *analysis) trustLack(g *Greeting) *lack {
	do := "Give all members certificates of one authority, or put every authority into socket.ssl_ca on all of them."
	if c.Around.Build.Flavour == model.FlavourPXC {
		do += " PXC makes a new authority on each node: copy ca.pem, server-cert.pem and server-key.pem from a member."
	}
	trusted, own := c.Around.Authorities.Value, c.ownChain()
	if valid := grouptls.Validity(slices.Concat(g.Chain, trusted)); valid.ExpiredAt(c.Around.At) {
		return new(c.expiredOn(g.Address, valid))
	}
	_, file := c.CertificateFiles()
	switch {
	case own == nil || trusted == nil:
		return nil // listed by ownCertificateLacks
	case !grouptls.Accepts(trusted, g.Chain):
		return &lack{reason: "certificate-untrusted", weight: fatal, text: file + " does not accept the certificate of " + g.Address, do: do}
	case grouptls.Accepts(g.Chain, own):
		return nil
	}
	// A member does not say which authorities it trusts beside its own.
	unread := len(c.Around.Donors) == 0
	for _, d := range c.Around.Donors {
		if grouptls.Accepts(d.Authorities.Value, own) {
			return nil
		}
		unread = unread || !d.Authorities.Known()
	}
	l := &lack{reason: "certificate-untrusted", weight: fatal, text: "socket.ssl_ca of the members does not accept its certificate", do: do}
	switch {
	case !unread:
	case grouptls.Accepts(trusted, own): // its own file accepts both, and theirs is usually a copy
		*l = notChecked("whether "+g.Address+" accepts its certificate", "it is from another authority, and the member's files were not read")
	default:
		l.weight, l.text = doubtful, "its certificate is not from the authority of "+g.Address+", nor from one in its own "+file
	}
	return l
}
