package privilege

import (
	"regexp"
	"slices"
	"strings"
)

// Grant is one row of SHOW GRANTS. What a row does not say, or says in an unknown form, is empty.
type Grant struct {
	Privileges []string // one that is limited to columns ends in " (columns)"
	Global     bool     // ON *.*
	Database   string   // a pattern if Table is ""; "" for a routine or a proxy
	Table      string
	Grantable  bool

	// These keep their quotes. MariaDB's roles have no host.
	User, Host  string
	DefaultRole string // of SET DEFAULT ROLE
	MySQLRole   bool   // it grants a role that has a host
}

// quotedName matches a name; with ANSI_QUOTES, servers use double quotes.
const quotedName = "(?:`(?:[^`]|``)*`|\"(?:[^\"]|\"\")*\"|'[^']*')"

var (
	// The list of privileges skips over names, so that a name cannot pose as a privilege or as the word ON.
	grantRow    = regexp.MustCompile("^GRANT ((?:[^`\"']|" + quotedName + ")+?) ON (.*)")
	grantObject = regexp.MustCompile(`^(?:TABLE )?(\*|` + quotedName + `)\.(\*|` + quotedName + `) TO (.*)`)
	account     = regexp.MustCompile(`^(` + quotedName + `)(?:@(` + quotedName + `))?`)
	columnList  = regexp.MustCompile("\\((?:[^`\"')]|" + quotedName + `)*\)`)
	mySQLRole   = regexp.MustCompile(`^GRANT ` + quotedName + `@`)
	defaultRole = regexp.MustCompile(`^SET DEFAULT ROLE (` + quotedName + `)`)
)

// Parse reads a row of SHOW GRANTS. The result does not refer to the row's memory, which the driver reuses.
func Parse(row string) Grant {
	row = strings.Clone(row)
	g := Grant{Grantable: strings.Contains(row, " WITH GRANT OPTION"), MySQLRole: mySQLRole.MatchString(row)}
	if role := defaultRole.FindStringSubmatch(row); role != nil {
		g.DefaultRole = role[1]
	}
	parts := grantRow.FindStringSubmatch(row)
	if parts == nil {
		return g
	}
	for name := range strings.SplitSeq(columnList.ReplaceAllString(parts[1], "(columns)"), ",") {
		g.Privileges = append(g.Privileges, strings.TrimSpace(name))
	}
	on := grantObject.FindStringSubmatch(parts[2])
	if on == nil {
		return g
	}
	g.Global, g.Database, g.Table = on[1] == "*", unquoted(on[1]), unquoted(on[2])
	if to := account.FindStringSubmatch(on[3]); to != nil {
		g.User, g.Host = to[1], to[2]
	}
	return g
}

func unquoted(name string) string {
	if name == "*" {
		return ""
	}
	mark := name[:1]
	return strings.ReplaceAll(name[1:len(name)-1], mark+mark, mark)
}

// May reports whether a row of SHOW GRANTS may give a privilege on a table. In doubt it does.
func May(row, name, database, table string) bool {
	switch g := Parse(row); {
	case !slices.Contains(g.Privileges, name) && !slices.Contains(g.Privileges, "ALL PRIVILEGES"):
		return false
	case g.Database == "":
		return true
	case g.Table == "":
		return Covers(g.Database, database)
	default:
		return strings.EqualFold(g.Database, database) && strings.EqualFold(g.Table, table)
	}
}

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
