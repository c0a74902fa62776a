package ask

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Privileges is the set of an account's global privileges, by name in upper case.
type Privileges map[string]bool

// globalGrant matches a row of SHOW GRANTS for *.*. No quote may precede ON, so that a name cannot pose as a privilege.
var globalGrant = regexp.MustCompile(`^GRANT ([A-Z_ ,]+) ON \*\.\* TO `)

// AddGrant adds the privileges in a row of SHOW GRANTS, which unlike USER_PRIVILEGES includes those of active roles.
func (p Privileges) AddGrant(r Row) {
	if m := globalGrant.FindStringSubmatch(r.Raw(0)); m != nil {
		for name := range strings.SplitSeq(m[1], ",") {
			p[strings.Clone(strings.TrimSpace(name))] = true
		}
	}
}

// Has reports whether the account has a privilege, by itself or as one of all.
func (p Privileges) Has(name string) bool { return p[name] || p["ALL PRIVILEGES"] }

// grants reads the account's own privileges: once for a connection, and then only while a plan may be made.
var grants = &Statement{
	Name: "grants", Subject: model.SubjectGrants, Dirty: true,
	Cadence: Cadence{Visible: 2 * time.Second, Hidden: 24 * time.Hour, Prompted: reconnected},
	Forms:   []Form{{SQL: "SHOW GRANTS", Columns: []string{"Grants"}}},
	Start:   func(s *model.Sample) { s.Slow.Grants = &model.Grants{Global: Privileges{}} },
	Row:     addGrant,
}

// quotedName matches a user, a host or a role.
const quotedName = "(?:`(?:[^`]|``)*`|'[^']*')"

var (
	grantee     = regexp.MustCompile(`^GRANT [A-Z_ ,]+ ON \*\.\* TO (` + quotedName + `)(@` + quotedName + `)?`)
	roleGrant   = regexp.MustCompile(`^GRANT ` + quotedName + `@`) // only MySQL's roles have a host
	defaultRole = regexp.MustCompile(`^SET DEFAULT ROLE (` + quotedName + `)`)
)

// addGrant reads a row of SHOW GRANTS. The rows show the roles that this session got when it logged in, but an action
// logs in anew. MariaDB names the role of a new session, in its last row; MySQL does not.
func addGrant(s *model.Sample, r Row) {
	g, row := s.Slow.Grants, r.Raw(0)
	Privileges(g.Global).AddGrant(r)
	if to := grantee.FindStringSubmatch(row); to != nil && to[2] == "" {
		g.Roles = append(g.Roles, strings.Clone(to[1]))
	} else if to != nil && g.Account == "" {
		g.Account = model.Printable(to[1]+to[2], 300)
	}
	role := defaultRole.FindStringSubmatch(row)
	if roleGrant.MatchString(row) || (role != nil && !slices.Contains(g.Roles, role[1])) {
		g.Partial = true
	}
}
