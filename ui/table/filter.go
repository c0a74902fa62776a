package table

import (
	"cmp"
	"errors"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode"

	"github.com/galeratop/galeratop/model/threadfilter"
)

// Filter is what the user typed after "/": a regular expression that a row must
// match, or with a leading "!" must not. Without a capital letter it ignores
// case.
type Filter struct {
	typed  string
	re     *regexp.Regexp
	invert bool
	Terms  *threadfilter.Filter // set instead of re for thread filters
}

// NewThreadFilter parses a filter with threadfilter.Parse, or else as plain text. Blank text yields nil.
func NewThreadFilter(typed string) (*Filter, error) {
	parsed, err := threadfilter.Parse(typed)
	if err != nil && !meansSyntax.MatchString(typed) {
		parsed, err = threadfilter.Parse(`"` + strings.ReplaceAll(asText(typed), `"`, `""`) + `"`)
	}
	if err != nil || parsed.Empty() {
		return nil, err
	}
	return &Filter{typed: typed, Terms: parsed}, nil
}

// meansSyntax matches a filter that is meant as conditions or as a pattern, so that an error is reported.
var meansSyntax = regexp.MustCompile(`^\s*([!"(\[^]|\w+[:=<>!])|\s!?[a-z]+:`)

var value = regexp.MustCompile(`\b\d+\b|'[^']*'`)

// asText returns a pattern for the words of a text, with any white space between them. A value also matches the
// placeholder of a digest.
func asText(text string) string {
	words := strings.Fields(regexp.QuoteMeta(cmp.Or(strings.TrimRight(text, "; "), text)))
	for i, word := range words {
		words[i] = value.ReplaceAllString(word, `(?:$0|\?)`)
	}
	return "(?i:" + strings.Join(words, `\s+`) + ")"
}

// NewFilter parses a regular expression, or plain text. Empty text yields nil.
func NewFilter(typed string) (*Filter, error) {
	pattern, invert := strings.CutPrefix(typed, "!")
	if pattern == "" {
		return nil, nil //nolint:nilnil // no filter is a valid one
	}
	text := asText(pattern)
	if strings.IndexFunc(pattern, unicode.IsUpper) < 0 {
		pattern = "(?i)" + pattern
	}
	re, err := regexp.Compile(pattern)
	switch {
	case err == nil && strings.Contains(strings.TrimSpace(typed), " "): // "select * from" is a valid pattern too
		re, err = regexp.Compile(text + "|" + pattern)
	case err != nil && !meansSyntax.MatchString(typed):
		re, err = regexp.Compile(text)
	}
	if err != nil {
		if bad := (*syntax.Error)(nil); errors.As(err, &bad) {
			return nil, errors.New(bad.Code.String())
		}
		return nil, err
	}
	return &Filter{typed: typed, re: re, invert: invert}, nil
}

// String returns the filter as typed.
func (f *Filter) String() string {
	if f == nil {
		return ""
	}
	return f.typed
}

func (f *Filter) pass(text string) bool {
	return f == nil || f.re == nil || f.re.MatchString(text) != f.invert
}
