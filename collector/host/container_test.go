package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/model"
)

func TestTheLogOfAStoppedContainerIsReadFromItsRuntime(t *testing.T) {
	dir := t.TempDir()
	const runtime = "#!/bin/sh\ncase \"$*\" in *logs*) echo \"WSREP: $*\" >&2;; *) echo 'container is not running' >&2; exit 1;; esac\n"
	for _, name := range []string{"docker", "kubectl"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(runtime), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir)
	const kubectl = "-n shop logs --tail=6000 db1 -c mariadb"
	for prefix, want := range map[string]string{
		"docker exec {host} timeout -k 5 {limit}":      "logs --tail=6000 db1",
		"docker exec -i -u mysql shop-{host}":          "logs --tail=6000 shop-db1",
		"docker compose exec -T {host}":                "compose logs --tail=6000 --no-log-prefix db1",
		"docker -H ssh://{host} exec mariadb":          "-H ssh://db1 logs --tail=6000 mariadb",
		"kubectl -n shop exec -i {host} -c mariadb --": kubectl + " --previous\nWSREP: " + kubectl,
	} {
		way, facts := transport.Transport{Prefix: strings.Fields(prefix)}, Facts{Flavour: model.FlavourMariaDB}
		if h, err := ReadHistory(t.Context(), way, "db1", facts); err != nil || h.Text != "WSREP: "+want+"\n" {
			t.Errorf("%s: %+v, %v", prefix, h, err)
		}
		if _, err := ReadHistory(t.Context(), way, "--follow", facts); err == nil {
			t.Errorf("%s: an option was taken for a container", prefix)
		}
	}
}

func TestALogFileThatLeadsToTheOutputIsNotRead(t *testing.T) {
	way := transport.Transport{Prefix: hosttest.DockerPrefix(t,
		`case "$*" in *readlink*/link.log) echo /dev/stdout;; *) exit 1;; esac`)}
	r := &Reader{ctx: t.Context(), transport: way, host: "db1"}
	for file, want := range map[string]bool{"/link.log": true, "/dev/stderr": true, "/plain.log": false} {
		if r.isOutput(file) != want {
			t.Error(file)
		}
	}
}

func TestAContainerThatStartsAgainWhileItIsReadIsNotAnotherServer(t *testing.T) {
	hosttest.Shorten(t, &retryPause, 0)
	way := transport.Transport{Prefix: hosttest.DockerPrefix(t,
		`case $1 in container) `+hosttest.Looping("exited")+`;; ps) echo db1;; top) echo mariadbd;; *) exit 1;; esac`)}
	r := &Reader{ctx: t.Context(), transport: way, host: "db1"}
	server, _ := r.Processes(known(DataDir{Path: "/var/lib/mysql"}))
	if !server.Known() || !server.Value.Running || !server.Value.Loops {
		t.Errorf("%+v", server)
	}
}
