package commands

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

func TestGettingIntoARealCluster(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 3, cluster.WithTLS())
	t.Run("an account for the socket", func(t *testing.T) { localAccount(t, c) })
	hosts := listByName(t, c)
	t.Run("our name server is silent", func(t *testing.T) { silentNameServer(t, c) })
	t.Run("certificates name hosts", func(t *testing.T) { certifiedNames(t, c, hosts) })
	t.Run("TLS is required", func(t *testing.T) {
		labtest.Exec(t, c.Node(1), "SET GLOBAL require_secure_transport = ON")
		got := labtest.CommandWithDialer(t, nil, "check", "--no-defaults", "--skip-ssl", "-umon", "--password=mon",
			c.Node(1).Address)
		if got.Code != program.ExitUnknown || !strings.Contains(got.Err, "require_secure_transport") {
			t.Errorf("%+v", got)
		}
	})
}

// hostTable is a name server of the test's own.
type hostTable map[string]netip.Addr

func (h hostTable) resolve(_ context.Context, _, host string) ([]netip.Addr, error) {
	if ip, ok := h[host]; ok {
		return []netip.Addr{ip}, nil
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{ip}, nil
	}
	return nil, &net.DNSError{Err: "i/o timeout", Name: host, IsTimeout: true}
}

func (h hostTable) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if host, port, err := net.SplitHostPort(address); err == nil {
		ips, err := h.resolve(ctx, "ip", host)
		if err != nil {
			return nil, err
		}
		address = net.JoinHostPort(ips[0].String(), port)
	}
	return new(net.Dialer).DialContext(ctx, network, address)
}

// watch starts a collector that knows only these names, and returns it with its settled snapshot.
func (h hostTable) watch(t *testing.T, f config.Flags) (*collector.Collector, *model.Snapshot) {
	t.Helper()
	f.NoDefaults, f.Password, f.PasswordSet = true, f.User, true
	target, err := config.Resolve(t.Context(), f, config.Env{Home: t.TempDir()})
	must(t, err)
	target.Dial = h.dial
	col := collector.New(collector.Options{Seeds: target.Seeds, Driver: target.Driver, Resolve: h.resolve})
	s, stop, err := cli.Start(t.Context(), col, target, true)
	must(t, err)
	t.Cleanup(stop)
	return col, col.Settle(t.Context(), s)
}

func readsAllThree(s *model.Snapshot) bool {
	return len(s.Nodes) == 3 && !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return !n.Synced() })
}

func localAccount(t *testing.T, c *cluster.Cluster) {
	one := c.Node(1)
	labtest.Exec(t, one, "CREATE USER here@localhost IDENTIFIED BY 'here'", "GRANT PROCESS ON *.* TO here@localhost")
	col, s := hostTable{}.watch(t, config.Flags{Args: []string{one.Socket}, User: "here"})
	if s.Findings[0].Rule != "local-account" || s.Headline.Level != model.LevelWarning {
		t.Fatalf("%+v", s.Headline)
	}
	time.Sleep(25 * time.Second)
	var name string
	var refused int
	must(t, c.Node(2).DB().QueryRowContext(t.Context(), "SHOW GLOBAL STATUS LIKE 'Access_denied_errors'").Scan(&name, &refused))
	if refused != 1 {
		t.Errorf("%d refused logins", refused)
	}
	labtest.Exec(t, c.Node(3), "CREATE USER here@'%' IDENTIFIED BY 'here'")
	for deadline := time.Now().Add(20 * time.Second); !readsAllThree(s); s = <-col.Snapshots() {
		if time.Now().After(deadline) {
			t.Fatalf("the new account is not tried: %s", s.Headline.Text)
		}
	}
}

// nameOf returns a node's IP address as one hexadecimal number. The servers need no name server for it, and to Go it is a name.
func nameOf(n *cluster.Node) string {
	return fmt.Sprintf("0x%x", netip.MustParseAddrPort(n.Address).Addr().AsSlice())
}

// listByName puts names into the cluster address of the first node.
func listByName(t *testing.T, c *cluster.Cluster) hostTable {
	hosts, names := hostTable{}, make([]string, 0, 3)
	for _, n := range c.Nodes() {
		hosts[nameOf(n)] = netip.MustParseAddrPort(n.Address).Addr()
		names = append(names, nameOf(n))
	}
	must(t, c.Node(1).Stop(t.Context()))
	c.Node(1).SetOption("wsrep_cluster_address", "gcomm://"+strings.Join(names, ","))
	must(t, c.Node(1).Start(t.Context()))
	labtest.AllSynced(t, c)
	return hosts
}

func silentNameServer(t *testing.T, c *cluster.Cluster) {
	_, s := hostTable{}.watch(t, config.Flags{Args: c.Addresses(), User: "mon"})
	told := slices.ContainsFunc(s.NotSeen, func(u model.Unseen) bool { return u.ID == "peer-names" })
	if !readsAllThree(s) || !told {
		t.Errorf("%s; not seen: %v", s.Headline.Text, s.NotSeen)
	}
}

// certify gives a node a certificate that is its own authority, and returns it. Without names it has only a CN.
func certify(t *testing.T, n *cluster.Node, names ...string) string {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	about := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: nameOf(n)}, DNSNames: names, NotAfter: time.Now().Add(time.Hour),
	}
	der, err := x509.CreateCertificate(rand.Reader, about, about, key.Public(), key)
	must(t, err)
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	public, dir := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), filepath.Dir(n.DefaultsFile)
	must(t, os.WriteFile(filepath.Join(dir, "cert.pem"), public, 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "key.pem"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), 0o600))
	labtest.Exec(t, n, "FLUSH LOCAL SSL")
	return string(public)
}

func certifiedNames(t *testing.T, c *cluster.Cluster, hosts hostTable) {
	one, two, three := c.Node(1), c.Node(2), c.Node(3)
	others := certify(t, one, nameOf(one)) + certify(t, two, nameOf(two))
	_, port, _ := net.SplitHostPort(one.Address)
	for refusal, names := range map[string][]string{"": {nameOf(three)}, "not for": {nameOf(two)}, "subjectAltName": nil} {
		authorities := program.File(t, "ca.pem", others+certify(t, three, names...))
		_, s := hosts.watch(t, config.Flags{
			Args: []string{nameOf(one) + ":" + port}, User: "mon", SSLMode: config.SSLVerifyIdentity, SSLCA: authorities,
		})
		unread := slices.DeleteFunc(slices.Clone(s.Nodes), (*model.Node).Up)
		refused := len(unread) == 1 && unread[0].HasAddress(three.Address) && strings.Contains(unread[0].Failure.Text, refusal)
		if (refusal == "" && !readsAllThree(s)) || (refusal != "" && !refused) {
			t.Errorf("a certificate for %v: %s", names, s.Headline.Text)
		}
	}
}
