package cli

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// The manual changes, so single questions may be missed.
func TestHelpAnswersPlainQuestions(t *testing.T) {
	file, err := os.ReadFile("testdata/questions.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(file)), "\n")[1:]
	var missed []string
	for _, line := range lines {
		question, answers, _ := strings.Cut(line, " => ")
		hit := firstHit(helpOn(t, question).Out)
		isThere := func(answer string) bool { return strings.Contains(hit, strings.ReplaceAll(answer, "~", " ")) }
		if !slices.ContainsFunc(strings.Fields(answers), isThere) {
			missed = append(missed, question)
		}
	}
	t.Logf("of %d questions, these do not have their answer first: %q", len(lines), missed)
	if len(missed) > len(lines)/5 {
		t.Error("want at most a fifth")
	}
}

// firstHit returns the first two lines of an answer: its topic, and the description if it is a flag, key or column.
func firstHit(output string) string {
	lines := strings.SplitAfter(output, "\n")
	return strings.Join(lines[:min(len(lines), 2)], "")
}
