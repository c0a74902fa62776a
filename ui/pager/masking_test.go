package pager

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

func TestTheHookGetsNoValuesEvenFromPagesThatWereStoredWithThem(t *testing.T) {
	const literal = "740119283"
	const title = "shop_app: delete from users where token = " + literal
	s := snapshotWith(0, "a", title)
	s.Marked = true
	s.Findings[0].Marks = []model.Mark{
		{Kind: model.MarkUser, To: 8}, {Kind: model.MarkStatement, From: 10, To: len(title)},
	}
	heard, pages := filepath.Join(t.TempDir(), "heard"), filepath.Join(t.TempDir(), "pages.json")
	old := Problem{Key: "old", Finding: s.Findings[0], Latest: model.Finding{Rule: "old"}}
	unsent := Message{Change: Began, Problem: old, At: findingsAt().At, Headline: title}
	left := Stored{Firing: []Problem{old}, Unsent: []Message{unsent}}
	actiontest.Must(t, statefile.File[Stored]{Path: pages}.Write(left))

	hook := StartHook(t.Context(), t.Output(), running("sh", "-c", `cat >>"$0"`, heard), "", pages)
	hook.Compare(s, "shop")
	hook.Stop()

	text, err := os.ReadFile(heard)
	actiontest.Must(t, err)
	if strings.Contains(string(text), literal) {
		t.Errorf("want no value in %s", text)
	}
	for _, e := range heardBy(t, heard) {
		if !strings.HasPrefix(e.Finding.Title, "shop_app: delete from users") {
			t.Errorf("want the account and the statement's shape in %q", e.Finding.Title)
		}
	}
}
