package preflight

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// Around is what a join depends on beyond the node's own files.
type Around struct {
	At time.Time
	// Remote means that connections were made and names resolved on another host than the node's.
	Remote   bool
	Build    galera.Build
	Network  host.Part[host.Network]
	Transfer host.Part[host.Transfer]
	// Resolved has the addresses of host names: none if a name does not exist, and no entry if that is unknown.
	Resolved map[string][]netip.Addr
	// Certificates and Authorities are the contents of socket.ssl_cert and socket.ssl_ca.
	Certificates, Authorities host.Part[[]*x509.Certificate]
	Greetings                 []Greeting
	Donors                    []Donor // the Synced members
}

// Greeting is how a peer's group port answers a TLS handshake.
type Greeting struct {
	Address string
	Chain   []*x509.Certificate // nil if it is Plain, or did not say
	Plain   bool
}

// Donor is what is known of a member that may serve the node.
type Donor struct {
	*model.Node
	Transfer    host.Part[host.Transfer]
	Disk        host.Part[host.Disk]
	Size        model.Num // bytes in its data directory
	Accounts    host.Part[[]db.Account]
	Authorities host.Part[[]*x509.Certificate]
}

// weight is how much a lack says about the join.
type weight int

const (
	unchecked weight = iota // it could not be looked at: it is listed, and changes no verdict
	doubtful                // something is amiss, but the join may work
	fatal
)

// lack is something that a join needs and does not have, or is not known to have.
type lack struct {
	reason   string
	weight   weight
	text, do string
	sstOnly  bool // an IST does without it
	atStart  bool // a bootstrap needs it too
}

func notChecked(what, why string) lack { return lack{text: what + ": " + why} }

func (l lack) forSST() lack {
	l.sstOnly = true
	return l
}

// checkNeeds overrules a verdict that lets the node start, if the start lacks something. It also returns what could not
// be checked.
func (c *analysis) checkNeeds(v *Verdict) (_ *Verdict, notAsked []string) {
	if c.Around == nil || v.Code == CodeHarm || !slices.Contains([]Kind{JoinIST, JoinSST, Join, Bootstrap}, v.Kind) {
		return v, nil
	}
	var found []lack
	for _, l := range slices.Concat(
		c.downgradeLacks(), c.protocolLacks(), c.cloneLacks(), c.addressLacks(), c.tlsLacks(),
		c.ownTransferLacks(), c.donorLacks(), c.unitLacks(),
	) {
		switch {
		case v.Kind == Bootstrap && !l.atStart:
		case l.weight == unchecked && (!l.sstOnly || v.Kind != JoinIST):
			notAsked = append(notAsked, l.text)
		case l.weight == unchecked:
		case l.sstOnly && v.Kind == JoinIST:
			v.Do = append(v.Do, "Before it ever needs a full copy: "+l.text+". "+l.do)
		case l.sstOnly && v.Kind == Join:
			l.weight, l.text = doubtful, "it may need a full copy, and "+l.text
			found = append(found, l)
		default:
			found = append(found, l)
		}
	}
	if found == nil {
		return v, notAsked
	}
	return overruled(v, found), notAsked
}

// overruled leads with the heaviest lack, and names the others too: each attempt may cost a full copy.
func overruled(v *Verdict, found []lack) *Verdict {
	slices.SortStableFunc(found, func(a, b lack) int { return cmp.Compare(b.weight, a.weight) })
	if found[0].weight != fatal && v.Reason == ReasonDiverged {
		return v // a doubt must not hide what would be lost
	}
	out := &Verdict{Kind: Unknown, Reason: found[0].reason, Text: found[0].text, Do: []string{found[0].do}, Evidence: v.Evidence}
	if found[0].weight == fatal {
		out.Kind = Fails
	}
	for _, l := range found[1:] {
		if l.do != found[0].do { // or one cure serves both
			out.Do = append(out.Do, "Also, "+l.text+". "+l.do)
		}
	}
	return out
}

// unitLacks checks that the unit is ready to start the server. A bootstrap by hand has another unit.
func (c *analysis) unitLacks() []lack {
	if why := c.State.StartDelay.Unknown; why != "" {
		return []lack{notChecked("whether its unit refuses a start so soon after a boot", why)}
	}
	left := c.State.StartRefused()
	if left == 0 {
		return nil
	}
	return []lack{{
		reason: "after-boot", weight: fatal, atStart: !c.Bootstrapping,
		text: "its unit refuses to start a server without a seqno in grastate.dat in the first five minutes after a boot",
		do:   "Start it in " + humanize.Span(left) + ". Do not bootstrap it or edit grastate.dat to get past that.",
	}}
}

// downgradeLacks compares the installed server with the one that last ran on the data, which an older one cannot open.
func (c *analysis) downgradeLacks() []lack {
	if _, blank, _ := c.position(); c.Snapshot == nil || blank != "" {
		return nil
	}
	n, own := c.Snapshot.Node(c.Self), c.Around.Build
	if n == nil || n.Sample == nil || n.Sample.Server.Release == 0 || own.Release == 0 {
		return nil
	}
	l := lack{weight: fatal, do: "Install the server that it ran before, or a newer release of it."}
	switch ran := n.Sample.Server; {
	case own.Flavour != ran.Flavour && own.Flavour != model.FlavourPlain:
		l.reason, l.text = "other-flavour", own.Flavour.Name()+" is installed, it was "+ran.Flavour.Name()
	case own.Release < ran.Release:
		l.reason = "downgrade"
		l.text = fmt.Sprintf("%s is installed, %s ran: downgrades are not possible", own.Release, ran.Release)
	default:
		return nil
	}
	return []lack{l}
}

// protocolLacks compares the installed server and its library with the group's.
func (c *analysis) protocolLacks() []lack {
	if c.Snapshot == nil {
		return nil
	}
	limit, _ := model.ProviderOption(c.option("wsrep_provider_options"), "repl.proto_max")
	for _, n := range c.members() {
		if own, group := model.ParseNum(limit), n.Status().ProtocolVersion; own.Known && group.Known && own.V < group.V {
			text := fmt.Sprintf("its repl.proto_max is %d, and the cluster speaks %d", own.V, group.V)
			return []lack{{reason: "library-too-old", weight: fatal, text: text, do: "Remove repl.proto_max from wsrep_provider_options."}}
		}
	}
	found := galera.CompareBuild(c.Snapshot, c.Self, c.Around.Build)
	l := lack{reason: "library-too-old", weight: fatal, text: found.Text, do: "Upgrade the server and its Galera library first."}
	switch found.Kind {
	case galera.Compatible:
		return nil
	case galera.MaybeIncompatible:
		l.reason, l.weight = "library-maybe-too-old", doubtful
	case galera.NotCompared:
		l = notChecked("whether its Galera library is new enough", found.Text)
	}
	if found.OfServer {
		l.reason, l.do = "server-too-old", "Upgrade the server to the latest release of its series first."
	}
	return []lack{l}
}

// cloneLacks checks that the saved view does not give the node the identity of a member, as after a disk was cloned.
func (c *analysis) cloneLacks() []lack {
	if !c.restores() {
		return nil
	}
	members := c.members()
	for _, n := range members {
		if id := n.Status().GcommUUID; id == "" || id != c.State.Gvwstate.Value.Me {
			continue
		}
		l := lack{
			reason: "view-cloned", weight: fatal, text: "its gvwstate.dat is a copy of that of " + n.Name + ": the cluster has that UUID already",
			do: "Remove gvwstate.dat from its data directory.",
		}
		if len(members) == 1 { // a member on its own has been seen to let its twin in
			l.weight = doubtful
		}
		return []lack{l}
	}
	return nil
}

// setting returns a provider option of the next start.
func (f *Facts) setting(name string) string {
	value, _ := model.ProviderOption(f.Options.Value.Values["wsrep_provider_options"], name)
	return value
}
