package errorlog

import (
	"strings"
	"time"
)

// Viewers of pods' logs put words of their own before each line: a time in the user's locale, or the pod and its container.
// There are too many forms to know, so such a prefix is whatever stands before a server's time and level.

// Bounds of a prefix, and of how many are remembered.
const (
	maxPrefix      = 160
	maxPrefixWords = 8
	maxPrefixes    = 64
)

// cutViewer removes a viewer's prefix. For lines without a time, it remembers how many words the prefix has that begins
// with a certain word.
func (u *unwrapper) cutViewer(text string) (rest, pod string, ok bool) {
	first := firstWord(text)
	if first == "" || strings.HasSuffix(first, ":") { // a program that quotes a line
		return text, "", false
	}
	words, known := u.prefixes[first]
	rest = text
	for cut := 1; cut <= maxPrefixWords && len(text)-len(rest) < maxPrefix; cut++ {
		if _, rest, ok = strings.Cut(strings.TrimLeft(rest, " "), " "); !ok {
			break
		}
		if known && cut == words {
			return rest, podNamed(first), true
		}
		if ByServer(rest) {
			u.remember(first, cut)
			return rest, podNamed(first), true
		}
	}
	return text, "", false
}

func (u *unwrapper) remember(first string, words int) {
	if u.prefixes == nil || len(u.prefixes) >= maxPrefixes {
		u.prefixes = map[string]int{}
	}
	u.prefixes[strings.Clone(first)] = words
}

// ByServer reports whether a text begins with a time and a level.
func ByServer(text string) bool {
	_, rest, timed := cutStamp(text, time.UTC)
	if !timed {
		return false
	}
	_, _, ok := cutLevel(rest)
	return ok
}

// podNamed returns a word that is named like a pod of a StatefulSet, or "".
func podNamed(word string) string {
	name := strings.TrimRight(word, "0123456789")
	if name == word || !strings.HasSuffix(name, "-") || isDigit(word[0]) {
		return ""
	}
	return word
}
