package alter

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

func TestOnlyAHarmlessChangeOfATableRunsAndOnlyWhereWritesAreTaken(t *testing.T) {
	type (
		world  = actiontest.World
		result = ddlimpact.Result
	)
	for name, c := range map[string]struct {
		change     func(world, *result)
		node, code string
	}{
		"it is instant":        {func(world, *result) {}, "db1", ""},
		"the first node reads": {func(w world, _ *result) { w.Set(1, "read_only", "ON") }, "db2", ""},
		"no node is Primary":   {func(w world, _ *result) { w.LoseQuorum() }, "", actions.CodeUnreachable},
		"something is unknown": {func(_ world, r *result) { r.Verdict = ddlimpact.Unknown }, "db1", CodeNotHarmless},
		"a lock is in the way": {func(_ world, r *result) { r.Verdict = ddlimpact.Stalls }, "db1", CodeNotHarmless},
		"it rebuilds the table": {
			func(_ world, r *result) { r.Algorithm, r.Verdict = ddl.Copy, ddlimpact.Stalls }, "db1", CodeNotHarmless,
		},
		"it writes rows": {func(_ world, r *result) { r.Kind = ddl.Delete }, "db1", CodeNotHarmless},
	} {
		w := actiontest.Group(model.FlavourMariaDB)
		r := &result{SQL: "alter table t add c int", Schema: "a`b", Kind: ddl.AlterTable, Algorithm: ddl.Instant, Verdict: ddlimpact.Harmless}
		c.change(w, r)
		j := &Judged{Report: &ddlimpact.Report{Statements: []*result{r}}}
		p := j.Plan(w.Snapshot, actions.Session{})
		var step actions.Step
		if len(p.Steps) > 0 {
			step = p.Steps[0]
		}
		if step.Node != c.node || p.RefusalCode() != c.code {
			t.Errorf("%s: on %q, %q: %s", name, step.Node, p.RefusalCode(), p.Refusal())
		}
		if c.code == "" && step.Text != "USE `a``b`; alter table t add c int, ALGORITHM=INSTANT" {
			t.Errorf("%s: %s", name, step.Text)
		}
		if got := j.Plan(w.Snapshot, actions.Session{ReadOnly: true}); got.Refusal() == "" {
			t.Errorf("%s: it runs with --read-only", name)
		}
	}
}

func TestAHarmlessChangeRunsWithTheAlgorithmThatWasForecast(t *testing.T) {
	for _, c := range []struct {
		ddlimpact.Result
		added string
	}{
		{ddlimpact.Result{SQL: "ALTER TABLE t ADD PRIMARY KEY (a)", Algorithm: ddl.InPlace}, ", ALGORITHM=INPLACE"},
		{
			ddlimpact.Result{SQL: "SET STATEMENT a=1 FOR ALTER TABLE t DROP KEY a", Algorithm: ddl.NoCopy}, ", ALGORITHM=NOCOPY",
		},
		{ddlimpact.Result{SQL: "ALTER TABLE t MODIFY a BIGINT", Algorithm: ddl.Copy}, ""},
		{ddlimpact.Result{SQL: "create unique index a on t (a)", Algorithm: ddl.NoCopy}, ""},
		{ddlimpact.Result{SQL: "ALTER TABLE t DROP PARTITION p", Algorithm: ddl.NoCopy, Operation: "drop partition"}, ""},
	} {
		c.Kind = ddl.AlterTable
		j := &Judged{Report: &ddlimpact.Report{Statements: []*ddlimpact.Result{&c.Result}}}
		p := j.Plan(actiontest.Group(model.FlavourMariaDB).Snapshot, actions.Session{})
		if p.Refusal() != "" || p.Steps[0].Text != c.SQL+c.added {
			t.Errorf("got %q, refused as %q; want %q", p.Steps[0].Text, p.RefusalCode(), c.SQL+c.added)
		}
	}
}
