package checklist

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
)

// Split returns the checks that must be read, the worst first, and those that passed.
func Split(all []actions.Check) (open, passed []actions.Check) {
	by := map[actions.Verdict][]actions.Check{}
	for _, c := range all {
		by[c.Verdict] = append(by[c.Verdict], c)
	}
	return slices.Concat(by[actions.Failed], by[actions.Unknown], by[actions.Waived]), by[actions.Met]
}
