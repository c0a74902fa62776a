package starts

import (
	"bytes"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/testkit/certtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
)

// needsTest is a cluster of two with TLS in the group. The vote of db1 outweighs that of a db2 that aborts.
type needsTest struct {
	*preflightTest
	dir       string
	authority *certtest.Pair
}

func TestPreflightKnowsWhatAJoinNeeds(t *testing.T) {
	tier.Gate(t, tier.On118)
	dir, err := os.MkdirTemp("", "galeratop-tls") //nolint:usetesting // the servers' user must be able to enter it
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	must(t, os.Chmod(dir, 0o755))
	n := &needsTest{dir: dir, authority: certtest.Issue(t, "authority", time.Now().AddDate(0, 6, 0), nil)}
	must(t, os.WriteFile(dir+"/ca.pem", n.authority.PEM(), 0o644))
	n.issue(t, "db1", time.Now().AddDate(0, 3, 0), n.authority)
	c := cluster.Start(t, 1, cluster.WithProvider(n.files("db1")+";pc.weight=3"))
	joiner, err := c.Add(t.Context())
	must(t, err)
	must(t, joiner.Stop(t.Context()))
	for _, part := range []struct {
		name string
		run  func(*needsTest)
	}{
		{"certificates that do not fit", needsTrust},
		{"the member's certificate expires", needsRenewal},
		{"addresses and ports", needsPorts},
	} {
		t.Run(part.name, func(t *testing.T) {
			n.preflightTest = &preflightTest{t, c, joiner}
			part.run(n)
		})
	}
}

// issue writes a certificate and its key into one file.
func (n *needsTest) issue(t *testing.T, name string, end time.Time, by *certtest.Pair) {
	t.Helper()
	p := certtest.Issue(t, name, end, by)
	must(t, os.WriteFile(n.dir+"/"+name+".pem", slices.Concat(p.PEM(), p.KeyPEM(t)), 0o644))
}

func (n *needsTest) files(name string) string {
	file := n.dir + "/" + name + ".pem"
	return "socket.ssl_ca=" + n.dir + "/ca.pem;socket.ssl_cert=" + file + ";socket.ssl_key=" + file
}

func (n *needsTest) provide(options string) {
	n.n.Unset("wsrep_provider_options")
	n.n.SetOption("wsrep_provider_options", "pc.weight=1;pc.wait_prim_timeout=PT2S;"+options)
}

func (n *needsTest) expectIST() {
	n.Helper()
	n.n.Unset("wsrep_provider_options")
	n.n.SetOption("wsrep_provider_options", "pc.weight=1;"+n.files("db2"))
	if v := n.verdict("--accept-sst"); v.Code != preflight.CodeSafe {
		n.Fatalf("%s: %s", v.Kind, v.Text)
	}
	must(n.T, n.n.Start(n.Context()))
	must(n.T, n.n.Stop(n.Context()))
}

func (n *needsTest) expectNoGroup(kind preflight.Kind, code preflight.Code, fact string) {
	n.Helper()
	n.expectVerdict(kind, code, fact, "--accept-sst")
	n.expectExit("failed to reach primary view")
}

func needsTrust(n *needsTest) {
	n.provide("socket.ssl=no")
	n.expectNoGroup(preflight.Fails, preflight.CodeDown, "TLS")
	n.provide(n.files("db2"))
	n.issue(n.T, "db2", time.Now().Add(-time.Hour), n.authority)
	n.expectNoGroup(preflight.Fails, preflight.CodeDown, "db2.pem")
	n.issue(n.T, "db2", time.Now().AddDate(0, 3, 0), nil)
	n.expectNoGroup(preflight.Unknown, preflight.CodeUnknown, "ca.pem")
}

// found reports whether a check that starts now has a finding.
func (n *needsTest) found(rule string) bool {
	var out, errs bytes.Buffer
	args := []string{"check", "--format", "json", "-u", "mon", "--password=mon", n.c.Node(1).Address}
	cli.New(cli.Setup{In: strings.NewReader(""), Out: &out, Err: &errs}).Run(n.Context(), args)
	return strings.Contains(out.String(), `"`+rule+`"`)
}

func needsRenewal(n *needsTest) {
	reload := "SET GLOBAL wsrep_provider_options='socket.ssl_reload=1'"
	if n.c.Node(1).Exec(n.Context(), "SELECT @@wsrep_provider_socket_ssl_reload") == nil {
		reload = "SET GLOBAL wsrep_provider_socket_ssl_reload=ON"
	}
	n.issue(n.T, "db2", time.Now().AddDate(0, 3, 0), n.authority)
	n.provide(n.files("db2"))
	n.issue(n.T, "db1", time.Now().Add(-time.Hour), n.authority)
	n.writes(reload)
	n.issue(n.T, "db1", time.Now().AddDate(0, 3, 0), n.authority)
	if !n.found("certificate-expired") {
		n.Error("the renewed file hides the certificate that the server presents")
	}
	n.expectNoGroup(preflight.Fails, preflight.CodeDown, "expired")
	n.writes(reload)
	n.expectIST()
}

func needsPorts(n *needsTest) {
	ip, _, _ := net.SplitHostPort(n.n.Address)
	n.provide(n.files("db2") + ";gmcast.listen_addr=tcp://192.0.2.1:4567")
	n.expectVerdict(preflight.Fails, preflight.CodeDown, "192.0.2.1")
	n.expectExit("failed to open gcomm backend connection") // the errno depends on a race within Galera

	left, err := new(net.ListenConfig).Listen(n.Context(), "tcp", net.JoinHostPort(ip, "14444"))
	must(n.T, err)
	defer func() { _ = left.Close() }()
	n.n.Unset("wsrep_provider_options")
	n.n.SetOption("wsrep_provider_options", "pc.weight=1;"+n.files("db2"))
	n.n.SetOption("wsrep_sst_receive_address", left.Addr().String())
	n.expectVerdict(preflight.Fails, preflight.CodeDown, "14444", "--accept-sst")
	n.expectExit("WSREP_SST: [ERROR]")
}
