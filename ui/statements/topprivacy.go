package statements

import (
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/ui/console"
)

// accountName matches an account in a normalised statement, where it has no quotes. It also matches user variables,
// which look the same.
var accountName = regexp.MustCompile(`\S*\s*@\s*[^@\s]\S*`)

// DigestText returns a normalised statement, with account names masked in privacy mode.
func DigestText(e *console.Env, form string) string {
	if !e.Privacy {
		return form
	}
	words := strings.Fields(form)
	if len(words) > 2 && (words[0] == "grant" || words[0] == "revoke" || namesAccounts(words[1]) || namesAccounts(words[2])) {
		return words[0] + " " + words[1] + " ?"
	}
	return e.Query(accountName.ReplaceAllString(form, "?"))
}

// namesAccounts reports whether bare account names can follow word, as in CREATE USER, SET DEFAULT ROLE and SET
// PASSWORD.
func namesAccounts(word string) bool { return word == "user" || word == "role" || word == "password" }
