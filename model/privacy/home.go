package privacy

import (
	"regexp"
	"strings"
)

// homeDirectory matches a path up to the name of its owner.
var homeDirectory = regexp.MustCompile(`/(?:home|Users)/[\w@-]+(?:\.[\w@-]+)*`)

// Homes replaces the owner in the path of each home directory by a pseudonym.
func (r *Redactor) Homes(text string) string {
	return homeDirectory.ReplaceAllStringFunc(text, func(path string) string {
		name := strings.LastIndexByte(path, '/') + 1
		return path[:name] + r.User(path[name:])
	})
}
