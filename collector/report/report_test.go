package report

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/model"
)

func finding(rule, about string, level model.Level) model.Finding {
	return model.Finding{Rule: rule, About: about, Level: level, Title: about + " <script>alert(1)</script> | has a fault", Do: []string{"Mend it."}}
}

func reported(findings ...model.Finding) *Report {
	r := Of(&model.Snapshot{Cluster: "shop", At: time.Date(2026, 12, 18, 0, 0, 0, 0, time.UTC), Headline: model.Headline{Text: "3 of 3 nodes Synced"}})
	r.Checked.Findings, r.Checked.Schemas = findings, 1
	r.Checked.Sizes = []Size{{Table: "shop.orders", Bytes: int64(1000 * len(findings))}}
	return r
}

func TestALaterReportSaysWhatIsNewWorseGoneAndGrowing(t *testing.T) {
	var kept bytes.Buffer
	if err := reported(finding("ids-run-out", "shop.a", model.LevelWarning), finding("no-primary-key", "shop.b", model.LevelWarning),
		finding("no-primary-key", "other.b", model.LevelWarning)).JSON(&kept); err != nil {
		t.Fatal(err)
	}
	earlier, err := Read(&kept)
	if err != nil {
		t.Fatal(err)
	}
	now := reported(finding("ids-run-out", "shop.a", model.LevelCritical), finding("no-primary-key", "shop.c", model.LevelWarning), finding("cascades", "shop.d", model.LevelNotice))
	now.Checked.Sizes[0].Bytes = 4000
	now.Compare(earlier) // which read another schema, too
	if s := now.Since; len(s.New) != 2 || len(s.Worse) != 1 || len(s.Gone) != 1 || s.Gone[0].About != "shop.b" || len(s.Growth) != 1 || s.Growth[0].Bytes != 1000 {
		t.Errorf("got %+v", s)
	}
	if now.Worst() != model.LevelCritical {
		t.Errorf("the worst is %v", now.Worst())
	}
}

func TestWhatWasNotCheckedIsNotCalledFine(t *testing.T) {
	r := reported()
	r.Checked.Gaps = []Gap{{What: "accounts", Checks: []string{"no-password"}}}
	if _, fine := r.Groups(); slices.Contains(fine, "accounts without a password") || !slices.Contains(fine, "auto-increment IDs that run out") {
		t.Errorf("fine: %v", fine)
	}
	var page, text bytes.Buffer
	r.Checked.Gaps = []Gap{{What: "schema old", Why: "cancelled before it was read"}}
	if err := errors.Join(r.HTML(&page), r.Markdown(&text)); err != nil {
		t.Fatal(err)
	}
	for _, said := range []string{page.String(), text.String()} {
		if !strings.Contains(said, "Not found in the part that was read: ") {
			t.Errorf("a schema was not read: %s", said)
		}
	}
	page.Reset()
	r.Checked = Checked{}
	if err := r.HTML(&page); err != nil || strings.Contains(page.String(), "No problems") {
		t.Errorf("no server was read: %v %s", err, page.String())
	}
}

func TestNothingElseIsTakenForAReport(t *testing.T) {
	for _, text := range []string{"", "{}", `{"v": 99}`, "<html>"} {
		if _, err := Read(strings.NewReader(text)); err == nil {
			t.Errorf("%q was read", text)
		}
	}
}

func TestNamesFromServersStayTextInEachForm(t *testing.T) {
	r := reported(finding("ids-run-out", "a", model.LevelWarning))
	r.Checked.Findings[0].SQL = "ALTER TABLE `a[``]<b` FORCE;"
	r.Compare(reported())
	var page, text bytes.Buffer
	if err := r.HTML(&page); err != nil {
		t.Fatal(err)
	}
	root, err := html.Parse(&page)
	if err != nil {
		t.Fatal(err)
	}
	scripts, outside := 0, 0
	for n := range root.Descendants() {
		if n.Type == html.ElementNode && n.Data == "script" {
			scripts++
		}
		for _, a := range n.Attr {
			if a.Key == "src" || a.Key == "href" {
				outside++
			}
		}
	}
	if scripts != 1 || outside != 0 {
		t.Errorf("the page has %d scripts and refers to %d other files", scripts, outside)
	}
	if err := r.Markdown(&text); err != nil {
		t.Fatal(err)
	}
	if want := "``` " + r.Checked.Findings[0].SQL + " ```"; !strings.Contains(text.String(), want) {
		t.Errorf("a statement cannot be copied: %s", text.String())
	}
	for line := range strings.Lines(text.String()) {
		if strings.Contains(line, "<script") || strings.HasPrefix(line, "| warning") && strings.Count(strings.ReplaceAll(line, `\|`, ""), "|") != 7 {
			t.Errorf("a name broke the line %s", line)
		}
	}
}

func TestTwoReportsForecastWhenADiskIsFull(t *testing.T) {
	before, now := reported(), reported()
	before.At = now.At.AddDate(0, 0, -10)
	before.Checked.Sizes, now.Checked.Sizes = []Size{{Table: "shop.a", Bytes: 10 << 30}}, []Size{{Table: "shop.a", Bytes: 20 << 30}, {Table: "other.a", Bytes: 1 << 40}}
	now.Checked.Free = []Free{{Node: "db1", Bytes: 5 << 30}, {Node: "db2", Bytes: 500 << 30}}
	now.Compare(before)
	if found := now.Checked.Findings; len(found) != 1 || found[0].About != "db1" || !strings.Contains(found[0].Title, "2026-12-23") {
		t.Errorf("got %+v", found)
	}
}

func TestADiskForecastIsMarkedNewOrGone(t *testing.T) {
	for name, c := range map[string]struct {
		days        int
		table       string
		free        Free
		added, gone int
	}{
		"still filling":            {10, "shop.a", Free{Node: "db1", Bytes: 1 << 30}, 0, 0},
		"enlarged":                 {10, "shop.a", Free{Node: "db1", Bytes: 1 << 40}, 0, 1},
		"only another node read":   {10, "shop.a", Free{Node: "db2", Bytes: 1 << 30}, 1, 0},
		"only another schema read": {10, "other.a", Free{Node: "db1", Bytes: 1 << 30}, 0, 0},
		"too soon to tell":         {0, "shop.a", Free{Node: "db1", Bytes: 1 << 30}, 0, 0},
	} {
		before, now := reported(finding("disk-fills", "db1", model.LevelWarning)), reported()
		before.At = now.At.AddDate(0, 0, -c.days)
		now.Checked.Sizes, now.Checked.Free = []Size{{Table: c.table, Bytes: 10 << 30}}, []Free{c.free}
		if now.Compare(before); len(now.Since.New) != c.added || len(now.Since.Gone) != c.gone {
			t.Errorf("%s: new %v, gone %v", name, now.Since.New, now.Since.Gone)
		}
	}
}

func TestADiskThatLastsForCenturiesDoesNotFill(t *testing.T) {
	r := reported()
	r.Checked.Free = []Free{{Node: "db1", Bytes: 500 << 30}}
	if found := r.forecastDisks(r.At.AddDate(0, -1, 0), 100<<20); len(found) > 0 {
		t.Error(found[0].Title)
	}
}

func TestAStatementThatGotSlowerIsNotHiddenByItsPast(t *testing.T) {
	before := []servers.Query{{Text: "slower", Calls: 1000, Total: 1000 * time.Second}, {Text: "same", Calls: 10, Total: 10 * time.Second}}
	now := []servers.Query{{Text: "slower", Calls: 1010, Total: 1050 * time.Second}, {Text: "same", Calls: 2, Total: 2 * time.Second}, {Text: "new", Calls: 1, Total: time.Second}}
	if got := trends(before, now); !slices.Equal(got, []Trend{{"slower", time.Second, 5 * time.Second}, {"new", 0, time.Second}}) {
		t.Errorf("got %+v", got)
	}
}
