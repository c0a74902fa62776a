package privacy

import (
	"regexp"
	"strings"
)

// accountName matches an account in a normalised statement, where it has no quotes. It also matches user variables,
// which look the same.
var accountName = regexp.MustCompile(`\S*\s*@\s*[^@\s]\S*`)

// Form masks the account names in a normalised statement.
func Form(form string) string {
	words := strings.Fields(form)
	if len(words) <= 2 {
		return form
	}
	changesGrants := words[0] == "grant" || words[0] == "revoke"
	if changesGrants || namesAccounts(words[1]) || namesAccounts(words[2]) {
		return words[0] + " " + words[1] + " ?"
	}
	return accountName.ReplaceAllString(form, "?")
}

// namesAccounts reports whether bare account names can follow word, as in CREATE USER, SET DEFAULT ROLE and SET
// PASSWORD.
func namesAccounts(word string) bool { return word == "user" || word == "role" || word == "password" }
