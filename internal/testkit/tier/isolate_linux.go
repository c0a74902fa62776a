package tier

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
)

// stayVariable keeps a test process in the namespaces that it has.
const stayVariable = "GALERATOP_LAB_STAY"

// firstProcess reaps orphans. Its end kills all that is left, so it gives the labs of a test that died ten seconds to
// clear away. kill -0 -1 fails once no other process is there.
const firstProcess = `ip link set lo up || exit
"$@"
code=$?
for _ in $(seq 100); do
	kill -0 -1 2>/dev/null || break
	sleep 0.1
done
exit $code`

// isolated returns the arguments with which env runs a command in namespaces of its own.
func isolated(argv ...string) []string {
	unshare := []string{stayVariable + "=1", "unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "--net"}
	if os.Geteuid() != 0 {
		unshare = append(unshare, "--user", "--map-current-user", "--keep-caps")
	}
	return slices.Concat(unshare, []string{"sh", "-c", firstProcess, "sh"}, argv)
}

// CanIsolate returns why this machine gives a test process no namespaces, or nil.
func CanIsolate(ctx context.Context) error {
	if said, err := exec.CommandContext(ctx, "env", isolated("true")...).CombinedOutput(); err != nil {
		return fmt.Errorf("tests get no namespaces here, so only one may run at a time: %w: %s", err, said)
	}
	return nil
}

// init starts the tests anew with a process table and a network of their own. galeratop rightly refuses to act beside
// a server that it cannot identify, such as another test's, and some programs listen on all addresses.
func init() {
	if !testing.Testing() || !Asked() || os.Getenv(stayVariable) != "" {
		return
	}
	err := CanIsolate(context.Background())
	if err == nil {
		err = syscall.Exec("/usr/bin/env", append([]string{"env"}, isolated(os.Args...)...), os.Environ())
	}
	fmt.Fprintln(os.Stderr, err)
}
