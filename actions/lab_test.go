package actions_test

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

func TestPlansCheckPrivilegesOnARealCluster(t *testing.T) {
	tier.Nightly(t, tier.On118)
	c := cluster.Start(t, 2)
	for name, grant := range map[string]string{"readme": "PROCESS", "wide": "SUPER"} {
		actiontest.Must(t, c.Node(1).Exec(t.Context(),
			"CREATE USER "+name+"@'%' IDENTIFIED BY '"+name+"'", "GRANT "+grant+" ON *.* TO "+name+"@'%'"))
	}
	console := actiontest.LabConsole(t, c, "readme", actions.Session{})
	sleeper := func(user string) func(*model.Snapshot) *actions.Plan {
		cfg, err := actiontest.LabUser(user)(c.Node(1).Address)
		actiontest.Must(t, err)
		db := actiontest.OpenDB(t, cfg)
		go func() { _, _ = db.ExecContext(t.Context(), "DO SLEEP(100)") }()
		thread := console.Thread("a sleeper", func(t *threads.Thread) bool {
			return t.User == user && strings.Contains(t.Query, "SLEEP(100)")
		})
		return func(s *model.Snapshot) *actions.Plan {
			return kill.Plan(s, actions.Session{}, []threads.ThreadKey{thread.Key()}, kill.Query)
		}
	}
	onNode := func(id string) func(*model.Snapshot) *actions.Plan {
		node := console.NodeID("db2")
		return func(s *model.Snapshot) *actions.Plan { return nodes.Plan(s, actions.Session{}, node, id, "") }
	}
	await := func(code string, plan func(*model.Snapshot) *actions.Plan) (p *actions.Plan) {
		t.Helper()
		console.Until("a plan with the refusal "+code, func(s *model.Snapshot) bool {
			p = plan(s)
			return actiontest.RefusedFor(p, code)
		})
		return p
	}
	run := func(plan func(*model.Snapshot) *actions.Plan) {
		t.Helper()
		if result, _ := console.RunPlan(await("", plan)); result.Stage != actions.Done {
			t.Fatalf("%+v", result)
		}
	}
	// cure runs what the refusal advises.
	cure := func(plan func(*model.Snapshot) *actions.Plan) {
		t.Helper()
		refusal := await(actions.CodeNoPrivilege, plan).Refusal()
		t.Log(refusal)
		_, grant, _ := strings.Cut(refusal, "GRANT ")
		actiontest.Must(t, c.Node(1).Exec(t.Context(), "GRANT "+grant))
	}

	variablesNeedWhatIsListed(t, c.Node(1))
	await(actions.CodeNoPrivilege, onNode("desync"))
	await(actions.CodeNoPrivilege, onNode("drain"))
	run(sleeper("readme"))
	foreign := sleeper("lab")
	cure(foreign)
	run(foreign)
	cure(onNode("drain"))
	run(onNode("drain"))
	run(onNode("undrain"))
	cure(onNode("stop"))

	// The same through a role, which a new console sees whole.
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "REVOKE SHUTDOWN ON *.* FROM readme@'%'", "CREATE ROLE stopper",
		"GRANT SHUTDOWN ON *.* TO stopper", "GRANT stopper TO readme@'%'"))
	await(actions.CodeNoPrivilege, onNode("stop"))
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "SET DEFAULT ROLE stopper FOR readme@'%'"))
	await("", onNode("stop"))
	console = actiontest.LabConsole(t, c, "readme", actions.Session{})
	stop := onNode("stop")
	console.Until("the role's privilege", func(s *model.Snapshot) bool {
		checks := stop(s).Checks
		return checks[len(checks)-1].ID.Name == "privileges" && checks[len(checks)-1].Verdict == actions.Met
	})
	run(stop)
}

// variablesNeedWhatIsListed asks the server about each of its variables, as an account without privileges and as one
// with SUPER. It checks the privilege before the value, so a value that cannot be computed changes nothing.
func variablesNeedWhatIsListed(t *testing.T, n *cluster.Node) {
	t.Helper()
	open := func(user string) *db.Session {
		cfg, err := actiontest.LabUser(user)(n.Address)
		actiontest.Must(t, err)
		s, err := db.Open(t.Context(), cfg)
		actiontest.Must(t, err)
		t.Cleanup(s.Close)
		return s
	}
	plain, wide := open("readme"), open("wide")
	var names []string
	const list = "SELECT LOWER(VARIABLE_NAME) FROM information_schema.SYSTEM_VARIABLES " +
		"WHERE READ_ONLY = 'NO' AND VARIABLE_SCOPE <> 'SESSION ONLY'"
	actiontest.Must(t, plain.Each(t.Context(), list, 1, func(r db.Row) { names = append(names, r.Text(0, 64)) }))
	denied := func(s *db.Session, sql string) (text string, is bool) {
		code, text, _ := db.ServerError(s.Exec(t.Context(), sql))
		return text, code == 1227
	}
	for _, name := range names {
		sql := "SET GLOBAL " + name + " = no_such_column + 1"
		needs, _ := privilege.For(sql)
		if text, is := denied(plain, sql); !is || !strings.Contains(text, needs[0].Name(&plain.Server)) {
			t.Errorf("%s: listed is %s, the server says: %s", name, needs[0].Name(&plain.Server), text)
		}
		met := needs[0].MetBy(&wide.Server, db.Privileges{"SUPER": true}.Has)
		if text, is := denied(wide, sql); is == met {
			t.Errorf("%s: SUPER is listed as enough: %t, the server says: %s", name, met, text)
		}
	}
	t.Logf("%d variables of %s", len(names), plain.Server.Version)
}
