package transport

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/hosttest"
)

func TestTheTwoStreamsOfAContainerAreReadInTheirOrder(t *testing.T) {
	way := Transport{Prefix: hosttest.DockerPrefix(t,
		`case "$*" in *--timestamps*) at() { echo "2026-05-02T10:00:0$1Z $2"; };; *) at() { echo "$2"; };; esac
at 1 first; at 3 third; at 2 second >&2`)}
	out, err := way.ContainerEnd(t.Context(), "db1", 100)
	if err != nil || string(out.Stdout)+string(out.Stderr) != "first\nsecond\nthird\n" {
		t.Errorf("%+v, %v", out, err)
	}
}

func TestTheErrorsOfRuntimesAreKnown(t *testing.T) {
	const daemon = "Error response from daemon: "
	for _, c := range []struct {
		program, stdout, stderr string
		code                    int
		want                    Kind
	}{
		{
			"podman", "", "Error: can only create exec sessions on running containers: container state improper",
			255, ContainerStopped,
		},
		{
			"ssh db podman", "", "Error: can only create exec sessions on running containers: container state improper",
			255, ContainerStopped,
		},
		{"podman", "", `Error: no container with name or ID "db1" found: no such container`, 125, Unreachable},
		{"docker", "", daemon + "container 0123 is not running", 1, ContainerStopped},
		{"docker", "", daemon + "Container db1 is paused, unpause the container before exec", 1, ContainerStopped},
		{"docker", "", "permission denied while trying to connect to the Docker daemon socket", 1, Unreachable},
		{
			"docker", `OCI runtime exec failed: exec failed: exec: "ps": executable file not found in $PATH: unknown`,
			"", 126, Missing,
		},
		{"kubectl", "", `error: Internal error occurred: exec: "ps": executable file not found in $PATH`, 1, Missing},
		{"docker", "", "ps: unknown option", 1, Failed},
	} {
		f := failure{
			transport: Transport{Prefix: strings.Fields(c.program + " exec {host} --")}, err: exited(c.code),
			out: &Output{Stdout: []byte(c.stdout), Stderr: []byte(c.stderr)},
		}
		if err := f.explain(); KindOf(err) != c.want || IsSuspended(err) != strings.Contains(c.stderr, "paused") {
			t.Errorf("%+v: %s, suspended %t", c, KindOf(err), IsSuspended(err))
		}
	}
}

func TestAReadingThatAContainerEndsUnderIsRepeatedInAHelper(t *testing.T) {
	for _, exec := range []string{
		`exit 137`,
		`echo "Error: OCI runtime error: runc: exec failed: read init-p: connection reset by peer" >&2; exit 255`,
		`echo "Error: runc: exec failed: lstat /proc/3149/ns/ipc: no such file or directory" >&2; exit 127`,
	} {
		for _, status := range []string{"running", "exited"} {
			way := Transport{Prefix: hosttest.DockerPrefix(t,
				`case $1 in container) `+hosttest.Looping(status)+`;; run) echo helper;; exec) `+exec+`;; esac`)}
			if out, err := way.Run(t.Context(), "db1", Reading("ls")); err != nil || string(out.Stdout) != "helper\n" {
				t.Errorf("%s, %s: %v", status, exec, err)
			}
			if _, err := way.Run(t.Context(), "db1", Command{Argv: []string{"rm"}}); err == nil {
				t.Errorf("%s, %s: a change is repeated", status, exec)
			}
		}
	}
}

// A reading may have the server print its options. Another reading must not take that for a server on the data.
func TestOnlyAHelperThatReadsIsNamedAsAReader(t *testing.T) {
	way := Transport{Prefix: hosttest.DockerPrefix(t,
		`case $1 in container) `+hosttest.Looping("exited")+`;; run) echo "$@";; *) exit 1;; esac`)}
	stopped, err := InspectContainer(t.Context(), way, "db1")
	hosttest.Must(t, err)
	for _, onlyReads := range []bool{true, false} {
		out, err := way.Run(t.Context(), "db1", Command{Argv: []string{"mariadbd"}, OnlyReads: onlyReads, Stopped: stopped})
		hosttest.Must(t, err)
		if strings.Contains(string(out.Stdout), "--name="+ReaderPrefix) != onlyReads {
			t.Errorf("only reads: %v, and it runs %s", onlyReads, out.Stdout)
		}
	}
}
