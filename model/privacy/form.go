package privacy

import (
	"regexp"

	"github.com/galeratop/galeratop/model/sqltext"
)

// accountName matches an account in a normalised statement, where it has no quotes. It also matches user variables,
// which look the same.
var accountName = regexp.MustCompile(`\S*\s*@\s*[^@\s]\S*`)

// Form masks the account names in a normalised statement.
func Form(form string) string { return accountName.ReplaceAllString(sqltext.MaskLiterals(form), "?") }
