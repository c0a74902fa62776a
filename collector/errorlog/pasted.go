package errorlog

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lazy"
)

// What a log goes through on its way into a ticket. None of this is applied to a log that comes from its host: there,
// such marks are part of a statement or a row.

var (
	// marksBefore are those of a quote, a list, code or bold type.
	marksBefore = lazy.Regexp("^(?:[ \t]*(?:>+ ?|[-*] |`+|\\{\\{|\\{(?:code|noformat|quote)[^}]*}|\\[code]))+")
	marksAfter  = lazy.Regexp("(?:```|}}|\\{(?:code|noformat|quote)}|\\[/code])$")
	bold        = lazy.Regexp(`(^|\s)\*\*([^*].*?[^*\s])\*\*`)
	htmlTag     = lazy.Regexp(`</?(?:a|b|i|p|br|em|li|div|pre|code|font|span|strong|blockquote)(?: [^<>]*)?/?>`)
	// grepPrefix is a file, a line number, or both.
	grepPrefix = lazy.Regexp(`^(?:([\w./-]*(?:log|\.err|\.txt|/messages)[.\d]*(?:gz)?)[:-])?(\d+[:-])?`)

	plainType = strings.NewReplacer(
		"&lt;", "<", "&gt;", ">", "&amp;", "&", "&quot;", `"`, "&apos;", "'", "&#39;", "'", "&#039;", "'",
		"&#x27;", "'", "&#34;", `"`, "&#91;", "[", "&#93;", "]", "&nbsp;", " ", "\u00a0", " ", "\u200b", "",
		"‘", "'", "’", "'", "“", `"`, "”", `"`, "→", "->", "–", "--", `\[`, "[", `\]`, "]", `\_`, "_",
	)
)

// unmark takes off a line what a ticket or a mail has added. Cheap tests keep most lines from the expressions.
func unmark(text string) string {
	if strings.HasPrefix(text, `{"`) {
		return text // JSON has escapes and quotes of its own
	}
	has := func(c byte) bool { return strings.IndexByte(text, c) >= 0 }
	if has('<') {
		text = htmlTag().ReplaceAllString(text, "")
	}
	if has('&') || has('\\') || has("‘"[0]) || has("\u00a0"[0]) {
		text = plainType.Replace(text)
	}
	if has('*') && strings.Contains(text, "**") {
		text = bold().ReplaceAllString(text, "$1$2")
	}
	if bare := strings.TrimSpace(text); bare != "" && !isDigit(bare[0]) && strings.IndexByte(">-*`{[", bare[0]) >= 0 {
		text = text[len(marksBefore().FindString(text)):]
	}
	if text != "" && strings.IndexByte("`}]", text[len(text)-1]) >= 0 && text[0] != '{' { // JSON keeps its braces
		text = marksAfter().ReplaceAllString(text, "")
		if strings.Count(text, "`")%2 == 1 {
			text = strings.TrimSuffix(text, "`")
		}
	}
	return text
}

// runOn matches the start of a server's line that a web page has joined to the one before.
var runOn = lazy.Regexp(`^ 20\d\d-\d\d-\d\d[T ] ?[\d:.Z+-]+ \d+ \[(Note|Warning|ERROR|System)] `)

// nextLineIn returns where a server's line ends that has another run on to it, or 0.
func nextLineIn(text string) int {
	if text == "" || !isDigit(text[0]) {
		return 0
	}
	for at := strings.IndexByte(text, ']'); at >= 0; at++ {
		next := strings.Index(text[at:], " 20")
		if next < 0 {
			break
		}
		at += next
		quoted := strings.IndexByte("]:", text[at-1]) >= 0 // a wrapper or a script passes that line on
		if !quoted && runOn().MatchString(text[at:]) {
			return at
		}
	}
	return 0
}

// cutGrep removes what grep puts before a line.
func cutGrep(text string) (rest, file string, ok bool) {
	if word := firstWord(text); word == "" || (!isDigit(word[0]) && !strings.ContainsAny(word, "./")) {
		return text, "", false
	}
	m := grepPrefix().FindStringSubmatch(text)
	if m[1] != "" && ByServer(text[len(m[1])+1:]) { // the year is no line number
		return text[len(m[1])+1:], m[1], true
	}
	rest = text[len(m[0]):]
	_, _, timed := cutStamp(rest, time.UTC)
	// "05:28:14 UTC" and the "0: " of a view's member begin like a line number too.
	own := m[1] == "" && !timed && (rest == "" || isDigit(rest[0]) || isUUID(strings.Trim(firstWord(rest[1:]), ",")))
	return rest, m[1], m[0] != "" && !own
}

// cutDown reads a line whose level stands behind the rest of a time or an unknown prefix, or is lost.
func cutDown(text string) Line {
	for i := 1; i < min(len(text), maxPrefix) && !isShellTrace(text); i++ {
		if text[i] == '[' && text[i-1] == ' ' {
			if level, rest, ok := cutLevel(text[i:]); ok {
				return Line{Level: level, Text: rest}
			}
		}
	}
	asError := Line{Level: Error, Text: text}
	if containsAny(text, []string{"WSREP: ", "InnoDB: ", "mysqld: ", "mariadbd: "}) {
		// Only a root: the text that comes with every failed assertion speaks of corruption.
		if c := Match(asError); (c != nil && c.Rank == Root) || strings.Contains(text, "InnoDB: Error: ") {
			return asError
		}
	}
	return Line{Level: levelInside(text), Text: text}
}

// rewind closes the run at a line that is older than its first: another log follows, as of a pod's other container.
func (p *reader) rewind(l *Line) {
	r := p.run
	if r == nil || r.scripted || !r.Start.Stamped || !l.Stamped || l.File != "" || !l.At.Before(r.Start.At) {
		return
	}
	_, before := l.At.Add(-time.Hour).Zone()
	_, after := l.At.Add(time.Hour).Zone()
	sameClock := before == after && l.At.Location() == r.Start.At.Location() // summer time repeats an hour
	if sameClock && r.Start.At.Sub(l.At) > windDown {
		p.endView()
		p.closeRun()
		p.extent.Rewound = true
	}
}
