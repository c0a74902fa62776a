// Package collation says which texts a server may take for equal. It errs towards equality.
package collation

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// plainLetters are those that Unicode's collation takes for others, although they do not decompose.
var plainLetters = strings.NewReplacer(
	"ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "đ", "d", "ð", "d", "ł", "l", "ħ", "h", "ς", "σ", "ı", "i",
)

// IgnoresAccents is also true for a collation that is not known.
func IgnoresAccents(name string) bool {
	return !strings.HasSuffix(name, "_bin") && !strings.Contains(name, "_as_")
}

// Loose returns UTF-8 text without its case, accents and padding. ASCII only loses the first and the last.
func Loose(text string) string {
	return plainLetters.Replace(strings.TrimRight(strings.Map(base, norm.NFKD.String(text)), " "))
}

func base(r rune) rune {
	switch {
	case unicode.In(r, unicode.Mn, unicode.Cf):
		return -1
	case 'ァ' <= r && r <= 'ヶ':
		return r - 'ァ' + 'ぁ'
	case unicode.IsDigit(r): // each script has its ten in a row
		zero := r
		for unicode.IsDigit(zero - 1) {
			zero--
		}
		return '0' + (r-zero)%10
	}
	return unicode.ToLower(r)
}
