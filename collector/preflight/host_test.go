package preflight

import (
	"context"
	"io"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

func TestTheOptionFilesAreJudgedWhereTheServerMayNotBeAsked(t *testing.T) {
	const provider, address = "--wsrep_provider=/lib/galera.so\n", "--wsrep_cluster_address=gcomm://db1,db2\n"
	for files, standalone := range map[string]bool{
		"--wsrep_on=ON\n" + provider + address: false,
		"--wsrep_on=ON\n" + address:            true,
		provider + address:                     true,
	} {
		through := func(_ context.Context, _ string, argv []string, stdout, stderr io.Writer) (int, error) {
			if argv[0] != "my_print_defaults" {
				_, err := io.WriteString(stderr, "sudo: a password is required\n")
				return 1, err
			}
			_, err := io.WriteString(stdout, files)
			return 0, err
		}
		h := Host{
			Transport: transport.Transport{Prefix: []string{"ssh", "{host}", "sudo", "-n"}, Through: through},
			Name:      "db1", Facts: host.Facts{Flavour: model.FlavourMariaDB},
		}
		f := h.Read(t.Context(), &host.State{})
		if v := Decide(f); f.NotResolved == "" || (v.Kind == WithoutGalera) != standalone {
			t.Errorf("%q: %s: %s", files, v.Kind, v.Text)
		}
	}
}
