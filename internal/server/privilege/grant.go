package privilege

import (
	"regexp"
	"strings"
)

const grantedName = "(\\*|`(?:[^`]|``)*`)"

var (
	alterGrant = regexp.MustCompile(`^GRANT (.*, )?(ALTER|ALL PRIVILEGES)(,| ON )`)
	grantedOn  = regexp.MustCompile(` ON ` + grantedName + `\.` + grantedName + ` TO `)
)

// MayAlter reports whether a row of SHOW GRANTS may allow ALTER on a table. In doubt it does: the server has the last word.
func MayAlter(grant, database, table string) bool {
	if !alterGrant.MatchString(grant) {
		return false
	}
	on := grantedOn.FindStringSubmatch(grant)
	switch {
	case on == nil || on[1] == "*":
		return true
	case on[2] == "*":
		return Covers(unquoted(on[1]), database)
	}
	return strings.EqualFold(unquoted(on[1]), database) && strings.EqualFold(unquoted(on[2]), table)
}

func unquoted(name string) string { return strings.ReplaceAll(name[1:len(name)-1], "``", "`") }

// Covers reports whether a grant's pattern matches a database.
func Covers(pattern, database string) bool {
	var form strings.Builder
	escaped := false
	for _, r := range pattern {
		switch {
		case !escaped && r == '\\':
			escaped = true
			continue
		case !escaped && r == '%':
			form.WriteString(".*")
		case !escaped && r == '_':
			form.WriteString(".")
		default:
			form.WriteString(regexp.QuoteMeta(string(r)))
		}
		escaped = false
	}
	is, err := regexp.MatchString("(?i)^"+form.String()+"$", database)
	return err != nil || is
}
