package model

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable reduces text from a server to one line that is safe for terminals, logs and file names. Control characters
// (including ESC) and white space become spaces, invisible and reordering characters are dropped, and invalid UTF-8
// becomes U+FFFD. Text longer than limit bytes is truncated at a character boundary and ends in an ellipsis; 0 means no
// limit.
func Printable(s string, limit int) string {
	cut := limit > 0 && len(s) > limit
	if cut {
		s = s[:limit]
		for n := 0; n < utf8.UTFMax && len(s) > 0; n++ {
			if r, size := utf8.DecodeLastRuneInString(s); r != utf8.RuneError || size != 1 {
				break
			}
			s = s[:len(s)-1]
		}
	}
	if IsPrintableASCII(s) {
		if cut {
			return s + "…"
		}
		return s
	}
	var b strings.Builder
	b.Grow(len(s) + len("…"))
	for _, r := range s {
		switch {
		case r == utf8.RuneError:
			b.WriteRune(utf8.RuneError)
		case unicode.IsControl(r) || unicode.Is(unicode.Z, r):
			b.WriteByte(' ')
		case unprintable(r):
		default:
			b.WriteRune(r)
		}
	}
	if cut {
		b.WriteString("…")
	}
	return b.String()
}

// IsPrintableASCII reports whether s contains only printable ASCII.
func IsPrintableASCII(s string) bool {
	for i := range len(s) {
		if s[i] < 0x20 || s[i] >= 0x7f {
			return false
		}
	}
	return true
}

// unprintable matches format characters (bidirectional controls, zero-width joiners, tags), private use, surrogates,
// unassigned code points, and combining marks, which can stack without limit.
func unprintable(r rune) bool {
	return unicode.In(r, unicode.Cf, unicode.Co, unicode.Cs, unicode.M, unicode.Variation_Selector) || !unicode.IsGraphic(r)
}

// PrintableLines is like Printable but keeps line breaks and expands tabs, for statements and JSON plans.
func PrintableLines(s string, limit int) string {
	cut := limit > 0 && len(s) > limit
	if cut {
		s = s[:limit]
	}
	lines := strings.Split(strings.ReplaceAll(s, "\r\n", "\n"), "\n")
	for i, line := range lines {
		last := cut && i == len(lines)-1
		switch line = strings.ReplaceAll(line, "\t", "    "); {
		case last && line != "":
			// One byte more than the limit, so that Printable cuts at a character.
			lines[i] = Printable(line+" ", len(line))
		case last:
			lines[i] = "…"
		default:
			lines[i] = Printable(line, 0)
		}
	}
	return strings.Join(lines, "\n")
}
