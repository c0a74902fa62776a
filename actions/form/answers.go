package form

import (
	"cmp"
	"strings"

	"github.com/galeratop/galeratop/actions/steps"
)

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

// Meanings says what each of several answers does. It is empty for a question whose step explains them.
func Meanings(q *steps.Question) string {
	if q == nil || q.Does == nil || len(q.Answers) < 2 {
		return ""
	}
	parts := make([]string, len(q.Answers))
	for i, word := range q.Answers {
		parts[i] = word + " to " + cmp.Or(q.Does[word], q.Text)
	}
	return strings.Join(parts, ", ")
}
