package configuration

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Dangers returns the findings that setting name to value would raise on a node.
func Dangers(n *model.Node, name, value string) []model.Finding {
	var out []model.Finding
	for i := range risky {
		s := &risky[i]
		if slices.Contains(s.names, name) && value != "" && s.bad(n, value) {
			f := s.finding(n, name, value)
			f.Rule, f.Level, f.Kind = s.rule, s.level, s.kind
			out = append(out, f)
		}
	}
	return out
}
