package sqltext

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

// accountFinder follows the words of a statement, to find the accounts that have neither quotes nor a host.
type accountFinder struct {
	verb, last string // in lower case
	other      bool   // the statement can have nothing to do with accounts
	object     string // the word that says what the verb is about, once it has passed
	listed     bool   // the rest of the statement is about accounts
}

// What accountFinder.last holds within DEFINER = user@host.
const beforeDefiner, afterDefiner = "definer=", "definer=?"

var (
	dataVerbs = strings.Fields("select insert update delete replace with")
	// accountVerbs may also begin a statement within another, as in a procedure or after SET STATEMENT.
	accountVerbs = strings.Fields("create alter drop rename show set kill grant revoke")
	// beforeStatement are the keywords that such a statement can follow.
	beforeStatement = strings.Fields("for begin atomic then else do loop repeat")
	// modifiers can stand between a verb and its object.
	modifiers = strings.Fields("or replace create default soft hard connection query")
	// MariaDB's digests have SYSTEM_USER for USER.
	accountObjects = strings.Fields("user system_user role grants password")
	// accountWords are the usual keywords in a list of accounts.
	accountWords = strings.Fields(`account admin all as by current_role current_user exists expire for from grant
		identified if lock none not option password privileges require role ssl to unlock using via with`)
)

// isAccount takes the next word or quoted name, and the text after it.
func (a *accountFinder) isAccount(word, rest string) bool {
	if a.other {
		return false
	}
	word, last := strings.ToLower(word), a.last
	a.last = word
	switch {
	case a.listed:
		return !slices.Contains(accountWords, word)
	case a.verb == "grant":
		a.listed = word == "to" || last == "proxy"
	case a.verb == "revoke":
		a.listed = word == "from" || last == "proxy"
	case a.verb == "" || a.nests(word, last):
		grants := word == "grant" || word == "revoke"
		*a = accountFinder{verb: word, other: slices.Contains(dataVerbs, word), listed: grants && namesRoles(rest)}
	case last == beforeDefiner && !slices.Contains(accountWords, word):
		a.last = beforeDefiner
		return true
	case a.object == "" && slices.Contains(accountVerbs, a.verb) && !slices.Contains(modifiers, word):
		a.object, a.listed = word, slices.Contains(accountObjects, word)
	}
	return false
}

// nests reports whether a word begins a statement within the present one. The columns that a table drops, or that an
// UPDATE sets, may be called role or password.
func (a *accountFinder) nests(word, last string) bool {
	switch {
	case a.object == "table", a.verb == "show":
		return false
	case word == "set":
		return slices.Contains(beforeStatement, last)
	}
	return slices.Contains(accountVerbs, word)
}

// namesRoles reports whether the rest of a GRANT or REVOKE lists roles. Privileges are ON something.
func namesRoles(rest string) bool {
	for t := range withEscapes.Tokens(rest) {
		if t.Text == ";" {
			break
		}
		if t.Kind == sqlscan.Word && strings.EqualFold(t.Text, "on") {
			return false
		}
	}
	return true
}

// symbol takes a token that is neither a word nor blank.
func (a *accountFinder) symbol(text string) {
	switch {
	case text == ";":
		*a = accountFinder{}
	case text == "=" && a.last == "definer", text == "@" && a.last == afterDefiner:
		a.last = beforeDefiner
	case text == placeholder && a.last == beforeDefiner:
		a.last = afterDefiner
	default:
		a.last = ""
		if a.verb != "" {
			a.object = cmp.Or(a.object, text) // SET @user names a variable
		}
	}
}
