// Package secret says which settings can hold a credential, and removes it. Whatever reads a variable, an option file,
// a command line or a log asks here. Start at Value. The secrets that SQL's own grammar announces are in sqltext.
package secret

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Hidden stands for a secret.
const Hidden = "********"

// part is the part of a setting's value that can be a credential.
type part int

const (
	nothing     part = iota
	whole            // a password, a token or a key
	arguments        // of a command
	urlSecrets       // the account, and all after the host: the path of a webhook is its password
	inStatement      // whatever SQL announces
)

// endings go by a name's last words, so that they also cover plugins and releases that we do not know.
var endings = map[part][]string{
	whole: {
		"password", "password1", "password2", "password3", "passwd", "pass", "pwd", "passphrase", "secret", "token",
		"credentials", "pin", "filekey", "sst_auth", "key_data", "secret_id", "role_id",
		"access_key", "account_key", "api_key", "encrypt_key", "encryption_key", "secret_key",
	},
	arguments:   {"cmd", "command", "opts"},
	urlSecrets:  {"url", "uri", "proxy"},
	inStatement: {"init_connect", "init_slave", "init_replica"},
}

// abbreviations are the shortest forms of secret options that MariaDB accepts.
var abbreviations = []string{
	"file_key_management_filek", "hashicorp_key_management_to", "report_pa", "s3_ac", "s3_se", "ssl_pa", "wsrep_sst_au",
}

// switches only look like secrets.
var switches = []string{"disconnect_on_expired_password", "mysql_native_password", "mysql_old_password"}

// partOf takes a name in any spelling that a server does.
func partOf(name string) part {
	name = strings.ReplaceAll(strings.ToLower(strings.Trim(name, "- \t")), "-", "_")
	name = strings.TrimPrefix(strings.TrimPrefix(name, "loose_"), "plugin_")
	if slices.Contains(switches, name) {
		return nothing
	}
	if slices.ContainsFunc(abbreviations, func(short string) bool { return strings.HasPrefix(name, short) }) {
		return whole
	}
	endsWith := func(ending string) bool {
		rest, found := strings.CutSuffix(name, ending)
		return found && (rest == "" || strings.HasSuffix(rest, "_") || strings.HasSuffix(rest, "."))
	}
	for _, p := range []part{whole, arguments, urlSecrets, inStatement} {
		if slices.ContainsFunc(endings[p], endsWith) {
			return p
		}
	}
	return nothing
}

// Is reports whether the whole value of a variable or option is a credential.
func Is(name string) bool { return partOf(name) == whole }

var urlParts = lazy.Regexp(`(?s)^(\w+://)?(.*@)?([^/?#]*/?)(.*)$`)

// Value returns the value of a variable or option without its secrets. An empty one stays empty.
func Value(name, value string) string {
	if value == "" {
		return ""
	}
	switch partOf(name) {
	case whole:
		return Hidden
	case arguments:
		return withoutArguments(value)
	case urlSecrets:
		found := urlParts().FindStringSubmatch(value)
		return found[1] + standIn(found[2], Hidden+"@") + found[3] + standIn(found[4], Hidden)
	case inStatement:
		return sqltext.HideSecrets(value)
	default:
		return value
	}
}

func standIn(text, mask string) string {
	if text == "" {
		return ""
	}
	return mask
}

func withoutArguments(command string) string {
	program, rest, _ := strings.Cut(strings.TrimSpace(command), " ")
	if strings.HasPrefix(program, "-") || strings.ContainsAny(program, "=\t") { // it begins with an option or a variable
		return Hidden
	}
	return program + standIn(rest, " "+Hidden)
}

// IsMasked reports whether Value has removed something from a value.
func IsMasked(value string) bool { return strings.Contains(value, Hidden) }

// InArgument reports whether a word of a command line, such as --name=value, has a secret.
func InArgument(word string) bool {
	name, value, _ := strings.Cut(word, "=")
	return Is(name) || Value(name, value) != value
}
