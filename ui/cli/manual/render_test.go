package manual

import (
	"os"
	"path"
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

// Two folders have pages of the same name.
func TestAPrintedLinkLeadsToItsSection(t *testing.T) {
	Files = os.DirFS("../../..")
	for _, name := range Pages() {
		page, _ := Page(name)
		for _, m := range link().FindAllStringSubmatch(page, -1) {
			want, inManual := Page(path.Join(path.Dir(name), m[2]))
			if !inManual {
				continue
			}
			_, topic, _ := strings.Cut(strings.TrimSuffix(plain("[text]("+m[2]+")"), ")"), "(help ")
			if got, _ := Page(topic); got != want {
				t.Errorf("%s: help %s does not show %s", name, topic, m[2])
			}
		}
	}
}

func TestCodeIsNotTakenForMarkup(t *testing.T) {
	if got := plain("**Run** `GRANT x ON *.* TO a*b*` *now*"); got != "Run GRANT x ON *.* TO a*b* now" {
		t.Error(got)
	}
}
