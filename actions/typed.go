package actions

import "strings"

// This file reads the answers that users type.

// Fixed confirms that the cause of a failed start has been dealt with. Only another start can prove it.
const Fixed = "fixed"

// TypedAnswer returns an answer in its current spelling. Runbooks and scripts may use that of an earlier release.
func TypedAnswer(text string) string {
	if text = strings.TrimSpace(text); text == "mended" {
		return Fixed
	}
	return text
}
