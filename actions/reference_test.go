package actions_test

import (
	"cmp"
	"flag"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	_ "github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	_ "github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/model"
)

var update = flag.Bool("update", false, "write the list of actions in the manual anew")

func TestReferenceOfActions(t *testing.T) {
	// Actions that are in no menu have no name in the code.
	names := map[string]string{
		"kill-query": "Kill query (`x`)", "kill-connection": "Kill connection (`X`)", "set-variable": "Change a setting (`c`, `C`)",
		"write-option-file":   "Write a setting to the option files, or move values that hide a line",
		"restore-option-file": "Put the old option file back, in a rolling restart",
		model.StopStatement:   "Kill all copies of a statement (`x` in Top queries)",
		model.CloseIdle:       "Close the idle connections of an account (`a` on its finding)",
		model.LimitAccount:    "Limit the connections of an account (`l` after either)",
		model.LiftLimit:       "Lift that limit (`a` on its finding)",
		model.RefuseStatement: "Hold a statement back with a query rule (`a` on its finding)",
		model.RemoveQueryRule: "Remove that rule (`a` on its finding)",
		alter.Index:           "Add or drop an index on one node (`F`, `ddl --run`)",
		alter.IndexAtOnce:     "Add or drop an index on all nodes at once (`F`, `ddl --run`)",
		alter.Instant:         "Harmless schema change (`ddl --run`)",
	}
	onHost := map[string]string{
		service.HoldAtOnce: "Hold, when a side is chosen (`R`)", service.LiftHold: "Lift the hold of a member (`R`)",
		service.TakeBack: "Put the earlier data back (`R`)", service.RemoveCopy: "Remove the oldest copy (`R`)",
	}
	for _, a := range service.Actions() {
		onHost[a.ID] = a.Name
	}
	var text strings.Builder
	text.WriteString(docpage.Head("id", "in the console", "runs"))
	for _, id := range slices.Sorted(slices.Values(actions.RegisteredIDs())) {
		name, runs := cmp.Or(nodes.NameOf(id), names[id]), "over SQL"
		if onHost[id] != "" {
			name, runs = onHost[id], "on the host"
		}
		if strings.HasSuffix(id, "-option-file") {
			runs = "on the host"
		}
		if slices.Contains([]string{"drain", "drain-kill", "undrain"}, id) {
			runs = "at the balancers, over SQL"
		}
		if id == model.RefuseStatement || id == model.RemoveQueryRule {
			runs = "at ProxySQL"
		}
		if name == "" {
			t.Errorf("the action %s has no name", id)
		}
		text.WriteString(docpage.Row(docpage.Code(id), name, runs))
	}
	docpage.Keep(t, "../docs/reference/actions.md", "actions", text.String(), *update)
}
