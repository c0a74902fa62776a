package humanize

import "regexp"

var unit = regexp.MustCompile(`^(?:%|(?:[KMGTP]i?B|bytes?|[µm]?s|min|h|(?:second|minute|hour|day)s?)\b)`)

// BeforeUnit reports whether text[at] begins the unit of a number, as in "50 GiB". No line may break there.
func BeforeUnit(text string, at int) bool {
	if at < 2 || at >= len(text) {
		return false
	}
	return text[at-1] == ' ' && text[at-2] >= '0' && text[at-2] <= '9' && unit.MatchString(text[at:])
}
