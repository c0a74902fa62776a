package bottleneck

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// This file ranks the evidence for causes that compete for one finding.

// proofStrength is lowest for a guess, and highest for what sets a node apart. alike says that the others have it too.
func proofStrength(cause model.Cause, rivals []model.Rival, alike bool) int {
	switch {
	case !rule.Proves(cause, rivals):
		return 0
	case alike:
		return 1
	}
	return 2
}
