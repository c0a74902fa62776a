package scrub

import "strings"

// ProbeMark is in the texts that galeratop sends in order to have them refused.
const ProbeMark = "galeratop_end"

// IsProbe reports whether a statement, its digest or its error is from such a text.
func IsProbe(text string) bool {
	return strings.Contains(text, ProbeMark) || strings.HasPrefix(strings.ReplaceAll(text, "`", ""), "PREPARE galeratop ")
}
