package report

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestUnreadTablesAreNeverOK(t *testing.T) {
	for _, c := range []struct {
		worst           model.Level
		tables          int
		unread, unknown bool
	}{
		{model.LevelOK, 0, false, false},
		{model.LevelOK, 0, true, true},
		{model.LevelNotice, 1, true, true},
		{model.LevelWarning, 0, true, true},
		{model.LevelWarning, 1, true, false},
		{model.LevelCritical, 0, true, false},
	} {
		r := Report{Headline: model.Headline{Level: c.worst}, Checked: Checked{Tables: c.tables, Gaps: []Gap{{}, {Tables: c.unread}}}}
		if r.Unknown() != c.unknown {
			t.Errorf("%+v", c)
		}
	}
}

func TestAnEarlierReportIsReadUpToItsLimitOfFindings(t *testing.T) {
	for count, fits := range map[int]bool{mostFindings: true, mostFindings + 1: false} {
		text := `{"v":1,"findings":[{}` + strings.Repeat(",{}", count-1) + "]}"
		if _, err := Read(strings.NewReader(text)); (err == nil) != fits {
			t.Errorf("%d findings: got %v, want it to fit: %t", count, err, fits)
		}
	}
}
