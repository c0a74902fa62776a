package panes

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

func TestASettingIsDangerousOnlyFromAWarningOn(t *testing.T) {
	e := &console.Env{Kit: draw.Kit{St: &draw.Styles{}}}
	for level, want := range map[model.Level]bool{model.LevelNotice: false, model.LevelWarning: true} {
		r := configRow{Row: &configuration.Row{}}
		r.Findings = []*model.Finding{{Level: level}}
		if word, _ := configVerdict(e, &r); (word == "dangerous") != want {
			t.Errorf("%v: %q", level, word)
		}
	}
}
