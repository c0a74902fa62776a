package ddlimpact

import (
	"errors"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/quote"
)

var errNotPlain = errors.New("galeratop would have to run an expression of the file that has a subquery, a variable or a rare function")

// identifier avoids \pL, whose tables every command would build at its start.
const identifier = "(?-i:[a-zA-Z_[:^ascii:]][\\w$[:^ascii:]]*|`[^`]+`)"

// conditionToken has a group each for an operator, a constant and a column. Strings are those that end at the same place in
// every sql_mode, and hold no placeholder.
var conditionToken = lazy.Regexp(`(?i)^\s*(?:` +
	`(<=>|<>|<<|>>|[<>!]=|[-+*/%=<>(),]|(?:and|or|not|in|is|like|between|case|when|then|else|end)\b|` +
	`(?:abs|char_length|coalesce|concat|concat_ws|date|floor|if|ifnull|json_valid|left|length|lower|md5|nullif|replace|right|round|` +
	`sha1|substr|substring|substring_index|trim|upper|year)\()|` +
	`('(?:[^'\\{]|'')*'|\d+(?:\.\d+)?\b|(?:now|curdate|uuid|unix_timestamp)\(\)|` +
	`(?:current_(?:date|time|timestamp|user)|utc_(?:date|time|timestamp)|localtime|localtimestamp)\b(?:\(\))?|` +
	`(?:null|true|false|unknown|interval \d+ (?:minute|hour|day|week|month|year))\b)|` +
	`(?:` + identifier + `\.)?(` + identifier + `))`)

// plainCondition writes a WHERE anew, from tokens that cannot call anything: a function of the file's author must not run
// with our account. It also returns the columns.
func plainCondition(where string) (sql string, columns []string, err error) {
	var tokens []string
	depth, afterOperand := 0, false
	for rest := strings.TrimSpace(where); rest != ""; {
		m := conditionToken().FindStringSubmatch(rest)
		if m == nil {
			return "", nil, errNotPlain
		}
		rest = rest[len(m[0]):]
		token, operand := m[1]+m[2], m[1] == ""
		if m[3] != "" {
			columns = append(columns, strings.Trim(m[3], "`"))
			token = quote.Name(columns[len(columns)-1])
		}
		depth += strings.Count(m[1], "(") - strings.Count(m[1], ")")
		if depth < 0 || (afterOperand && (operand || token == "(")) {
			return "", nil, errNotPlain
		}
		tokens, afterOperand = append(tokens, token), operand || strings.EqualFold(token, "end") // END() would be a stored function
	}
	if depth != 0 {
		return "", nil, errNotPlain
	}
	return strings.Join(tokens, " "), columns, nil
}
