package source

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestOnlyACopyThatGrowsHasAPace(t *testing.T) {
	at := time.Unix(1_700_000_000, 0)
	for name, c := range map[string]struct {
		bytes []int64
		pace  model.Real
	}{
		"nothing read":    {nil, model.Real{}},
		"one reading":     {[]int64{100}, model.Real{}},
		"it grows":        {[]int64{100, 200, 400}, model.R(150)},
		"data in its way": {[]int64{400, 400}, model.Real{}},
		"cleared first":   {[]int64{400, 100}, model.Real{}},
	} {
		var state sstState
		for i, bytes := range c.bytes {
			state.readings = append(state.readings, sstReading{at.Add(time.Duration(i) * time.Second), bytes, 1000})
		}
		if told, ok := state.progress(); ok != c.pace.Known || told.Pace != c.pace {
			t.Errorf("%s: %+v", name, told)
		}
	}
}
