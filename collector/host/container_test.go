package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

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
		way, facts := Transport{Prefix: strings.Fields(prefix)}, Facts{Flavour: model.FlavourMariaDB}
		if h, err := ReadHistory(t.Context(), way, "db1", facts); err != nil || h.Text != "WSREP: "+want+"\n" {
			t.Errorf("%s: %+v, %v", prefix, h, err)
		}
		if _, err := ReadHistory(t.Context(), way, "--follow", facts); err == nil {
			t.Errorf("%s: an option was taken for a container", prefix)
		}
	}
}

// runtimeThat returns the way to containers through a docker that runs a script.
func runtimeThat(t *testing.T, script string) Transport {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "docker"), []byte("#!/bin/sh\n"+script), 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	return Transport{Prefix: []string{"docker", "exec", "{host}"}}
}

func TestTheTwoStreamsOfAContainerAreReadInTheirOrder(t *testing.T) {
	way := runtimeThat(t, `case "$*" in *--timestamps*) at() { echo "2026-05-02T10:00:0$1Z $2"; };; *) at() { echo "$2"; };; esac
at 1 first; at 3 third; at 2 second >&2`)
	out, err := way.containerEnd(t.Context(), "db1", 100)
	if err != nil || string(out.Stdout)+string(out.Stderr) != "first\nsecond\nthird\n" {
		t.Errorf("%+v, %v", out, err)
	}
}

func TestALogFileThatLeadsToTheOutputIsNotRead(t *testing.T) {
	way := runtimeThat(t, `case "$*" in *readlink*/link.log) echo /dev/stdout;; *) exit 1;; esac`)
	r := &reader{ctx: t.Context(), transport: way, host: "db1"}
	for file, want := range map[string]bool{"/link.log": true, "/dev/stderr": true, "/plain.log": false} {
		if r.isOutput(file) != want {
			t.Error(file)
		}
	}
}

func TestTheErrorsOfRuntimesAreKnown(t *testing.T) {
	const daemon = "Error response from daemon: "
	for _, c := range []struct {
		program, stdout, stderr string
		code                    int
		want                    Kind
	}{
		{"podman", "", "Error: can only create exec sessions on running containers: container state improper", 255, ContainerStopped},
		{"ssh db podman", "", "Error: can only create exec sessions on running containers: container state improper", 255, ContainerStopped},
		{"podman", "", `Error: no container with name or ID "db1" found: no such container`, 125, Unreachable},
		{"docker", "", daemon + "container 0123 is not running", 1, ContainerStopped},
		{"docker", "", daemon + "Container db1 is paused, unpause the container before exec", 1, ContainerStopped},
		{"docker", "", "permission denied while trying to connect to the Docker daemon socket", 1, Unreachable},
		{"docker", `OCI runtime exec failed: exec failed: exec: "ps": executable file not found in $PATH: unknown`, "", 126, Missing},
		{"kubectl", "", `error: Internal error occurred: exec: "ps": executable file not found in $PATH`, 1, Missing},
		{"docker", "", "ps: unknown option", 1, Failed},
	} {
		f := failure{
			transport: Transport{Prefix: strings.Fields(c.program + " exec {host} --")}, err: exited(c.code),
			out: &Output{Stdout: []byte(c.stdout), Stderr: []byte(c.stderr)},
		}
		if err := f.explain(); kindOf(err) != c.want || isSuspended(err) != strings.Contains(c.stderr, "paused") {
			t.Errorf("%+v: %s, suspended %t", c, kindOf(err), isSuspended(err))
		}
	}
}

func TestTheRuntimeIsAskedOnTheHostOfTheContainer(t *testing.T) {
	way := Transport{Prefix: strings.Fields("ssh {host} sudo -n docker exec " + ContainerMark), Containers: map[string]string{"a": "one"}}
	steps, err := ContainerService(way, "a", nil).Steps(Start)
	if err != nil {
		t.Fatal(err)
	}
	through, c, _ := steps[0].Route(way, "a")
	if argv, err := through.Argv("a", c); err != nil || Line(argv) != "ssh a sudo -n docker start one" {
		t.Errorf("%q, %v", argv, err)
	}
	if _, err := way.Argv("b", c); kindOf(err) != BadName || ContainerService(way, "b", nil) != nil {
		t.Errorf("a host without a container: %v", err)
	}
}

// looping is what a runtime says of a container that its policy has restarted many times.
func looping(status string) string {
	return `echo '[{"Id": "0123456789ab", "Name": "db1", "Image": "ba9876543210", "Path": "mariadbd", "RestartCount": 9,
"State": {"Status": "` + status + `", "StartedAt": "` + time.Now().Format(time.RFC3339Nano) + `"},
"HostConfig": {"RestartPolicy": {"Name": "always"}}, "Mounts": [{"Type": "volume", "Name": "data", "Destination": "/var/lib/mysql"}]}]'`
}

func TestAContainerThatStartsAgainWhileItIsReadIsNotAnotherServer(t *testing.T) {
	shorten(t, &retryPause, 0)
	way := runtimeThat(t, `case $1 in container) `+looping("exited")+`;; ps) echo db1;; top) echo mariadbd;; *) exit 1;; esac`)
	r := &reader{ctx: t.Context(), transport: way, host: "db1"}
	server, _ := r.processes(known(DataDir{Path: "/var/lib/mysql"}))
	if !server.Known() || !server.Value.Running || !server.Value.Loops {
		t.Errorf("%+v", server)
	}
}

func TestAReadingThatAContainerEndsUnderIsRepeatedInAHelper(t *testing.T) {
	for _, exec := range []string{
		`exit 137`,
		`echo "Error: OCI runtime error: runc: exec failed: read init-p: connection reset by peer" >&2; exit 255`,
		`echo "Error: runc: exec failed: lstat /proc/3149/ns/ipc: no such file or directory" >&2; exit 127`,
	} {
		for _, status := range []string{"running", "exited"} {
			way := runtimeThat(t, `case $1 in container) `+looping(status)+`;; run) echo helper;; exec) `+exec+`;; esac`)
			if out, err := way.Run(t.Context(), "db1", reading("ls")); err != nil || string(out.Stdout) != "helper\n" {
				t.Errorf("%s, %s: %v", status, exec, err)
			}
			if _, err := way.Run(t.Context(), "db1", Command{Argv: []string{"rm"}}); err == nil {
				t.Errorf("%s, %s: a change is repeated", status, exec)
			}
		}
	}
}
