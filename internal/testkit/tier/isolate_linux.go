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

// isolatedVariable is set in a process that has its namespaces. Whoever sets it beforehand keeps the machine's.
const isolatedVariable = "GALERATOP_LAB_ISOLATED"

// firstProcess reaps orphans. Its end kills all that is left, so the labs of a test that died get time to clear away.
const firstProcess = `ip link set lo up || exit
"$@"
code=$?
for _ in $(seq 100); do kill -0 -1 2>/dev/null && sleep 0.1 || break; done
exit $code`

// init starts the tests anew with a process table and a network of their own. galeratop rightly refuses to act beside
// a server that it cannot identify, such as another test's, and some programs listen on all addresses.
func init() {
	if !testing.Testing() || !Asked() || os.Getenv(isolatedVariable) != "" {
		return
	}
	unshare := []string{"unshare", "--pid", "--fork", "--mount-proc", "--net"}
	if os.Geteuid() != 0 {
		unshare = append(unshare, "--user", "--map-current-user", "--keep-caps")
	}
	probe := exec.CommandContext(context.Background(), "env", append(unshare, "ip", "link", "set", "lo", "up")...)
	err := probe.Run()
	if err == nil {
		argv := slices.Concat([]string{"env", isolatedVariable + "=1"}, unshare, []string{"sh", "-c", firstProcess, "sh"})
		err = syscall.Exec(probe.Path, append(argv, os.Args...), os.Environ()) //nolint:gosec // the test itself
	}
	fmt.Fprintln(os.Stderr, "these tests get no namespaces here, so run no others beside them:", err)
}
