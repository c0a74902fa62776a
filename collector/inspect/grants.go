package inspect

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/server/privilege"
	"github.com/galeratop/galeratop/sqltext"
)

// Privileges allowed for the account that explains untrusted statements.
var (
	harmlessEverywhere = []string{"USAGE", "SHOW DATABASES"}
	harmlessOnData     = []string{"SELECT", "INSERT", "UPDATE", "DELETE", "EXECUTE", "SHOW VIEW"}
)

// excessGrant returns a grant of the session's account that goes beyond data access, or "".
func excessGrant(ctx context.Context, s *ask.Session) (string, error) {
	found := ""
	err := s.Each(ctx, "SHOW GRANTS", 0, func(r ask.Row) {
		if grant := r.Text(0, 1024); found == "" && !IsDataOnlyGrant(grant) {
			found, _, _ = strings.Cut(grant, " TO ")
		}
	})
	return sqltext.HideSecrets(found), err
}

var grantForm = regexp.MustCompile("^GRANT (.+) ON (?:TABLE )?(?:(\\*)|`((?:[^`]|``)*)`)\\.\\S+ TO ")

// IsDataOnlyGrant reports whether a line of SHOW GRANTS allows only data access to specific databases. Roles never
// qualify, since their privileges may change.
func IsDataOnlyGrant(grant string) bool {
	m := grantForm.FindStringSubmatch(grant)
	if m == nil || strings.Contains(grant, " WITH GRANT OPTION") {
		return false
	}
	harmless := harmlessOnData
	if m[2] == "*" {
		harmless = harmlessEverywhere
	} else if privilege.Covers(m[3], "mysql") {
		return false
	}
	return !slices.ContainsFunc(strings.Split(m[1], ", "), func(right string) bool { return !slices.Contains(harmless, right) })
}
