package recovery

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions/steps"
)

var wholeSentence = regexp.MustCompile(`^([A-Z0-9]|db\d).*\.$`)

// expectLossesToStandAlone checks what the form relies on, since it shows the losses of a step without a label.
func expectLossesToStandAlone(t *testing.T, name string, m *steps.Move) {
	t.Helper()
	for ; m != nil; m = m.Instead {
		if m.LosesNothing() && len(m.GivesUp) > 0 {
			t.Errorf("%s: a step that loses nothing gives up %v, and loses %q", name, m.GivesUp, m.Lost)
		}
		for _, text := range m.Lost {
			// The risk of a waiver is its plan's text.
			if m.Code != "waiver" && !wholeSentence.MatchString(text) {
				t.Errorf("%s: want a whole sentence, got %q", name, text)
			}
		}
	}
}

func TestACountOfOwnWritesIsExactOnlyIfAllWereRead(t *testing.T) {
	n := newWorld(newFixture(3).Evidence).members[2]
	n.ownLine = ownLine{counted: true, count: 829}
	exact := n.uniqueWrites(nil)
	n.ownLine.partial = true
	partial := n.uniqueWrites(nil)
	if exact == partial || !strings.Contains(exact, "829") || !strings.Contains(partial, "829") {
		t.Errorf("want two sentences with the count, got %q and %q", exact, partial)
	}
}

func TestARiskTakesThePlaceOfNoLoss(t *testing.T) {
	m := steps.Move{Lossless: true, Lost: []string{noneServes}}
	if got := m.Losses(); m.LosesNothing() || !slices.Equal(got, []string{noneServes}) {
		t.Errorf("want only the risk, got %q", got)
	}
}
