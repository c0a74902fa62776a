package trial

import (
	"bufio"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
)

func TestProviderOptionsAreSplitAsGaleraDoes(t *testing.T) {
	options, fault := Parse(` a.b = 1 ;; c=x\;y\=z ; a.b=; `)
	if want := []Option{{"c", `x\;y\=z`}, {"a.b", ""}}; fault != nil || !slices.Equal(Final(options), want) {
		t.Errorf("%q %v", options, fault)
	}
	for _, text := range []string{"a=1,b=2", "a=1 b=2", "a", "=1", "a=1;\""} {
		if _, fault := Parse(text); fault == nil {
			t.Errorf("%q is taken", text)
		}
	}
}

func TestARehearsalReachesNeitherTheNodesFilesNorOtherHosts(t *testing.T) {
	options, _ := Parse("base_dir=/real;gcache.dir=/real;gcache.name=/real/c;gcache.size=90G;gmcast.group=real;gmcast.mcast_addr=real;" +
		"gmcast.peer_addr=tcp://real;gmcast.listen_addr=ssl://real:4567;socket.ssl_key=k.pem;gcs.fc_limit=9")
	got := Final((&trial{dataDir: "/data"}).confine(options))
	want := []Option{
		{"gcache.size", "1M"}, {"gmcast.listen_addr", "ssl://127.0.0.1:0"}, {"socket.ssl_key", "/data/k.pem"}, {"gcs.fc_limit", "9"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestOnlyAnErrorBeforeTheGroupOpensIsAComplaint(t *testing.T) {
	for log, want := range map[string]string{
		"0 [Note] WSREP: Opened channel 'x'\n0 [ERROR] Aborting\n":                 "",
		"0 [ERROR] harmless\n0 [Note] WSREP: Opened channel 'x'\n":                 "",
		"0 [ERROR] WSREP: ./gcs/src/a.cpp:init():196: first\n0 [ERROR] Aborting\n": "first",
	} {
		if got, err := readOutcome(bufio.NewScanner(strings.NewReader(log))); err != nil || got != want {
			t.Errorf("%q: %q %v", log, got, err)
		}
	}
	if _, err := readOutcome(bufio.NewScanner(strings.NewReader("0 [Note] Starting\n"))); err == nil {
		t.Error("silence counts as an answer")
	}
}

func TestMissingPathsAndScriptsAreFoundWithoutAServer(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "wsrep_sst_own"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	state := &host.State{DataDir: host.Part[host.DataDir]{Value: host.DataDir{Path: dir}}}
	for _, c := range []struct{ name, value, blamed string }{
		{"wsrep_sst_method", "own", ""},
		{"wsrep_sst_method", "onw", "wsrep_sst_method"},
		{"log_bin", "bin", ""},
		{"log_bin", "logs/bin", "log_bin"},
		{"socket", "/run/made-by-the-unit/socket", ""},
		{"pid_file", "/dev/null/none/db.pid", ""},
		{"ssl_cert", dir + "/no.pem", "ssl_cert"},
		{providerOptions, "gcache.size=1G", "gcache.size"},
		{providerOptions, "socket.ssl_key=no.pem", "socket.ssl_key"},
		{providerOptions, "socket.ssl=no;socket.ssl_key=no.pem", "socket.ssl_key"},
		{providerOptions, "socket.ssl=no;socket.ssl_ca=no.pem", ""},
	} {
		r := Run(t.Context(), map[string]string{"ssl": "TRUE", "wsrep_on": "TRUE", c.name: c.value}, state)
		var blamed strings.Builder
		for _, f := range r.Faults {
			blamed.WriteString(f.Option)
		}
		if blamed.String() != c.blamed || r.ProviderTried || r.NotTried == "" {
			t.Errorf("%s=%s: %+v", c.name, c.value, r)
		}
	}
}
