package sqltext

import (
	"regexp"
	"strings"
)

// hidden replaces a secret.
const hidden = "********"

// secretText matches the text just before a secret. It covers the statements that servers hide from their own logs
// (MySQL manual, "Passwords and Logging"), plus similarly named columns and keys, and credentials in URLs.
var secretText = regexp.MustCompile(`(?is)` + strings.Join([]string{
	// CREATE USER, ALTER USER, GRANT
	`\bidentified` + gap + `(?:by|via|with|as|using)\b`,
	// SET PASSWORD FOR ..., whatever follows
	`\bset` + gap + `password\b`,
	// MASTER_PASSWORD = '...', PASSWORD('...'), "password": "...", password LIKE '...'
	`(?:passwo?r?d|pwd|passphrase|secret|sst_auth|(?:api|access|private|encryption)_?key|auth_string)\w*[` + "`" + `'"\\\])]*` +
		gap + `(?::=|:|=|<=>|<>|!=|\(|\)?` + gap + `(?:not` + gap + `)?(?:like|in|r?like|regexp)\b|['"]|[xn]'|0x)`,
	// AES_ENCRYPT(text, key) and its relatives
	`\b(?:aes|des)_(?:en|de)crypt` + gap + `\(`,
	// CONNECTION = 'mysql://user:secret@host/...'
	`\bconnection` + gap + `=?` + gap + `['"]`,
	`\w://[^\s/'":]*:`,
}, "|"))

// gap matches white space and comments.
const gap = `(?:\s|/\*.*?\*/)*`

// secretWords is a cheap prefilter: every match of secretText contains one, and most statements contain none.
var secretWords = byFirst(
	"identified", "passw", "passphrase", "pwd", "secret", "sst_auth", "auth_string", "_key", "apikey", "accesskey",
	"privatekey", "encryptionkey", "_encrypt", "_decrypt", "connection", "://",
)

// wordIndex finds words by their first letter, in both cases.
type wordIndex struct {
	first  [256][]string
	second [256]uint32 // the letterBit of each second letter, which rules out most places in a text without a branch per word
}

// letterBit is the same for both cases of a letter. Other characters share it.
func letterBit(c byte) uint32 { return 1 << (c % 32) }

// byFirst indexes lower-case words of at least two letters.
func byFirst(words ...string) (index wordIndex) {
	add := func(first byte, word string) {
		index.first[first] = append(index.first[first], word)
		index.second[first] |= letterBit(word[1])
	}
	for _, w := range words {
		add(w[0], w)
		if upper := strings.ToUpper(w[:1])[0]; upper != w[0] {
			add(upper, w)
		}
	}
	return index
}

// HideSecrets truncates a statement at its first password, key or credential. The collector applies it to every
// statement it reads, so no snapshot, recording or screen holds one. Secrets listed apart from their column names
// (INSERT ... VALUES) cannot be recognised; MaskLiterals hides those.
func HideSecrets(sql string) string {
	if !mentions(sql, &secretWords) {
		return sql
	}
	for from := 0; from < len(sql); {
		at := secretText.FindStringIndex(sql[from:])
		if at == nil {
			return sql
		}
		end := from + at[1]
		rest := strings.TrimLeft(sql[end:], " \t\n)")
		switch {
		case rest == "" || rest == "…" || strings.HasPrefix(rest, hidden):
			return sql
		case rest[0] == '?': // a placeholder is no secret
			from = end
			continue
		}
		return strings.TrimRight(sql[:end], " '\"") + " " + hidden
	}
	return sql
}

// mentions reports whether text contains one of the words, ignoring case.
func mentions(text string, words *wordIndex) bool {
	for i := range len(text) - 1 {
		if words.second[text[i]]&letterBit(text[i+1]) == 0 {
			continue
		}
		for _, w := range words.first[text[i]] {
			if beginsWithFold(text[i:], w) && mayAnnounce(w, text[i+len(w):]) {
				return true
			}
		}
	}
	return false
}

// beginsWithFold ignores case. It looks at the last letter first, which rules out nearly all at little cost.
func beginsWithFold(text, word string) bool {
	const caseBit = 0x20
	last := len(word) - 1
	return last < len(text) && text[last]|caseBit == word[last]|caseBit && strings.EqualFold(text[:len(word)], word)
}

// mayAnnounce reports whether a secret may follow a word. Error logs are full of "connection", which announces one only
// before a comment, an equals sign or a quote.
func mayAnnounce(word, rest string) bool {
	if word != "connection" {
		return true
	}
	rest = strings.TrimSpace(rest)
	return rest != "" && strings.ContainsAny(rest[:1], `/='"`)
}
