package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/pager"
)

func TestTheHookGetsNoValuesEvenFromPagesThatWereStoredWithThem(t *testing.T) {
	const title = "shop_app: delete from users where token = " + literal
	s := snapshotWith(0, "a", title)
	s.Marked = true
	s.Findings[0].Marks = []model.Mark{
		{Kind: model.MarkUser, To: 8}, {Kind: model.MarkStatement, From: 10, To: len(title)},
	}
	heard, pages := filepath.Join(t.TempDir(), "heard"), filepath.Join(t.TempDir(), "pages.json")
	old := pager.Problem{Key: "old", Finding: s.Findings[0], Latest: model.Finding{Rule: "old"}}
	unsent := pager.Message{Change: pager.Began, Problem: old, At: findingsAt().At, Headline: title}
	left := pager.Stored{Firing: []pager.Problem{old}, Unsent: []pager.Message{unsent}}
	actiontest.Must(t, statefile.File[pager.Stored]{Path: pages}.Write(left))

	hook := startFindingHook(t.Context(), &streams{err: t.Output()},
		running("sh", "-c", `cat >>"$0"`, heard), "", pages)
	hook.compare(s, "shop")
	hook.stop()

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
