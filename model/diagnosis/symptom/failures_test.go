package symptom

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestSlowCommitsAreNotTakenForRefusedStatements(t *testing.T) {
	s := &model.Sample{Server: model.Server{Flavour: model.FlavourMariaDB}}
	for _, refused := range []int64{0, 7} {
		var sum int64
		for _, committed := range []int64{20, 40} { // of 30 sent in each span
			var c model.Counts
			c.Of[model.CountStatements], c.Of[model.CountCommands], c.Of[model.CountWrites] = 30+refused, 30, 30
			c.Of[model.CountSent], c.Of[model.CountOrdered] = 30, committed
			sum += neverRun(s, &c)
		}
		if sum != 2*refused {
			t.Errorf("%d were refused, and %d are counted", 2*refused, sum)
		}
	}
}
