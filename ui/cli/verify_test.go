package cli

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

func compared() *verify.Result {
	began := time.Unix(0, 0)
	return &verify.Result{
		Began: began, Ended: began.Add(130 * time.Second), Rows: 5_000_000,
		Servers: []verify.Server{{ID: "a", Name: "db1"}, {ID: "b", Name: "db2"}, {ID: "c", Name: "db3"}},
		Tables:  []verify.Table{{Name: "shop.orders", Verdict: verify.Equal, Rows: 4_000_000}, {Name: "shop.items", Verdict: verify.Equal, Rows: 1_000_000}},
	}
}

func TestTheResultOfAComparisonBeginsWithTheAnswer(t *testing.T) {
	most, odd := []string{"db1", "db2"}, []string{"db3"}
	for _, c := range []struct {
		change func(*verify.Result)
		code   int
		says   []string
	}{
		{func(*verify.Result) {}, exitOK, []string{"shop: ok: 2 tables are equal (5,000,000 rows in 2m10s)\n"}},
		{
			func(r *verify.Result) {
				r.Tables = append(r.Tables, verify.Table{Name: "shop.log", Verdict: verify.NotCompared, Missing: []string{"engine Aria"}})
			}, 1,
			[]string{"shop: warning: 2 tables are equal, 1 table could not be compared completely", "shop.log: engine Aria"},
		},
		{func(r *verify.Result) { r.Servers[2].Excluded = "it does not answer" }, 1, []string{"shop: warning", "db3: it does not answer"}},
		{func(r *verify.Result) { r.Hidden = true }, 1, []string{"shop: warning", "hidden from this account"}},
		{func(r *verify.Result) { r.Interrupted = true }, 1, []string{"interrupted: 2 tables are equal", "again to continue"}},
		{func(r *verify.Result) { r.Resumed = &verify.Resumed{Tables: 1, Rows: 4_000_000} }, exitOK, []string{"Not read again: 4,000,000 rows in 1 table"}},
		{func(r *verify.Result) { *r = verify.Result{Interrupted: true} }, exitUnknown, []string{"shop: unknown: interrupted"}},
		{func(r *verify.Result) { r.Filtered = true }, exitOK, []string{"shop: ok"}},
		{
			func(r *verify.Result) {
				r.Outliers = odd
				r.Schema = []verify.Difference{{Table: "shop.items", What: "index price", Sides: []verify.Side{{Servers: most, Has: "btree (price)"}, {Servers: odd}}}}
				r.Tables[0].Verdict, r.Tables[0].Differing = verify.Different, 2
				r.Tables[0].Examples = []verify.Row{
					{Key: "id = 17", Sides: []verify.Side{{Servers: most, Has: "present"}, {Servers: odd}}},
					{Sides: []verify.Side{{Servers: most, Has: "version 1"}, {Servers: odd, Has: "version 2"}}, Cells: []verify.Column{{Name: "total"}}},
				}
			}, 2,
			[]string{
				"shop: critical: rows differ in 1 table, the schema differs in 1 place, 1 table is equal",
				"shop.items, index price: btree (price) on db1 and db2; missing on db3", "id = 17: present on db1 and db2; missing on db3",
				"a row: version 1 on db1 and db2; version 2 on db3; column total", "db3 differs from the majority",
			},
		},
	} {
		r := compared()
		c.change(r)
		text := verify.Text("shop", statusNames[verifyCode(r)], r)
		if code := verifyCode(r); code != c.code {
			t.Errorf("exit code %d, not %d: %s", code, c.code, text)
		}
		for _, says := range c.says {
			if !strings.Contains(text, says) {
				t.Errorf("it does not say %q: %s", says, text)
			}
		}
	}
}

func TestTheRowsOfTheDemoCanBeCompared(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 1, Seed: 1})
		args := []string{"verify", "--json", "-u", sim.User(), "--password=" + sim.Password()}
		got := runWithDialer(t, sim.Dial, slices.Concat(args, sim.Addresses())...)
		var r verify.Result
		if err := json.Unmarshal([]byte(got.Out), &r); err != nil {
			t.Fatal(err, got.Err)
		}
		for i := range r.Tables {
			if want := r.Tables[i].Name != "inventory.deliveries"; want != (r.Tables[i].Verdict == verify.Equal) { // MyISAM
				t.Errorf("%+v", r.Tables[i])
			}
		}
		allRead := len(r.Tables) >= 10 && r.Rows >= 1_000_000
		if got.Code != 1 || !allRead || len(comparedServers(r.Servers)) != 3 {
			t.Errorf("exit code %d, %d tables, %d rows, %+v", got.Code, len(r.Tables), r.Rows, r.Servers)
		}
	})
}

func comparedServers(all []verify.Server) []verify.Server {
	return slices.DeleteFunc(all, func(s verify.Server) bool { return s.Excluded != "" })
}

func TestOnlyAComparisonOfAllSidesEndsTheWarningOfASplitBrain(t *testing.T) {
	s := &model.Snapshot{}
	if clearsSplitBrain(s, compared()) {
		t.Error("there was no split brain")
	}
	s.Partings = []model.Parting{{Sides: []model.PartedSide{{Nodes: []string{"a", "b"}}, {Nodes: []string{"c"}}}}}
	if !clearsSplitBrain(s, compared()) {
		t.Error("equal rows on all sides prove nothing")
	}
	s.Partings[0].Sides[1].Nodes = []string{"gone"}
	if clearsSplitBrain(s, compared()) {
		t.Error("a server that was not compared is called equal")
	}
}
