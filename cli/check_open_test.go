package cli

import (
	"testing"

	"github.com/galeratop/galeratop/config"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAnUnknownVerdictOfAHealthyClusterSaysWhatIsOpen(t *testing.T) {
	only := modeltest.Answering("db1", "Primary", model.StateSynced, "db1")
	s := &model.Snapshot{Nodes: []*model.Node{only}, Headline: model.Headline{Text: "all is well"}, Looking: true}
	if v := verdictOf(s, &config.Target{}); v.code != exitUnknown || v.text == s.Headline.Text {
		t.Errorf("%+v", v)
	}
}
