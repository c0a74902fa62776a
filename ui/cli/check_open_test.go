package cli

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

func TestAnUnknownVerdictOfAHealthyClusterSaysWhatIsOpen(t *testing.T) {
	only := modeltest.Answering("db1", "Primary", model.StateSynced, "db1")
	s := &model.Snapshot{Nodes: []*model.Node{only}, Headline: model.Headline{Text: "all is well"}, Looking: true}
	if v := verdictOf(s, &config.Target{}); v.code != exitUnknown || v.text == s.Headline.Text {
		t.Errorf("%+v", v)
	}
}

func TestAMissedTraceTakesBackOnlyAnOK(t *testing.T) {
	warning := exitCodeOf[model.LevelWarning]
	for before, want := range map[int]int{exitOK: exitUnknown, warning: warning} {
		v := verdict{code: before}
		if v.withoutTrace(nil) != v || v.withoutTrace([]string{"db1"}).code != want {
			t.Errorf("from %d: %+v", before, v.withoutTrace([]string{"db1"}))
		}
	}
}
