package config

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/galeratop/galeratop/internal/textfile"
)

// textError is for a file that textfile has refused.
func textError(path string, err error) error {
	if errors.Is(err, textfile.ErrNUL) {
		return &Error{Where: path, What: err.Error(), Hint: "save it as UTF-8"}
	}
	return &Error{Where: path, What: err.Error()}
}

// isSpace is C's isspace, which the client uses, and the spaces that come along with text copied from a web page.
func isSpace(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(invisibleSpaces, r) }

// invisibleSpaces come with text that is pasted from a web page.
const invisibleSpaces = "\u200b\ufeff"

func isTypographicQuote(r rune) bool { return strings.ContainsRune("‘’‚“”„", r) }

// lookalike names the first character of a text that only looks like a space or a quote, or returns "".
func lookalike(text string) string {
	for _, r := range text {
		switch {
		case r > unicode.MaxASCII && isSpace(r):
			return fmt.Sprintf("a non-breaking or invisible space (%U)", r)
		case isTypographicQuote(r):
			return fmt.Sprintf("a typographic quote (%U)", r)
		}
	}
	return ""
}
