package preflight

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/testkit/certtest"
	"github.com/galeratop/galeratop/model"
)

func onPXC(f *Facts) {
	f.Around.Build.Flavour, f.Around.Build.Release = model.FlavourPXC, 80042
	donors(func(d *Donor) { d.Sample.Server.Flavour, d.Sample.Server.Release = model.FlavourPXC, 80042 })(f)
	f.State.DataDir = host.Part[host.DataDir]{Value: host.DataDir{Path: "/var/lib/mysql"}}
}

func TestTheUnitOfPXCRefusesAServerWithoutASeqnoAfterABoot(t *testing.T) {
	booted := func(f *Facts) { f.State.StartDelay.Value = time.Minute }
	crashed := func(f *Facts) { f.State.Grastate.Value.Seqno = -1 }
	checkNeedCases(t, []needCase{
		{"it was shut down", []change{onPXC, booted}, JoinIST, "forecast"},
		{"it has crashed", []change{onPXC, booted, crashed}, Fails, "after-boot"},
		{"it has no grastate.dat", []change{onPXC, booted, noGrastate}, Fails, "after-boot"},
	})
}

func TestTheCertificatesThatPXCMakesOnEachNodeAreCompared(t *testing.T) {
	late := needsNoon.AddDate(0, 1, 0)
	ca, namesake := certtest.Issue(t, "ca", late, nil), certtest.Issue(t, "ca", late, nil)
	encrypts := func(value string) change { return option("pxc_encrypt_cluster_traffic", value) }
	own := func(authority *certtest.Pair) change {
		return func(f *Facts) {
			f.Around.Certificates.Value = certtest.Chain(certtest.Issue(t, "db", late, authority))
			f.Around.Authorities.Value = certtest.Chain(authority)
		}
	}
	theirs := func(f *Facts) {
		f.Around.Greetings = []Greeting{{Address: "db1", Chain: certtest.Chain(certtest.Issue(t, "db", late, ca), ca)}}
	}
	checkNeedCases(t, []needCase{
		{"they were copied", []change{onPXC, encrypts("TRUE"), own(ca), theirs}, JoinIST, "forecast"},
		{"it has made its own", []change{onPXC, encrypts("TRUE"), own(namesake), theirs}, Fails, "certificate-untrusted"},
		{"only it encrypts", []change{onPXC, encrypts("TRUE"), own(ca)}, Fails, "tls-one-side"},
		{"only they do", []change{onPXC, encrypts("FALSE"), theirs}, Fails, "tls-one-side"},
	})
	certificate, authority := surrounded(onPXC, encrypts("TRUE"), option("ssl_ca", "/etc/mysql/ca.pem")).CertificateFiles()
	if certificate != "/var/lib/mysql/server-cert.pem" || authority != "/etc/mysql/ca.pem" {
		t.Errorf("it reads %s and %s", certificate, authority)
	}
}
