package preflight

import (
	"crypto/x509"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/testkit/certtest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

var needsNoon = time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)

func equipped() host.Part[host.Transfer] {
	programs := []string{"wsrep_sst_rsync", "wsrep_sst_mariabackup", "rsync", "mariabackup", "socat", "ss", "gzip", "zstd"}
	t := host.Transfer{Options: map[string]string{}, User: "sst", Programs: host.Part[[]string]{Value: programs}}
	t.TLS = t.Options
	return host.Part[host.Transfer]{Value: t}
}

// surrounded is db3 at 10.0.0.13, which has all it needs to join db1 and db2 by mariabackup.
func surrounded(changes ...change) *Facts {
	f := stopped(group(), option("wsrep_node_address", "10.0.0.13"), option("wsrep_sst_method", "mariabackup"), acceptSST)
	f.Around = &Around{
		At: needsNoon, Build: galera.Build{Flavour: model.FlavourMariaDB, Release: 101119}, Transfer: equipped(),
		Network:  host.Part[host.Network]{Value: host.Network{Addresses: ips("10.0.0.13")}},
		Resolved: map[string][]netip.Addr{"db1": ips("10.0.0.11"), "db2": ips("10.0.0.12"), "db3": ips("127.0.1.1"), "typo": nil},
	}
	for _, n := range f.Snapshot.Nodes {
		n.Sample.Server.Flavour, n.Sample.Server.Release = model.FlavourMariaDB, 101119
		n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{}}
		f.Around.Greetings = append(f.Around.Greetings, Greeting{Address: n.Name + ":4567", Plain: true})
		f.Around.Donors = append(f.Around.Donors, Donor{
			Node: n, Transfer: equipped(), Disk: host.Part[host.Disk]{Value: host.Disk{Free: 1 << 30}},
			Accounts:    host.Part[[]db.Account]{Value: []db.Account{{User: "sst", Reload: true, Process: true}}},
			Authorities: host.Part[[]*x509.Certificate]{Unknown: "not read"},
		})
	}
	for _, c := range changes {
		c(f)
	}
	return f
}

func ips(text string) []netip.Addr { return []netip.Addr{netip.MustParseAddr(text)} }

func providing(options string) change { return option("wsrep_provider_options", options) }

func ownSST(name, value string) change {
	return func(f *Facts) { f.Around.Transfer.Value.Options[name] = value }
}

func listeningAt(address string) change {
	return func(f *Facts) { f.Around.Network.Value.Listening = []netip.AddrPort{netip.MustParseAddrPort(address)} }
}

func donors(do func(*Donor)) change {
	return func(f *Facts) {
		for i := range f.Around.Donors {
			do(&f.Around.Donors[i])
		}
	}
}

func donorsSST(name, value string) change {
	return donors(func(d *Donor) { d.Transfer.Value.Options[name] = value })
}

func uninstall(t *host.Part[host.Transfer], name string) {
	t.Value.Programs.Value = slices.DeleteFunc(t.Value.Programs.Value, func(other string) bool { return other == name })
}

type needCase struct {
	name    string
	changes []change
	kind    Kind
	reason  string
}

func checkNeedCases(t *testing.T, cases []needCase) {
	t.Helper()
	for _, c := range cases {
		v := Decide(surrounded(c.changes...))
		if v.Kind != c.kind || v.Reason != c.reason || (v.Code == CodeSafe) != (c.reason == "forecast") {
			t.Errorf("%s: %s (%d), %s: %s", c.name, v.Kind, v.Code, v.Reason, v.Text)
		}
	}
}

func TestAJoinNeedsAddressesThatWork(t *testing.T) {
	at := func(address string) change { return option("wsrep_node_address", address) }
	const receive = "wsrep_sst_receive_address"
	withPorts := option("wsrep_cluster_address", "gcomm://db1:4567,db2:4567")
	oneHost := func(f *Facts) { f.Around.Resolved["db1"] = ips("127.0.0.1") }
	checkNeedCases(t, []needCase{
		{"all is well", nil, JoinIST, "forecast"},
		{"a member's address", []change{at("10.0.0.11")}, Fails, "address-not-own"},
		{"NAT", []change{at("192.0.2.7"), providing("ist.recv_bind=10.0.0.13")}, JoinIST, "forecast"},
		{"an unknown name", []change{at("typo")}, Fails, "address-not-own"},
		{"loopback", []change{at("127.0.0.1")}, Fails, "address-loopback"},
		{"a name for loopback", []change{at("db3")}, Fails, "address-loopback"},
		{"that name, bound elsewhere", []change{at("db3"), providing("ist.recv_bind=0.0.0.0")}, JoinIST, "forecast"},
		{"loopback on one host", []change{at("127.0.0.1"), oneHost}, JoinIST, "forecast"},
		{"overridden", []change{at("127.0.0.1"), providing("ist.recv_addr=10.0.0.13"), ownSST(receive, "10.0.0.13")}, JoinIST, "forecast"},
		{"guessed from bind_address", []change{at(""), ownSST("bind_address", "127.0.0.1")}, Fails, "address-loopback"},
		{"an SST to loopback", []change{ownSST(receive, "127.0.0.1:4444")}, Fails, "address-loopback"},
		{"an SST to another host", []change{ownSST(receive, "10.0.0.99")}, Unknown, "address-not-own"},
		{"an IST on loopback", []change{providing("ist.recv_bind=127.0.0.1")}, Fails, "address-loopback"},
		{"the group on loopback", []change{providing("gmcast.listen_addr=tcp://127.0.0.1:4567")}, Fails, "address-loopback"},
		{"the group on IPv6 too", []change{providing("gmcast.listen_addr=tcp://[::]:4567")}, JoinIST, "forecast"},
		{"a socat left behind", []change{listeningAt("0.0.0.0:4444")}, Fails, "port-taken"},
		{"the group port", []change{listeningAt("10.0.0.13:4567")}, Fails, "port-taken"},
		{"its own server has it", []change{listeningAt("0.0.0.0:4567"), runs}, Join, "forecast"},
		{"the IST port, for an SST", []change{listeningAt("0.0.0.0:4568"), noGrastate}, Fails, "port-taken"},
		{"the IST port follows the group's", []change{listeningAt("0.0.0.0:5568"), at("10.0.0.13:5567"), withPorts}, Fails, "port-taken"},
		{"that port on another address", []change{listeningAt("127.0.0.1:4568")}, JoinIST, "forecast"},
		{"only SQL gets through", []change{peers(Silent, Closed)}, Unknown, "group-port-closed"},
		{"but not from here", []change{peers(Silent, Silent), func(f *Facts) { f.Around.Remote = true }}, JoinIST, "forecast"},
	})
}

func TestAJoinNeedsATransferThatWorks(t *testing.T) {
	noGrants := donors(func(d *Donor) { d.Accounts.Value = []db.Account{{User: "sst"}} })
	role := donors(func(d *Donor) { d.Accounts.Value = []db.Account{{User: "sst", HasRole: true}} })
	older := donors(func(d *Donor) { d.Sample.Server.Release = 100612 })
	noSocat := func(f *Facts) { uninstall(&f.Around.Transfer, "socat") }
	db1Full := func(f *Facts) { f.Around.Donors[0].Disk.Value.Free = 0 }
	rsync, crashed := option("wsrep_sst_method", "rsync"), grastate(stateID, -1, false)
	checkNeedCases(t, []needCase{
		{"no socat", []change{noSocat}, Fails, "program-missing"},
		{"rsync needs none", []change{noSocat, rsync}, JoinIST, "forecast"},
		{"no script there", []change{donors(func(d *Donor) { uninstall(&d.Transfer, "wsrep_sst_mariabackup") })}, Fails, "program-missing"},
		{"no stunnel", []change{rsync, ownSST("ssl_mode", "REQUIRED")}, Fails, "program-missing"},
		{"its compressor is not run", []change{ownSST("compressor", "pigz")}, JoinIST, "forecast"},
		{"no decompressor", []change{donorsSST("compressor", "gzip")}, Fails, "sst-options-differ"},
		{"no compressor", []change{ownSST("decompressor", "gzip -dc")}, Fails, "sst-options-differ"},
		{"a forced decompressor", []change{ownSST("decompressor", "gzip -dcf")}, JoinIST, "forecast"},
		{"zstd reads gzip", []change{donorsSST("compressor", "gzip"), ownSST("decompressor", "zstd -dc")}, JoinIST, "forecast"},
		{"tar", []change{ownSST("streamfmt", "tar")}, Fails, "sst-options-differ"},
		{"no grants, IST", []change{noGrants}, JoinIST, "forecast"},
		{"no grants, SST", []change{noGrants, noGrastate}, Fails, "sst-account"},
		{"no grants, either", []change{noGrants, crashed}, Unknown, "sst-account"},
		{"grants by a role", []change{role, noGrastate}, JoinSST, "forecast"},
		{"no account", []change{donors(func(d *Donor) { d.Accounts.Value = nil }), noGrastate}, Fails, "sst-account"},
		{"full donors", []change{donors(func(d *Donor) { d.Disk.Value.Free = 0 }), noGrastate}, Fails, "donor-disk-full"},
		{"the likely donor is full", []change{db1Full, noGrastate}, Unknown, "donor-disk-full"},
		{"the named donor is full", []change{db1Full, noGrastate, option("wsrep_sst_donor", "db1")}, Fails, "donor-disk-full"},
		{"another is named", []change{db1Full, noGrastate, option("wsrep_sst_donor", "db2")}, JoinSST, "forecast"},
		{"an older redo log", []change{older, noGrastate}, Fails, "sst-across-versions"},
		{"an older redo log, IST", []change{older}, JoinIST, "forecast"},
	})
}

func TestAJoinNeedsCertificatesThatFit(t *testing.T) {
	late, past := needsNoon.AddDate(0, 1, 0), needsNoon.Add(-time.Hour)
	ca, other := certtest.Issue(t, "ca", late, nil), certtest.Issue(t, "other", late, nil)
	good, old, strange := certtest.Issue(t, "db", late, ca), certtest.Issue(t, "db", past, ca), certtest.Issue(t, "db", late, other)
	own := func(p *certtest.Pair, trusted ...*certtest.Pair) change {
		return func(f *Facts) {
			providing("socket.ssl_cert=/c.pem;socket.ssl_ca=/ca.pem")(f)
			f.Around.Certificates.Value, f.Around.Authorities.Value = certtest.Chain(p), certtest.Chain(trusted...)
		}
	}
	theirs := func(first, second *certtest.Pair) change {
		return func(f *Facts) {
			f.Around.Greetings = []Greeting{{Address: "db1", Chain: certtest.Chain(first, ca)}, {Address: "db2", Chain: certtest.Chain(second, ca)}}
		}
	}
	trusting := func(all ...*certtest.Pair) change {
		return donors(func(d *Donor) { d.Authorities = host.Part[[]*x509.Certificate]{Value: certtest.Chain(all...)} })
	}
	dynamic := donors(func(d *Donor) { d.Sample.Slow.Variables.Values["wsrep_provider_options"] = "socket.dynamic = true" })
	checkNeedCases(t, []needCase{
		{"all is well", []change{own(good, ca), theirs(good, good)}, JoinIST, "forecast"},
		{"its own has expired", []change{own(old, ca), theirs(good, good)}, Fails, "certificate-expired"},
		{"theirs have", []change{own(good, ca), theirs(old, old)}, Fails, "member-certificate-expired"},
		{"one of theirs has", []change{own(good, ca), theirs(good, old)}, Unknown, "member-certificate-expired"},
		{"only it has TLS", []change{own(good, ca)}, Fails, "tls-one-side"},
		{"and accepts both", []change{own(good, ca), providing("socket.ssl_cert=/c.pem;socket.dynamic=true")}, JoinIST, "forecast"},
		{"only they have", []change{theirs(good, good)}, Fails, "tls-one-side"},
		{"and accept both", []change{theirs(good, good), dynamic}, JoinIST, "forecast"},
		{"it trusts another", []change{own(strange, other), theirs(good, good)}, Fails, "certificate-untrusted"},
		{"they trust another", []change{own(strange, ca, other), theirs(good, good), trusting(ca)}, Fails, "certificate-untrusted"},
		{"all trust both", []change{own(strange, ca, other), theirs(good, good), trusting(ca, other)}, JoinIST, "forecast"},
	})
}

func TestWhatAJoinNeedsAndWasNotCheckedIsListed(t *testing.T) {
	v := Decide(surrounded(noGrastate, func(f *Facts) { f.Around.Network.Unknown = "unread-network" }, donors(func(d *Donor) {
		d.Transfer.Unknown, d.Disk.Unknown = "unread-transfer", "unread-disk"
	})))
	for _, why := range []string{"unread-network", "unread-transfer", "unread-disk"} {
		if v.Kind != JoinSST || !strings.Contains(strings.Join(v.Unchecked, "\n"), why) {
			t.Errorf("%s without %s: %q", v.Kind, why, v.Unchecked)
		}
	}
}

func TestAJoinNeedsAnIdentityAndALibraryOfItsOwn(t *testing.T) {
	db1Is := func(id string) change { return func(f *Facts) { f.Snapshot.Nodes[0].Sample.Status.GcommUUID = id } }
	library := func(minor int) change {
		return func(f *Facts) {
			f.Around.Build.Library = galera.Library{Major: 4, Minor: minor}
			donors(func(d *Donor) { d.Sample.Status.ProviderVersion = "26.4.23" })(f)
		}
	}
	speaks11 := donors(func(d *Donor) { d.Sample.Status.ProtocolVersion = model.N(11) })
	checkNeedCases(t, []needCase{
		{"a protocol held back", []change{speaks11, providing("repl.proto_max=9")}, Fails, "library-too-old"},
		{"the group's protocol", []change{speaks11, providing("repl.proto_max=11")}, JoinIST, "forecast"},
		{"its own view", []change{view("a", "b", "c"), db1Is("b")}, JoinIST, "forecast"},
		{"a member's view", []change{view("a", "b"), db1Is("a")}, Fails, "view-cloned"},
		{"which it does not read", []change{view("a", "b"), db1Is("a"), providing("pc.recovery=false")}, JoinIST, "forecast"},
		{"the same library", []change{library(23)}, JoinIST, "forecast"},
		{"an old library", []change{library(20)}, Fails, "library-too-old"},
	})
}

func TestALackNeverHidesASecondCluster(t *testing.T) {
	if v := Decide(surrounded(option("wsrep_cluster_address", "gcomm://"), noGrastate, listeningAt("0.0.0.0:4567"))); v.Code != CodeHarm {
		t.Errorf("%s: %s", v.Kind, v.Text)
	}
}
