package actiontest

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
)

// CheckRisks requires that a plan has risks exactly if it can hurt, and that its texts end as sentences do.
func CheckRisks(t *testing.T, p *actions.Plan, hurts bool) {
	t.Helper()
	if hurts != (len(p.Risks()) > 0) {
		t.Errorf("%s has the risks %q, but whether it can hurt is %t", p.Action, p.Risks(), hurts)
	}
	all := slices.Concat(p.Effects(), p.Unknowns())
	for _, text := range append(all, p.Verify, p.Undo, p.Route) {
		if text != "" && (!strings.HasSuffix(text, ".") || strings.Count(text, ": ") > 1) {
			t.Errorf("%s: %q needs a full stop, and at most one colon", p.Action, text)
		}
	}
}
