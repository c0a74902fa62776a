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
		got := helpOn(t, question)
		hits := firstHits(got.Out + got.Err)
		isThere := func(answer string) bool { return strings.Contains(hits, strings.ReplaceAll(answer, "~", " ")) }
		if !slices.ContainsFunc(strings.Fields(answers), isThere) {
			missed = append(missed, question)
		}
	}
	t.Logf("of %d questions, these have no answer in the first three hits: %q", len(lines), missed)
	if len(missed) > len(lines)/4 {
		t.Error("want at most a quarter")
	}
}

// firstHits cuts a list after its third hit. The rows of symptoms, which have three hits below them, stay whole.
func firstHits(output string) string {
	if !strings.HasPrefix(output, "No page") {
		return output
	}
	lines := strings.SplitAfter(output, "\n")
	return strings.Join(lines[:min(len(lines), 1+3*2)], "")
}
