package topsql

import (
	"math"
	"testing"
	"time"
)

func TestLoadsFollowAStatementThatDoubles(t *testing.T) {
	w := newTopWorld([]string{"db1"}, nil)
	for second := range 300 {
		w.call("db1", "SELECT ?", 10*int64(1+second/240), 100*time.Millisecond)
		w.second()
	}
	loads, step := w.top.Loads(&w.top.Rows(false)[0])
	if span := step * time.Duration(len(loads)); span < 170*time.Second || span > 3*time.Minute {
		t.Fatalf("the loads span %v", span)
	}
	if first, last := loads[0].V, loads[len(loads)-1].V; math.Abs(first-1) > 0.01 || math.Abs(last-2) > 0.01 {
		t.Errorf("the load went from %v to %v, not from 1 to 2", first, last)
	}
}
