package inspect

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Privileges allowed for the account that explains untrusted statements.
var (
	harmlessEverywhere = []string{"USAGE", "SHOW DATABASES"}
	harmlessOnData     = []string{"SELECT", "INSERT", "UPDATE", "DELETE", "EXECUTE", "SHOW VIEW"}
)

// excessGrant returns a grant of the session's account that goes beyond data access, or "".
func excessGrant(ctx context.Context, s *db.Session) (string, error) {
	found := ""
	err := s.Each(ctx, "SHOW GRANTS", 0, func(r db.Row) {
		if grant := r.Text(0, 1024); found == "" && !IsDataOnlyGrant(grant) {
			found, _, _ = strings.Cut(grant, " TO ")
		}
	})
	return sqltext.HideSecrets(found), err
}

// IsDataOnlyGrant reports whether a line of SHOW GRANTS allows only data access to specific databases. Roles never
// qualify, since their privileges may change.
func IsDataOnlyGrant(grant string) bool {
	g := privilege.Parse(grant)
	if g.Grantable || (!g.Global && g.Database == "") {
		return false
	}
	harmless := harmlessOnData
	if g.Global {
		harmless = harmlessEverywhere
	} else if privilege.Covers(g.Database, "mysql") {
		return false
	}
	return !slices.ContainsFunc(g.Privileges, func(right string) bool { return !slices.Contains(harmless, right) })
}
