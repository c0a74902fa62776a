package manual

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

func TestRenderedPagesFitAndLoseNoWord(t *testing.T) {
	Files = os.DirFS("../../..")
	if len(Pages()) == 0 {
		t.Fatal("there are no pages")
	}
	fenced, word := regexp.MustCompile("(?ms)^ *```.*?^ *```$"), regexp.MustCompile(`\pL{4,12}`)
	unprinted := regexp.MustCompile("!\\[.*|\\]\\([^)]*\\)|```\\w*|<a id.*?>|(?m:^\\|.*\n\\|-)")
	for _, name := range Pages() {
		page, _ := Page(name)
		for line := range strings.Lines(Render(fenced.ReplaceAllString(page, ""), 80)) {
			tooLong := ansi.StringWidth(line) > 80 && len(strings.Fields(line)) > 2
			if tooLong || strings.Contains(line, "](") || strings.HasPrefix(line, "|") {
				t.Errorf("%s: %s", name, line)
			}
		}
		text := Render(page, 120)
		for _, w := range word.FindAllString(unprinted.ReplaceAllString(page, " "), -1) {
			if !strings.Contains(text, w) {
				t.Errorf("%s: %q is lost", name, w)
			}
		}
	}
}

func TestCodeIsNotTakenForMarkup(t *testing.T) {
	if got := plain("**Run** `GRANT x ON *.* TO a*b*` *now*"); got != "Run GRANT x ON *.* TO a*b* now" {
		t.Error(got)
	}
}
