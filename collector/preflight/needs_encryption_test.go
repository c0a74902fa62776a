package preflight

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/certtest"
	"github.com/galeratop/galeratop/model"
)

func allSST(pairs ...string) change {
	return func(f *Facts) {
		for i := 0; i < len(pairs); i += 2 {
			ownSST(pairs[i], pairs[i+1])(f)
			donorsSST(pairs[i], pairs[i+1])(f)
		}
	}
}

func installed(r model.Release) change { return func(f *Facts) { f.Around.Build.Release = r } }

func donorsRun(r model.Release) change {
	return donors(func(d *Donor) { d.Sample.Server.Release = r })
}

func TestAJoinNeedsWhatTheScriptsEncryptWith(t *testing.T) {
	rsync, forClients := option("wsrep_sst_method", "rsync"), allSST("ssl_cert", "/c.pem", "ssl_key", "/k.pem")
	stunnel := func(f *Facts) {
		f.Around.Transfer.Value.Programs.Value = append(f.Around.Transfer.Value.Programs.Value, "stunnel")
	}
	theirs := donors(func(d *Donor) {
		d.Transfer.Value.Programs.Value = append(d.Transfer.Value.Programs.Value, "stunnel")
	})
	noKey := func(f *Facts) { f.Around.Transfer.Value.Files = map[string]host.TLSFile{"/k.pem": {Missing: true}} }
	old, oldDonors := installed(101118), donorsRun(101118)
	checkNeedCases(t, []needCase{
		{"the clients' certificate", []change{rsync, forClients}, Fails, "program-missing"},
		{"an authority alone", []change{rsync, allSST("ssl_ca", "/a.pem")}, Fails, "program-missing"},
		{"a certificate without a key", []change{rsync, allSST("ssl_cert", "/c.pem")}, JoinIST, "forecast"},
		{"old names hide it", []change{rsync, forClients, allSST("tkey", "/k.pem")}, JoinIST, "forecast"},
		{"switched off", []change{rsync, forClients, allSST("ssl_mode", "disabled")}, JoinIST, "forecast"},
		{"stunnel everywhere", []change{rsync, forClients, stunnel, theirs}, JoinIST, "forecast"},
		{"stunnel only here", []change{rsync, forClients, stunnel}, Fails, "program-missing"},
		{"older scripts go on", []change{rsync, forClients, old, oldDonors}, JoinIST, "forecast"},
		{"in clear text", []change{rsync, forClients, stunnel, oldDonors}, Fails, "sst-options-differ"},
		{"after an upgrade", []change{rsync, forClients, installed(0), oldDonors}, Fails, "program-missing"},
		{"off on one side", []change{rsync, forClients, theirs, ownSST("ssl_mode", "DISABLED")}, Fails, "sst-options-differ"},
		{"nothing to verify with", []change{rsync, forClients, allSST("ssl_mode", "VERIFY_CA")}, Fails, "sst-encryption"},
		{"a client's mode", []change{allSST("ssl_mode", "PREFERRED")}, Fails, "sst-encryption"},
		{"mariabackup ignores it", []change{forClients}, JoinIST, "forecast"},
		{"or by encrypt", []change{allSST("encrypt", "3")}, Fails, "sst-encryption"},
		{"which 3 has enough of", []change{forClients, allSST("encrypt", "3")}, JoinIST, "forecast"},
		{"and 4 not", []change{forClients, allSST("encrypt", "4")}, Fails, "sst-encryption"},
		{"a missing key", []change{rsync, forClients, allSST("ssl_mode", "DISABLED"), noKey}, Fails, "sst-encryption"},
		{"but needs it if told", []change{allSST("ssl_mode", "REQUIRED")}, Fails, "sst-encryption"},
	})
}

func TestRsyncVerifiesTheCertificateEvenIfItEncryptsNothing(t *testing.T) {
	late, past := needsNoon.AddDate(0, 1, 0), needsNoon.Add(-time.Hour)
	ca, other := certtest.Issue(t, "ca", late, nil), certtest.Issue(t, "other", late, nil)
	with := func(own *certtest.Pair) []change {
		files := map[string]host.TLSFile{"/c": {Certificates: certtest.Chain(own)}, "/a": {Certificates: certtest.Chain(ca)}}
		return []change{
			option("wsrep_sst_method", "rsync"),
			allSST("ssl_cert", "/c", "ssl_key", "/k", "ssl_ca", "/a", "ssl_mode", "DISABLED"),
			func(f *Facts) { f.Around.Transfer.Value.Files = files },
		}
	}
	checkNeedCases(t, []needCase{
		{"its own authority", with(certtest.Issue(t, "db", late, ca)), JoinIST, "forecast"},
		{"that of the clients", with(certtest.Issue(t, "db", late, other)), Fails, "sst-encryption"},
		{"expired", with(certtest.Issue(t, "db", past, ca)), Fails, "sst-encryption"},
	})
}

func TestTheScriptsReadTheGroupsOfTheServerFirstAndThenSST(t *testing.T) {
	groups := map[string]string{
		"--mysqld": "--ssl-cert=c.pem\n", "sst": "--ssl-cert=\n--ssl-key=k.pem\n", "mariabackup": "--ssl-mode=DISABLED\n",
	}
	through := func(_ context.Context, _ string, argv []string, stdout, _ io.Writer) (int, error) {
		var text strings.Builder
		for _, word := range argv {
			text.WriteString(groups[word])
		}
		_, err := io.WriteString(stdout, text.String())
		return 0, err
	}
	way := transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: through}
	got := host.ReadTransfer(t.Context(), way, "db1", host.Facts{Flavour: model.FlavourMariaDB}).Value.TLS
	if got["ssl_cert"] != "c.pem" || got["ssl_key"] != "k.pem" || got["ssl_mode"] != "" {
		t.Errorf("got %q", got)
	}
}

func TestAJoinNeedsTheServerProtocolOfTheGroup(t *testing.T) {
	speaks5 := donors(func(d *Donor) { d.Sample.Status.ServerProtocol = model.N(5) })
	oneOld := func(f *Facts) { f.Snapshot.Nodes[0].Sample.Server.Release = 101119 }
	checkNeedCases(t, []needCase{
		{"the last old one", []change{donorsRun(101120)}, Fails, "server-too-old"},
		{"a later series without it", []change{donorsRun(101120), installed(110413)}, Fails, "server-too-old"},
		{"a later series with it", []change{donorsRun(101120), installed(110414)}, JoinIST, "forecast"},
		{"another holds the group back", []change{donorsRun(101120), oneOld}, JoinIST, "forecast"},
		{"a vendor's build with it", []change{speaks5}, Fails, "server-too-old"},
	})
}
