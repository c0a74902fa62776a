package host

import (
	"context"
	"io"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
)

func TestOnlyLinesThatBootstrapAreLocated(t *testing.T) {
	const found = `/etc/mysql/a.cnf:3:#wsrep_cluster_address = gcomm://
/etc/mysql/a.cnf:4:wsrep_cluster_address = gcomm://db1:4567,db2
/etc/mysql/b.cnf:12:  loose-wsrep-cluster-address = "gcomm://" # first start
/etc/mysql/b.cnf.bak:12:wsrep_cluster_address=gcomm://
`
	grep := func(_ context.Context, _ string, _ []string, stdout, _ io.Writer) (int, error) {
		_, err := io.WriteString(stdout, found)
		return 2, err // some of the paths are always missing
	}
	r := Reader{
		ctx: t.Context(), transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: grep}, host: "db1",
	}
	for address, want := range map[string][]string{"gcomm://": {"/etc/mysql/b.cnf:12"}, "gcomm://db1": nil, "": nil} {
		options := known(Options{Values: map[string]string{"wsrep_cluster_address": address}})
		if got := r.emptyAddresses(options); !slices.Equal(got, want) {
			t.Errorf("with %q in effect: got %q, want %q", address, got, want)
		}
	}
}

func TestAllOptionsOfTheFilesAreReadButNoSecret(t *testing.T) {
	got := ParseFileOptions("--max-connections=100\n--max-connections=200\n--skip-name-resolve\n--loose-innodb_io_capacity=1\n--wsrep_sst_auth=sst:hunter2\n" +
		"--report-password=hunter2\n--wsrep_provider_options=gcs.fc_limit=16;pc.weight=2\nnoise\n--sql_mode=\n")
	want := map[string]string{
		"max_connections": "200", "name_resolve": "0", "innodb_io_capacity": "1",
		"wsrep_provider_options": "gcs.fc_limit=16;pc.weight=2", "sql_mode": "",
	}
	for name, value := range want {
		if now, ok := got[name]; !ok || now != value {
			t.Errorf("%s is %q (%t), want %q", name, now, ok, value)
		}
	}
	if len(got) != len(want) {
		t.Errorf("read %v", got)
	}
}

func TestTheSegmentIsReadFromTheOptionFiles(t *testing.T) {
	values := ParseOptions("--wsrep_provider_options=socket.ssl_key=secret;gmcast.segment=2\n")
	if got := values["wsrep_provider_options"]; got != "gmcast.segment=2" {
		t.Errorf("got %q, want only the segment", got)
	}
}

func TestOnlyPathsAreKeptOfTheProviderOptions(t *testing.T) {
	values := ParseOptions("--wsrep_provider_options=some.key=hunter2; gcache.name = x")
	if got := values["wsrep_provider_options"]; got != "gcache.name=x" {
		t.Error(got)
	}
}
