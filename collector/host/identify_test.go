package host

import (
	"cmp"
	"context"
	"io"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
)

// A container's server is in its host's process table, with paths that mean something else there.
func TestAServerIsOursOnlyOnProof(t *testing.T) {
	hosttest.Shorten(t, &retryPause, 0)
	const ours, theirs = "8:100", "8:200"
	for name, c := range map[string]struct {
		cwd, inode, mounts string // of the process; "" if unreadable
		known, running     bool
	}{
		"ours":                              {"/var/lib/mysql", ours, "", true, true},
		"ours, by the older sudo rules":     {"/var/lib/mysql", "", "", true, true},
		"a container's own /var/lib/mysql":  {"/var/lib/mysql", theirs, "", true, false},
		"ours, mounted into a container":    {"/bitnami/data", ours, "", true, true},
		"unreadable, in another container":  {"", "", "other", false, false},
		"unreadable, in the same container": {"", "", "same", true, true},
	} {
		answers := map[string]string{
			quote.ShellLine(processLists[0]):  "1 Ss init\n7 S mariadbd\n",
			"readlink /proc/7/cwd":            c.cwd,
			"stat -L -c %d:%i /proc/7/cwd":    c.inode,
			"stat -L -c %d:%i /var/lib/mysql": ours,
			"cat /proc/7/mountinfo":           c.mounts,
			"cat /proc/self/mountinfo":        "same",
			"sh":                              "/.dockerenv",
		}
		through := func(_ context.Context, _ string, argv []string, stdout, _ io.Writer) (int, error) {
			answer := cmp.Or(answers[quote.ShellLine(argv)], answers[argv[0]])
			if answer == "" {
				return 1, nil
			}
			_, err := io.WriteString(stdout, answer)
			return 0, err
		}
		way := transport.Transport{Prefix: []string{}, Through: through}
		r := Reader{ctx: t.Context(), transport: way, facts: Facts{ByHand: true}}
		got, _ := r.Processes(known(DataDir{Path: "/var/lib/mysql"}))
		if got.Known() != c.known || got.Value.Running != c.running {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
