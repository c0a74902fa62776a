package privacy

import (
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// statementStart matches the start of a statement embedded in a sentence.
var statementStart = regexp.MustCompile(`(?i)\b(?:select\s|insert\s|replace\s+(?:into\s)?|update\s+\S+\s+(?:\S+\s+)?set\s|delete\s|` +
	`alter\s|create\s|drop\s|call\s|` +
	`with\s+\S+\s+as|load\s+data|set\s+@?\S+\s*=|execute\s|prepare\s|grant\s|revoke\s|kill\s+(?:query\s|connection\s)?\d|do\s+\S+\(|values\s*\(|xa\s|handler\s|explain\s|get_lock\()|/\*`)

// quotedAccount matches 'user'@'host' in server messages, even for accounts not seen before.
var quotedAccount = regexp.MustCompile("['`][^'`]*['`]@['`][^'`]*['`]")

// threadStart matches the start of a thread description and captures the account. The statement follows the next colon.
var threadStart = regexp.MustCompile(`\bthread \d+ of (.*?), \w+ `)

// ddlSummary matches a sentence that gives a schema change's verb, table and author. It has a user name but no
// literals, and real SQL never has this form.
var ddlSummary = regexp.MustCompile("^([^'\"`]*\\b)((?:ALTER|CREATE|DROP|TRUNCATE|RENAME|OPTIMIZE|REPAIR|" +
	"ANALYZE) [A-Z ]+ [^\\s'\"`]+)( by [^'\"`]+ on [^'\"`]*)$")

// rowError matches a server message that may quote row values, up to its first quote. Values are not escaped there,
// so no later quote can be trusted to end them.
var rowError = regexp.MustCompile(`\b(?:(?:Could not execute|Error executing|failed executing|caused different errors)\b.*?|Error|` +
	`Duplicate entry|value:|Query:) ?\B'`)

// cutRowError masks such a message from its first quote on.
func cutRowError(text string) string {
	if !strings.Contains(text, "'") { // the expression is slow to fail, and each snapshot has many such texts
		return text
	}
	if found := rowError.FindStringIndex(text); found != nil {
		return text[:found[1]-1] + "?"
	}
	return text
}

// unmarked redacts prose without marks, as in old recordings: it masks literals in what looks like a statement, and
// replaces known client accounts and hosts.
func (r *Redactor) unmarked(text string) string {
	if text == "" {
		return ""
	}
	out, ok := r.texts[text]
	if !ok {
		before, line, quotes := strings.Cut(cutRowError(text), model.LogQuote)
		if quotes && !statementStart.MatchString(before) && !threadStart.MatchString(before) { // in a statement, the words are a literal
			out = r.sentence(before) + model.LogQuote + r.LogLine(line)
		} else {
			out = r.sentence(cutRowError(text))
		}
		r.texts[text] = out
	}
	return out
}

// refusedLogins matches the title of that finding, and captures an account and a host that no recording has elsewhere.
var refusedLogins = regexp.MustCompile(`Logins are refused on .*?(?:, account (.+?))?(?:, from (\S+))?(?: \(.*\))?$`)

func (r *Redactor) sentence(text string) string {
	if who := refusedLogins.FindStringSubmatch(text); who != nil {
		r.User(who[1])
		r.Host(who[2])
	}
	if parts := ddlSummary.FindStringSubmatch(text); parts != nil {
		return r.replaceNames(parts[1]) + parts[2] + r.replaceNames(parts[3])
	}
	at := len(text)
	if found := threadStart.FindStringSubmatchIndex(text); found != nil {
		r.User(text[found[2]:found[3]])
		if colon := strings.Index(text[found[1]:], ": "); colon >= 0 {
			at = found[1] + colon + 2
		}
	}
	if found := statementStart.FindStringIndex(text[:at]); found != nil {
		at = found[0]
	}
	return r.replaceNames(quotedAccount.ReplaceAllString(text[:at], "?@?")) + r.masked(text[at:])
}

// masked masks a statement's literals but keeps node addresses, because advice can look like SQL: set read_only=ON on
// 10.0.0.2. Text with quotes or comments is masked as a whole.
func (r *Redactor) masked(text string) string {
	if strings.ContainsAny(text, "'\"`#") || strings.Contains(text, "/*") || strings.Contains(text, "--") {
		return sqltext.MaskLiterals(text)
	}
	words := strings.SplitAfter(text, " ")
	var out strings.Builder
	begin := 0
	for i, word := range words {
		if name := strings.TrimRight(word, " .,;:"); name != "" && (r.nodeNames[name] || r.nodeNames[model.WithoutPort(name)]) {
			out.WriteString(sqltext.MaskLiterals(strings.Join(words[begin:i], "")) + word)
			begin = i + 1
		}
	}
	return out.String() + sqltext.MaskLiterals(strings.Join(words[begin:], ""))
}

// maskStatements masks statements in prose that names no client.
func (r *Redactor) maskStatements(text string) string {
	text = cutRowError(text)
	if found := statementStart.FindStringIndex(text); found != nil && strings.ContainsAny(text[found[0]:], "'\"0123456789") {
		return text[:found[0]] + sqltext.MaskLiterals(text[found[0]:])
	}
	return text
}

const separators = " @,;()'\"`="

// textsKept bounds the cache of replaceNames.
const textsKept = 2048

// replaceNames replaces known accounts and hosts. Node names are kept, since most sentences are about nodes.
func (r *Redactor) replaceNames(text string) string {
	// Each snapshot repeats most texts of the last. A new name outdates the cache, and shows in the number of names.
	if names := len(r.users) + len(r.hosts) + len(r.nodeNames); names != r.replacedWith || len(r.replaced) > textsKept {
		r.replacedWith = names
		clear(r.replaced)
	}
	out, known := r.replaced[text]
	if !known {
		out = replaceWords(r.replaceLongNames(text), r.replaceWord)
		r.replaced[text] = out
	}
	return out
}

// replaceLongNames replaces the known accounts whose names are more than a word.
func (r *Redactor) replaceLongNames(text string) string {
	for _, name := range r.multiWordUsers {
		text = strings.ReplaceAll(text, name, r.users[name])
	}
	return text
}

func replaceWords(text string, replace func(word string) string) string {
	var out strings.Builder
	for len(text) > 0 {
		end := strings.IndexAny(text, separators)
		switch end {
		case 0:
			out.WriteByte(text[0])
			text = text[1:]
			continue
		case -1:
			end = len(text)
		}
		word := strings.TrimRight(text[:end], ".:")
		out.WriteString(replace(word))
		text = text[len(word):]
		out.WriteString(text[:end-len(word)])
		text = text[end-len(word):]
	}
	return out.String()
}

func (r *Redactor) replaceWord(word string) string {
	if r.nodeNames[word] || r.nodeNames[model.WithoutPort(word)] || word == "" {
		return word
	}
	if p, ok := r.users[word]; ok {
		return p
	}
	if p, ok := r.hosts[model.WithoutPort(word)]; ok {
		return p
	}
	return word
}

var opensQuote = regexp.MustCompile("\\B['\"`]")

// LogLine redacts an error log message. Logs nest quotes without escaping them, so everything from the first quote to
// the last is masked; to the end, if the last may have been cut off.
func (r *Redactor) LogLine(text string) string {
	const quotes = "'\"`"
	from, to := -1, -1
	for i := range len(text) {
		if strings.IndexByte(quotes, text[i]) < 0 {
			continue
		}
		if before := i > 0 && sqlscan.WordByte(text[i-1]); from < 0 && !before {
			from = i
		}
		if after := i+1 < len(text) && sqlscan.WordByte(text[i+1]); from >= 0 && i > from && !after {
			to = i
		}
	}
	switch {
	case to > 0 && !sqltext.HasCut(text[to:]) && !opensQuote.MatchString(text[to+1:]):
		text = text[:from] + "?" + text[to+1:]
	case from >= 0:
		text = text[:from] + "?"
	}
	return r.unmarked(bareClient.ReplaceAllStringFunc(text, r.maskClient))
}

// bareClient matches an address or an account without quotes: a line may name one that no snapshot has had. It takes
// in the slashes before a member's address.
var bareClient = regexp.MustCompile(`[\w.-]+@[\w.%-]+|(?://)?\b\d{1,3}(?:\.\d{1,3}){3}\b|` +
	`(?://\[)?\b[0-9a-f]{4}(?::[0-9a-f]{0,4}){2,7}`)

func (r *Redactor) maskClient(word string) string {
	if user, host, isAccount := strings.Cut(word, "@"); isAccount {
		if r.keepsNames {
			return "?" // it cannot be told from a customer's mail address
		}
		return r.User(user) + "@" + r.Host(host)
	}
	if strings.HasPrefix(word, "//") || r.nodeNames[word] {
		return word
	}
	return r.Host(word)
}

// Error redacts a server message by masking whatever it quotes, usually accounts. If it is unclear where a quote ends,
// all the rest is masked.
func (r *Redactor) Error(text string) string {
	if account, rest := r.cutAccount(text); account != "" {
		return account + r.Error(rest)
	}
	text = cutRowError(text)
	if before, line, ok := strings.Cut(text, model.LogQuote); ok && !strings.ContainsAny(before, "'\"`") {
		return r.replaceNames(before) + model.LogQuote + r.LogLine(line)
	}
	if !strings.ContainsAny(text, "'\"`") {
		return r.replaceNames(text)
	}
	var out strings.Builder
	for i := 0; i < len(text); {
		c := text[i]
		// An apostrophe inside a word does not open a quote.
		if (c != '\'' && c != '"' && c != '`') || (i > 0 && sqlscan.WordByte(text[i-1])) {
			out.WriteByte(c)
			i++
			continue
		}
		out.WriteByte('?')
		end := strings.IndexByte(text[i+1:], c)
		if end < 0 || !closesQuote(text[i+1:], end) {
			break
		}
		i += end + 2
	}
	return r.replaceNames(out.String())
}

// closesQuote reports whether the quote at end closes the text before it. It may open another instead: servers nest
// quotes without escaping them.
func closesQuote(text string, end int) bool {
	if end > 0 && strings.IndexByte(" (,=<>", text[end-1]) >= 0 || sqltext.HasCut(text[:end]) {
		return false
	}
	return end+1 == len(text) || !sqlscan.WordByte(text[end+1])
}
