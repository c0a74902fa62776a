package privacy

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestALineOfALogIsMaskedWhereverItIsQuoted(t *testing.T) {
	const line = "Access denied for user 'secret' to table `secret`"
	title := "db3 failed to start: it " + model.LogQuote + line
	private := NewRedactor().Snapshot(&model.Snapshot{
		Nodes:    []*model.Node{{Flaws: []model.Flaw{{Kind: model.FlawDamaged, Proof: line}}}},
		Outages:  []model.Outage{{Line: line}},
		Headline: model.Headline{Text: title},
		Findings: []model.Finding{{Title: title, Evidence: []model.Evidence{{Value: model.LogQuote + line}}}},
		Events:   []model.Event{{Text: title}, {Text: "SELECT 'x " + model.LogQuote + "secret'"}},
	})
	left := asJSON(t, private) + asJSON(t, private.Events) + asJSON(t, private.Nodes[0].Flaws)
	if strings.Contains(left, "secret") || !strings.Contains(left, "Access denied") {
		t.Error(left)
	}
}
