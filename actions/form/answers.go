package form

import "strings"

// Answers says what may be typed at a question. Of the answers beside its own words, it offers only the first.
func Answers(words string, answers []string) string {
	switch {
	case words == "":
		return strings.Join(answers, " or ")
	case len(answers) > 0 && answers[0] != words:
		return answers[0] + " or " + words
	}
	return words
}
