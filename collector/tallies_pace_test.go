package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

func TestOnlyTheSecondReadingOfTalliesIgnoresTheCostOfTheLast(t *testing.T) {
	for span, want := range map[time.Duration]bool{0: true, time.Second: false} {
		began := time.Now().Add(-500 * time.Millisecond)
		last := lastRead(db.Tallies, &model.Slow{Tallies: &model.Tallies{Span: span, Eager: true}}, began, true)
		if due := db.Tallies.Cadence.Due(false, &model.Sample{}, last, began.Add(time.Second)); due != want {
			t.Errorf("after a reading that spans %v: due %v", span, due)
		}
	}
}
