package console

import (
	"regexp"
	"slices"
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

func TestALineToRunByHandCanBePastedFromANarrowScreen(t *testing.T) {
	const line = "cd /var/lib/mysql.galeratop-20270109-211500.clone && { mariadb-admin --no-defaults -S socket " +
		"shutdown; cd ..; } && rm -r /var/lib/mysql.galeratop-20270109-211500.clone"
	e := &Env{Kit: draw.Kit{St: &draw.Styles{}, G: draw.Unicode}}
	for width := 70; width <= 120; width++ {
		shown := strings.Join(e.PlanPage(width, false).ByHand(e.Line(5), e.St.Text, line).Lines(), "\n")
		pasted := regexp.MustCompile(`\\ *\n`).ReplaceAllString(shown, "")
		if strings.Contains(pasted, "\n") || !slices.Equal(strings.Fields(pasted), strings.Fields(line)) {
			t.Errorf("at %d columns a shell gets:\n%s", width, pasted)
		}
	}
}
