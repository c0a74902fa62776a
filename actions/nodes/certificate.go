package nodes

import (
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// rejoinTime is how long a certificate must still last for a node that leaves now.
const rejoinTime = 10 * time.Minute

// CertificatesLast requires that no member's certificate keeps a node that leaves from coming back.
func CertificatesLast(c *Case) actions.Check {
	return certificatesValid(c, c.At.Add(rejoinTime), "has expired, or will within minutes")
}

func certificatesValid(c *Case, at time.Time, ended string) actions.Check {
	const text = "no group certificate has expired, as far as known"
	if expired := galera.ExpiredMembers(c.Snapshot, at); expired != nil {
		found := "that of " + actions.Names(expired) + " " + ended + ", so no node can join. Renew it and reload it " +
			"(socket.ssl_reload) first"
		out := actions.Require(false, text, found).RefusedAs("certificate-expired")
		// A provider without socket.ssl_reload gets its new files only by a restart.
		out.Waivers = []actions.Waiver{{
			Risk:  "The node stays out until it and the members have valid certificates.",
			Words: "the certificate has expired", Deliberate: true,
		}}
		return out
	}
	var seen, unseen, pending []*model.Node
	for _, n := range c.Nodes {
		switch {
		case !n.InGroup() || !galera.UsesTLS(n):
		case n.Certificate == nil:
			pending = append(pending, n)
		case n.Certificate.Unknown:
			unseen = append(unseen, n)
		default:
			seen = append(seen, n)
		}
	}
	switch {
	case pending != nil:
		return actions.Unproven(text, "the certificate of "+actions.Names(pending)+" is being read").RefusedAs("certificate-unread")
	case unseen != nil:
		return actions.Require(true, text, "that of "+actions.Names(unseen)+" could not be seen")
	case seen != nil:
		return actions.Require(true, text, "those of "+actions.Names(seen)+" are valid")
	}
	return actions.Require(true, text, "no member is known to use TLS")
}
