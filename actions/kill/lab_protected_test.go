package kill

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// protectedClasses are the MariaDB threads that must not be killed. PXC's internal sessions are covered by a table test
// elsewhere.
var protectedClasses = []struct {
	name, reason string
	is           func(*threads.Thread) bool
}{
	{"an applier", "an applier", func(t *threads.Thread) bool {
		return t.User == model.SystemUser && !strings.HasPrefix(t.Command, "Slave_") && t.State != "wsrep aborter idle"
	}},
	{"the rollbacker", "an applier or the rollbacker", func(t *threads.Thread) bool {
		return t.User == model.SystemUser && t.State == "wsrep aborter idle"
	}},
	{"a dump thread", "sends the binary log to a replica", func(t *threads.Thread) bool { return t.Command == "Binlog Dump" }},
	{"replication's I/O thread", "a system thread", func(t *threads.Thread) bool { return t.Command == "Slave_IO" }},
	{"replication's SQL thread", "a system thread", func(t *threads.Thread) bool { return t.Command == "Slave_SQL" }},
	{"the event scheduler", "event scheduler", func(t *threads.Thread) bool { return t.User == "event_scheduler" }},
	{"an ALTER in total order isolation", "total order isolation", func(t *threads.Thread) bool { return strings.HasPrefix(t.Query, "ALTER") }},
	{"this console's own connection", "own connection", func(t *threads.Thread) bool {
		return slices.Contains(t.Node.Sample.Processes.Own, t.ID)
	}},
}

func protectedThreads(t *testing.T, c *cluster.Cluster) {
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "SET GLOBAL event_scheduler = ON"))
	t.Cleanup(func() { _ = c.Node(1).Exec(context.Background(), "SET GLOBAL event_scheduler = OFF") })
	replicate(t, c.Node(1), c.Node(2))
	locker := actiontest.LabClient(t, c.Node(1), "killing")
	_, err := locker.ExecContext(t.Context(), "LOCK TABLES stock READ")
	actiontest.Must(t, err)
	altering := background(t.Context(), actiontest.LabClient(t, c.Node(1), "killing"), "ALTER TABLE stock COMMENT 'x'")
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	readOnlyConsole := actiontest.LabConsole(t, c, "ops", actions.Session{ReadOnly: true})
	for _, class := range protectedClasses {
		thread := console.Thread(class.name, class.is)
		t.Logf("%s: %s, %s, %q, %q", class.name, thread.User, thread.Command, thread.State, thread.Query)
		for _, kind := range []Kind{Query, Connection} {
			p := Plan(console.Latest(), actions.Session{}, []threads.ThreadKey{thread.Key()}, kind)
			if len(p.Steps) > 0 || !strings.Contains(p.Refusal(), class.reason) {
				t.Errorf("%s: %s", class.name, actiontest.PlanText(p))
			}
			if r, _ := console.RunPlan(p); r.Stage != actions.Stopped {
				t.Errorf("%s: %+v", class.name, r)
			}
		}
		if p := plan(readOnlyConsole, Connection, thread.Key()); p.Refusal() != actions.ReadOnly {
			t.Errorf("%s, read-only: %s", class.name, p.Refusal())
		}
	}
	_, err = locker.ExecContext(t.Context(), "UNLOCK TABLES")
	actiontest.Must(t, err)
	actiontest.Must(t, <-altering)
}

// replicate makes one node an asynchronous replica of another until the test ends. It applies nothing, since it already
// gets the writes through the group.
func replicate(t *testing.T, from, to *cluster.Node) {
	t.Helper()
	host, port, _ := strings.Cut(from.Address, ":")
	actiontest.Must(t, to.Exec(
		t.Context(), "SET GLOBAL replicate_do_db = 'nothing'",
		fmt.Sprintf("CHANGE MASTER TO MASTER_HOST = '%s', MASTER_PORT = %s, MASTER_USER = 'lab', MASTER_PASSWORD = 'lab'", host, port),
		"START SLAVE",
	))
	t.Cleanup(func() { actiontest.Must(t, to.Exec(context.Background(), "STOP SLAVE", "RESET SLAVE ALL")) })
}
