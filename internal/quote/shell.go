package quote

import (
	"strings"
	"unicode"
)

const plainInShell = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:@%+,"

// Shell returns text as one word for a POSIX shell.
func Shell(word string) string {
	if IsShellWord(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// IsShellWord reports whether a word needs no quoting in any shell. "=" is safe only in an option; elsewhere it could
// be an assignment.
func IsShellWord(word string) bool {
	if strings.HasPrefix(word, "-") {
		return strings.Trim(word, plainInShell+"=") == ""
	}
	return word != "" && strings.Trim(word, plainInShell) == ""
}

// ShellLine formats a command as a person would type it.
func ShellLine(argv []string) string {
	words := make([]string, len(argv))
	for i, word := range argv {
		words[i] = Shell(word)
		// After the program, "=" assigns nothing.
		if i > 0 && strings.IndexByte(word, '=') > 0 && strings.Trim(word, plainInShell+"=") == "" {
			words[i] = word
		}
	}
	return strings.Join(words, " ")
}

// Command is a command line that has been split.
type Command struct {
	Words []string
	// Syntax is the first character that a shell would act on, such as | or $. It is 0 if there is none.
	Syntax rune
	// Unclosed is set if the line ends inside quotes, or with a backslash. The last word then has the rest of it.
	Unclosed bool
}

// SplitShell splits a line at white space and at each of the separators, unless they are quoted. It expands nothing.
// Unlike in a shell, a backslash within double quotes escapes any character, as it does for systemd.
func SplitShell(line, separators string) Command {
	s := shellSplitter{separators: separators}
	for _, r := range line {
		s.take(r)
	}
	s.endWord()
	s.Unclosed = s.within != 0 || s.escaped
	return s.Command
}

type shellSplitter struct {
	Command
	separators      string
	word            strings.Builder
	within          rune // the quote that is open
	inWord, escaped bool
}

func (s *shellSplitter) take(r rune) {
	if s.Syntax == 0 && s.isSyntax(r) {
		s.Syntax = r
	}
	switch {
	case s.escaped:
		s.escaped = false
		if r != '\n' { // the line only goes on
			s.add(r)
		}
	case r == '\\' && s.within != '\'':
		s.escaped = true
	case s.within != 0 && r == s.within:
		s.within = 0
	case s.within != 0:
		s.add(r)
	case r == '\'', r == '"':
		s.within, s.inWord = r, true
	case unicode.IsSpace(r), strings.ContainsRune(s.separators, r):
		s.endWord()
	default:
		s.add(r)
	}
}

func (s *shellSplitter) isSyntax(r rune) bool {
	switch {
	case s.escaped, s.within == '\'':
		return false
	case s.within == '"':
		return r == '$' || r == '`'
	}
	return strings.ContainsRune("|;&<>()*?~#!\n$`", r)
}

func (s *shellSplitter) add(r rune) {
	s.word.WriteRune(r)
	s.inWord = true
}

func (s *shellSplitter) endWord() {
	if s.inWord {
		s.Words = append(s.Words, s.word.String())
	}
	s.word.Reset()
	s.inWord = false
}
