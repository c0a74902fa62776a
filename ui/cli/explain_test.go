package cli

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestExplainPrintsACommandWithoutSecrets(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Password: "hunter2"})
		explain := func(statement string) program.Outcome {
			return runWithDialer(t, sim.Dial, "explain", "--no-defaults", "-u", sim.User(), "--password=hunter2",
				"-D", "shop", "-e", statement, "--format", "json", sim.Addresses()[0])
		}
		got := explain("DELETE FROM order_items WHERE product_id = 7654321")
		var out explained
		if err := json.Unmarshal([]byte(got.Out), &out); err != nil || len(out.Commands) != 1 {
			t.Fatalf("%v: %+v", err, got)
		}
		quoted := strings.Contains(out.Commands[0], "-e '"+out.Cures[0].Change.SQL()+"'")
		if !quoted || strings.Contains(got.Out, "hunter2") || strings.Contains(got.Out, "7654321") {
			t.Error(got.Out)
		}
		for _, statement := range []string{"", "DROP TABLE orders", "ANALYZE SELECT 1", "SELECT 1; DELETE FROM orders"} {
			if got := explain(statement); got.Code != exitUnknown {
				t.Errorf("%q: %+v", statement, got)
			}
		}
	})
}

func TestExplainSendsFunctionsOnlyIfAskedAndTakesValues(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Password: "hunter2"})
		for _, c := range []struct {
			value             string
			flags             []string
			withheld, typical bool
		}{
			{value: "f()", withheld: true},
			{value: "f()", flags: []string{"--run-functions"}},
			{value: "?", typical: true},
			{value: "?", flags: []string{"--value", "7"}},
		} {
			args := []string{"explain", "--no-defaults", "-u", sim.User(), "--password=hunter2", "-D", "shop", "--format", "json"}
			args = append(args, "-e", "SELECT * FROM order_items WHERE product_id = "+c.value, sim.Addresses()[0])
			got := runWithDialer(t, sim.Dial, append(args, c.flags...)...)
			var out explained
			if err := json.Unmarshal([]byte(got.Out), &out); err != nil || (out.Withheld != nil) != c.withheld ||
				out.Typical != c.typical {
				t.Errorf("%+v: %v: %+v", c, err, got)
			}
		}
	})
}
