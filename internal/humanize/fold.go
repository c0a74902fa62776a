package humanize

// ContainsFold is strings.Contains, ignoring ASCII case; part must be in lower case.
func ContainsFold(text, part string) bool {
	first, last := part[0], len(text)-len(part)
	var small byte // the ASCII case bit
	if first >= 'a' && first <= 'z' {
		small = 'a' - 'A'
	}
	for i := 0; i <= last; i++ {
		if text[i]|small == first && sameFold(text[i:], part) {
			return true
		}
	}
	return false
}

func sameFold(text, part string) bool {
	for i := 1; i < len(part); i++ {
		if Lower(text[i]) != part[i] {
			return false
		}
	}
	return true
}

// Lower returns an ASCII letter in lower case.
func Lower(c byte) byte {
	if c >= 'A' && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}
