package report

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestTheFirstThingsAreTheWorstAndHeaviestKinds(t *testing.T) {
	notice := func(rule, about string) model.Finding { return finding(rule, about, model.LevelNotice) }
	r := reported(notice("cascades", "shop.void.fk"), notice("narrow-text", "shop.small"), notice("duplicate-index", "shop.small.k"),
		notice("duplicate-index", "shop.small.busy.k"), notice("long-rows", "shop.large"),
		finding("ids-run-out", "shop.void", model.LevelWarning))
	r.BackupEnded = r.At
	r.Checked.Sizes = []Size{
		{Table: "shop.void", Bytes: 900, Traffic: 5, Empty: true},
		{Table: "shop.small", Bytes: 10},
		{Table: "shop.small.busy", Bytes: 10, Traffic: 1000},
		{Table: "shop.large", Bytes: 5000},
	}
	known := finding("known", "db1", model.LevelCritical)
	known.Acknowledged = time.Now()
	r.Findings = []model.Finding{known, finding("lag", "db1", model.LevelWarning), finding("lag", "db2", model.LevelWarning)}
	var stored bytes.Buffer
	var read struct{ First []Priority }
	if err := errors.Join(r.JSON(&stored), json.Unmarshal(stored.Bytes(), &read)); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, todo := range read.First {
		got = append(got, fmt.Sprint(todo.About, "+", todo.More))
	}
	if want := []string{"db1+1", "shop.void+0", "shop.small.busy.k+1", "shop.large+0", "shop.small+0"}; !slices.Equal(got, want) {
		t.Errorf("first: %v", got)
	}
	r.BackupEnded = time.Time{}
	if first := r.First(); len(first) != 3 || first[2].Rule != "no-backup" {
		t.Errorf("without a backup: %+v", first)
	}
	r.BackupEnded, r.Findings, r.Checked.Findings = r.At, nil, r.Checked.Findings[:1]
	if first := r.First(); len(first) > 0 {
		t.Errorf("a notice about an empty table: %+v", first)
	}
}

func TestManyFindingsAreFoldedAndNoneIsLost(t *testing.T) {
	for level, want := range map[model.Level]int{model.LevelNotice: fullNotices, model.LevelWarning: fullWarnings, model.LevelCritical: 30} {
		r := reported()
		for i := range 30 {
			r.Checked.Findings = append(r.Checked.Findings, finding("ids-run-out", fmt.Sprintf("shop.t%02d", i), level))
		}
		groups, _ := r.Groups()
		if shown, rest := groups[0].Fold(); len(shown) != want || len(rest) != 30-want {
			t.Errorf("%s: %d shown, %d folded", level, len(shown), len(rest))
		}
		var page, text strings.Builder
		if err := errors.Join(r.HTML(&page), r.Markdown(&text)); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(page.String(), "shop.t29") || !strings.Contains(text.String(), "shop.t29") {
			t.Errorf("%s: the last one is missing", level)
		}
	}
}

func TestThousandsOfFindingsMakeNoLongLine(t *testing.T) {
	r := reported()
	for i := range 5000 {
		r.Checked.Findings = append(r.Checked.Findings, finding("narrow-text", fmt.Sprintf("shop.t%d", i), model.LevelNotice))
	}
	var text strings.Builder
	if err := r.Markdown(&text); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(text.String()) {
		if len(line) > 1500 {
			t.Errorf("%d bytes: %.80s", len(line), line)
		}
	}
}

func TestTheFleetsPageHasTheAgeOfEachBackup(t *testing.T) {
	now := time.Now()
	r := Of(&model.Snapshot{At: now, Backups: &model.Backups{Last: &model.Backup{Ended: now.Add(-5 * time.Hour)}}})
	f := &Fleet{Clusters: []Ranked{{Cluster: "shop", Report: r}, {Cluster: "down", Error: "no answer"}}}
	for _, write := range []func(io.Writer) error{f.Markdown, f.HTML} {
		var page strings.Builder
		if err := write(&page); err != nil || strings.Count(page.String(), "5 hours") != 1 {
			t.Errorf("%v: %s", err, page.String())
		}
	}
}

func TestWhatIsNoLongerReportedIsNotCalledGone(t *testing.T) {
	for earlierEdition, want := range []int{0, 1} {
		earlier, now := reported(finding("cascades", "shop.orders.fk", model.LevelNotice)), reported()
		earlier.Edition = earlierEdition
		if now.Compare(earlier); len(now.Since.Gone) != want {
			t.Errorf("edition %d: gone %+v", earlierEdition, now.Since.Gone)
		}
	}
}
