package console

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

func TestLongVariablesDoNotSqueezeTheValuesOfTheEvidence(t *testing.T) {
	const uuid, variable = "4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77", "threads running or waiting for a schema change"
	e := &Env{Kit: draw.Kit{St: &draw.Styles{}, G: draw.Unicode}}
	f := &model.Finding{Evidence: []model.Evidence{
		{Node: "db1", Variable: variable, Value: "3"},
		{Node: "db2", Variable: "uuid", Value: uuid},
	}}
	for width := MinColumnWidth; width <= 160; width++ {
		text := strings.Join(e.FindingPage(width, false).Evidence(f.Evidence).Lines(), "\n")
		if !strings.Contains(text, uuid) || !strings.Contains(text, variable) {
			t.Fatalf("something is split or cut at a width of %d:\n%s", width, text)
		}
	}
}
