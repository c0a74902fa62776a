package labtest

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/doctor"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// RunAs runs a command as an account whose password is that of the page.
func RunAs(t *testing.T, user string, addresses []string, args ...string) program.Outcome {
	t.Helper()
	return Command(t, slices.Concat(args, []string{"--no-defaults", "--user=" + user, "--password=..."},
		addresses)...)
}

// Examine runs doctor with an account.
func Examine(t *testing.T, user string, addresses []string) (nodes []doctor.Node, code int) {
	t.Helper()
	got := RunAs(t, user, addresses, "doctor", "--format", "json")
	var told struct{ Nodes []doctor.Node }
	if err := json.Unmarshal([]byte(got.Out), &told); err != nil {
		t.Fatalf("%v: %+v", err, got)
	}
	return told.Nodes, got.Code
}

// WithStatus returns the IDs of a node's checks that have the status.
func WithStatus(n doctor.Node, status doctor.Status) (ids []string) {
	for _, c := range n.Checks {
		if c.Status == status {
			ids = append(ids, c.ID)
		}
	}
	return ids
}

// CloseAllGaps creates an account with nothing but an awkward name, and runs what doctor prints for it on each node.
func CloseAllGaps(t *testing.T, servers []*cluster.Node, addresses []string) []doctor.Node {
	t.Helper()
	const user = "o'b`r\\ @;x"
	Exec(t, servers[0], "CREATE USER `o'b``r\\ @;x`@'%' IDENTIFIED BY '...'")
	for _, server := range servers[1:] {
		awaitAccount(t, server, user)
	}
	before, code := Examine(t, user, addresses)
	if code == 0 || len(before) != len(servers) || !slices.Contains(WithStatus(before[0], doctor.Missing), "process") {
		t.Fatalf("exit code %d: %+v", code, before)
	}
	for _, n := range before {
		server := servers[slices.IndexFunc(servers, func(s *cluster.Node) bool { return s.Address == n.Address })]
		for _, c := range n.Checks {
			Exec(t, server, c.Fix.SQL...)
		}
	}
	after, _ := Examine(t, user, addresses)
	for _, n := range after {
		for _, c := range n.Checks {
			if c.Status == doctor.Unknown || len(c.Fix.SQL) > 0 {
				t.Errorf("%s: still open: %+v", n.Name, c)
			}
		}
	}
	return after
}

// awaitAccount waits until a replica has applied the CREATE USER of another.
func awaitAccount(t *testing.T, server *cluster.Node, user string) {
	t.Helper()
	const count = "SELECT COUNT(*) FROM mysql.user WHERE HEX(user) = '%X'"
	testkit.Await(t, "the account on "+server.Name, func() bool {
		found := 0
		cluster.Must(t, server.DB().QueryRowContext(t.Context(), fmt.Sprintf(count, user)).Scan(&found))
		return found > 0
	})
}
