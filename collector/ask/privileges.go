package ask

import (
	"regexp"
	"strings"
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
