package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/model"
)

func TestASilencedFindingIsShownWithItsReasonAndAlertsNobody(t *testing.T) {
	limits := model.Limits{"durability": {Reason: "three|sites"}, "no-primary-key": {Reason: "old tables"}}
	s := &model.Snapshot{Findings: []model.Finding{{Rule: "durability", Level: model.LevelWarning, Title: "db1 can lose commits"}}}
	limits.ApplyAll(s.Findings)
	for format, reason := range map[string]string{"text": "three|sites", "json": "three|sites", "nagios": "three/sites"} {
		var out strings.Builder
		err := checkFormats[format](&out, verdict{}, s)
		if err != nil || !strings.Contains(out.String(), reason) {
			t.Errorf("%s: %v, %s", format, err, &out)
		}
	}

	r := report.Of(s)
	r.BackupEnded = time.Now()
	r.Checked.Findings = []model.Finding{{Rule: "no-primary-key", Level: model.LevelCritical}}
	if r.Limit(limits); r.Worst() != model.LevelOK || len(r.First()) > 0 {
		t.Errorf("the report is %v, with %+v", r.Worst(), r.First())
	}
	for format, write := range reportFormats {
		var out strings.Builder
		if err := write(r, &out); err != nil || !strings.Contains(out.String(), "sites") || !strings.Contains(out.String(), "old tables") {
			t.Errorf("report as %s: %v, %s", format, err, &out)
		}
	}
}
