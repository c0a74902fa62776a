package recovery

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/service"
)

func TestTheWordsThatRemoveACopyEndWhenAnotherStepIsOffered(t *testing.T) {
	words, at := removalWords("/var/lib/mysql.galeratop-20260301T120000Z"), time.Now()
	typed := []entry{{at, declared{words: words}}, {at, declared{words: service.LiftWords}}}
	if c := choicesOf(typed); !c.removesACopy() {
		t.Fatalf("not declared: %v", c.Words)
	}
	if c := choicesOf(append(typed, entry{at.Add(time.Second), needsNoRoom{}})); c.removesACopy() || len(c.Words) != 1 {
		t.Errorf("left: %v", c.Words)
	}
}
