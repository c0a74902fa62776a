package secret

import (
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
)

// Line returns a line of a log, or of a program's output, up to the first option that can hold a secret.
func Line(text string) string {
	text = withoutUnknownValue(text)
	for end := 1; end < len(text); end++ {
		if text[end] != '=' && text[end] != ' ' {
			continue
		}
		name := text[wordStart(text, end):end]
		if givesValue(name, text[end:]) && isSecretInLine(name) {
			return text[:end] + " …"
		}
	}
	return text
}

func wordStart(text string, end int) int {
	for end > 0 && isInName(text[end-1]) {
		end--
	}
	return end
}

func isInName(c byte) bool {
	const caseBit = 0x20
	isLetter, isDigit := 'a' <= c|caseBit && c|caseBit <= 'z', '0' <= c && c <= '9'
	return isLetter || isDigit || c == '_' || c == '-'
}

// givesValue reports whether the rest of a line begins with the value of the name before it.
func givesValue(name, rest string) bool {
	return strings.HasPrefix(name, "--") || strings.HasPrefix(strings.TrimPrefix(rest, " "), "=")
}

// isSecretInLine leaves single words to sqltext: "token=5" in a statement names a column.
func isSecretInLine(name string) bool {
	const ofSSTScripts = "--auth"
	return name == ofSSTScripts || (strings.ContainsAny(name, "_-") && partOf(name) != nothing)
}

var (
	unknownOption = lazy.Regexp(`(unknown (?:variable|option) '[\w.-]+[= :])(.*)'`)
	harmlessValue = lazy.Regexp(`(?i)^(\d{1,3}|\d+[KMGT]|on|off)$`)
)

// withoutUnknownValue hides the value of an option that the server does not know. Its name may be mistyped, and so
// cannot tell whether that is a secret.
func withoutUnknownValue(line string) string {
	if !strings.Contains(line, "unknown ") {
		return line
	}
	if found := unknownOption().FindStringSubmatch(line); found == nil || harmlessValue().MatchString(found[2]) {
		return line
	}
	return unknownOption().ReplaceAllString(line, "${1}...'")
}

var toldValue = lazy.Regexp(`(\w+_\w+) (?:from|should be|is now) `)

// Stored returns a sentence that an earlier release has stored, up to the first value that it should have hidden.
func Stored(sentence string) string {
	for _, at := range toldValue().FindAllStringSubmatchIndex(sentence, -1) {
		if partOf(sentence[at[2]:at[3]]) != nothing {
			return sentence[:at[1]] + Hidden
		}
	}
	return sentence
}
