package table

import (
	"errors"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode"

	"github.com/galeratop/galeratop/terms"
)

// Filter is what the user typed after "/": a regular expression that a row must
// match, or with a leading "!" must not. Without a capital letter it ignores
// case.
type Filter struct {
	typed  string
	re     *regexp.Regexp
	invert bool
	Terms  *terms.Filter // set instead of re for thread filters
}

// NewThreadFilter parses a filter with terms.Parse. Blank text yields nil.
func NewThreadFilter(typed string) (*Filter, error) {
	terms, err := terms.Parse(typed)
	if err != nil || terms.Empty() {
		return nil, err
	}
	return &Filter{typed: typed, Terms: terms}, nil
}

// NewFilter parses a regular expression filter. Empty text yields nil.
func NewFilter(typed string) (*Filter, error) {
	pattern, invert := strings.CutPrefix(typed, "!")
	if pattern == "" {
		return nil, nil //nolint:nilnil // no filter is a valid one
	}
	if strings.IndexFunc(pattern, unicode.IsUpper) < 0 {
		pattern = "(?i)" + pattern
	}
	re, err := regexp.Compile(pattern)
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
