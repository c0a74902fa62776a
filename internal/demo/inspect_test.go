package demo

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/demo/answer"
	"github.com/galeratop/galeratop/internal/demo/group"
	servers "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

func (c *cluster) inspector() *inspect.Inspector {
	i := inspect.NewInspector(c.Driver)
	i.ExplainDriver = c.ExplainDriver
	return i
}

// threadsOf returns the client threads of node i.
func (c *cluster) threadsOf(i int) []*group.Thread {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.engine.Nodes[i].Threads.Clients)
}

func asProcess(t *group.Thread) model.Process {
	return model.Process{
		ID: t.ID, QueryID: model.N(int64(t.Query)), User: t.User, Host: t.Host, DB: t.Schema, Query: model.Printable(t.Text, 1024),
		Command: t.Command(), Time: time.Duration(t.Seconds() * float64(time.Second)),
	}
}

// find advances the clock until a matching thread appears on the first node.
func (c *cluster) find(what string, is func(*group.Thread) bool) *group.Thread {
	c.t.Helper()
	for range 60 {
		if threads := c.threadsOf(0); slices.ContainsFunc(threads, is) {
			return threads[slices.IndexFunc(threads, is)]
		}
		c.Advance(time.Second)
	}
	c.t.Fatalf("no thread with %s", what)
	return nil
}

func TestAThreadIsInspectedOnBothFlavours(t *testing.T) {
	for _, flavour := range []model.Flavour{group.MariaDB, group.PXC} {
		c := start(t, Options{Flavour: flavour, Seed: 3, Scenario: "calm"})
		c.act(Action{Do: Runaway, Node: "db1"})
		th := c.find("the runaway report", func(t *group.Thread) bool { return t.Role == group.RoleRunaway })
		got, err := c.inspector().Inspect(t.Context(), c.Addresses()[0], nil, asProcess(th))
		if err != nil {
			t.Fatal(err)
		}
		if got.Gone != "" || got.Changed || got.Text.Text != group.RunawayText || got.Text.Cut {
			t.Errorf("%s: gone %q, changed %v, text %+v", flavour, got.Gone, got.Changed, got.Text)
		}
		if !slices.ContainsFunc(got.Attributes.Rows, func(a model.Attribute) bool { return a.Value == "nightly-report" }) {
			t.Errorf("%s: attributes %+v", flavour, got.Attributes)
		}
		if len(got.History.Rows) != answer.HistorySize || got.History.Rows[0].Took == 0 || len(got.Metadata.Rows) != 1 {
			t.Errorf("%s: history %+v, metadata locks %+v", flavour, got.History, got.Metadata)
		}
	}
}

func TestARunningStatementIsExplainedOnBothFlavours(t *testing.T) {
	for _, flavour := range []model.Flavour{group.MariaDB, group.PXC} {
		c := start(t, Options{Flavour: flavour, Seed: 3})
		c.act(Action{Do: Runaway, Node: "db1"})
		th := c.find("the runaway report", func(t *group.Thread) bool { return t.Role == group.RoleRunaway })
		for _, json := range []bool{false, true} {
			got, err := c.inspector().Explain(t.Context(), c.Addresses()[0], nil, asProcess(th), json)
			if err != nil {
				t.Fatal(err)
			}
			if got.Refused != "" || !got.Live || got.Statement != group.RunawayText {
				t.Errorf("%s: %+v", flavour, got)
			}
			if json != strings.Contains(got.JSON, `"attached_condition"`) || json == (len(got.Rows) == 4) {
				t.Errorf("%s, json %v: %d rows, %q", flavour, json, len(got.Rows), got.JSON)
			}
		}
	}
}

func TestAReusedThreadIDIsDetected(t *testing.T) {
	c := start(t, Options{Seed: 3})
	c.act(Action{Do: Runaway, Node: "db1"})
	th := c.find("the runaway report", func(t *group.Thread) bool { return t.Role == group.RoleRunaway })
	p := asProcess(th)
	for name, change := range map[string]struct {
		change func(*model.Process)
		gone   string
	}{
		"ended":              {func(p *model.Process) { p.ID = 1 << 40 }, "the thread has ended"},
		"another user":       {func(p *model.Process) { p.User = "shop_app" }, "its ID now belongs to another connection"},
		"another connection": {func(p *model.Process) { p.Host = "10.9.9.9:1" }, "its ID now belongs to another connection"},
		"another statement":  {func(p *model.Process) { p.QueryID.V-- }, ""},
	} {
		p := p
		change.change(&p)
		got, err := c.inspector().Inspect(t.Context(), c.Addresses()[0], nil, p)
		if err != nil || got.Gone != change.gone || got.Changed != (change.gone == "") {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
	_, err := c.inspector().Inspect(t.Context(), c.Addresses()[0], &model.Server{UUID: "another"}, p)
	if err == nil || !strings.Contains(err.Error(), "a different server now answers here") {
		t.Errorf("a load balancer: %v", err)
	}
}

func TestWhatCannotBeExplainedIsRefusedWithTheReason(t *testing.T) {
	c := start(t, Options{Seed: 3})
	for text, want := range map[string]string{
		"CALL refresh()":                             "CALL has no plan",
		"ALTER TABLE orders ADD COLUMN a INT":        "ALTER has no plan",
		"ANALYZE SELECT 1":                           "ANALYZE has no plan",
		"SELECT 1; DELETE FROM orders":               "more than one statement",
		"SELECT * FROM orders WHERE id IN (1, 2…":    "only the start of the statement is known",
		"SELECT * FROM orders WHERE id = ?":          "prepared statement",
		"/*!80018 ANALYZE*/ SELECT 1":                "a comment that servers execute",
		"SELECT 1 INTO OUTFILE '/tmp/x'":             "writes a file",
		"SELECT 'unclosed":                           "unclosed quote",
		"":                                           "no statement is known",
		"INSERT INTO orders SELECT * FROM orders":    "",
		"INSERT INTO orders VALUES (1)":              "could lock",
		"UPDATE orders SET total_cents = 1":          "",
		"SELECT * FROM orders WHERE id = 2":          "",
		"(SELECT * FROM orders) -- the last words":   "",
		"WITH x AS (SELECT * FROM orders) SELECT 1;": "",
	} {
		got, err := c.inspector().Explain(t.Context(), c.Addresses()[0], nil, model.Process{ID: 1 << 40, Query: text}, false)
		if err != nil {
			t.Fatal(err)
		}
		if want == "" && (got.Refused != "" || len(got.Rows) == 0) || !strings.Contains(got.Refused, want) {
			t.Errorf("%s: %+v, want %q", text, got, want)
		}
	}
}

// The inspector's queries must return the same columns as on a real server.
func TestInspectionsLookAsOnARealServer(t *testing.T) {
	tier.Nightly(t)
	server := servers.Start(t, 1, servers.WithPerformanceSchema())
	c := start(t, Options{Flavour: group.MariaDB, Seed: 1})
	c.Advance(3 * time.Second)
	queries := append(inspect.InspectorQueries(serverOf(group.MariaDB), 1), "EXPLAIN SELECT 1", "EXPLAIN FORMAT=JSON SELECT 1", "SHOW WARNINGS")
	queries = slices.DeleteFunc(queries, func(q string) bool { return strings.Contains(q, "METADATA_LOCK_INFO") })
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User, cfg.Passwd = "tcp", server.Node(1).Address, "lab", "lab"
	all, err := differences(t.Context(), cfg.FormatDSN(), c.DSN(0), queries)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range all {
		t.Error(d)
	}
}
