package headroom_test

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/headroom"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
)

// measureDays gives db1 some days up to today, each with a peak of a metric.
func measureDays(count int, m metrics.Metric, peak func(day int) float32) *headroom.Load {
	past := make([]longterm.Interval, 0, count)
	for day := range count {
		from := modeltest.Noon.Truncate(longterm.Day).AddDate(0, 0, day-count)
		v := longterm.Value{Mean: peak(day) / 2, Seconds: 86400, Peak: peak(day), PeakAt: from.Add(9 * time.Hour).Unix()}
		nodes := map[string]longterm.Values{"db1": {m.String(): v}}
		past = append(past, longterm.Interval{From: from, To: from.Add(longterm.Day), Watched: 86400, Nodes: nodes})
	}
	return headroom.Measure(&model.Snapshot{At: modeltest.Noon, Nodes: modeltest.Healthy(0)}, metrics.NewDay(), past)
}

func TestOnlyASteadyRiseGetsADate(t *testing.T) {
	rising := func(day int) float32 { return 0.3 + 0.002*float32(day) }
	for name, c := range map[string]struct {
		days int
		peak func(int) float32
		want bool
	}{
		"steady":        {84, rising, true},
		"three weeks":   {21, rising, false},
		"flat":          {84, func(int) float32 { return 0.6 }, false},
		"falling":       {84, func(day int) float32 { return 1 - rising(day) }, false},
		"one step":      {84, func(day int) float32 { return 0.3 + 0.3*float32(day/42) }, false},
		"up and down":   {84, func(day int) float32 { return rising(day) + 0.2*float32(day/7%2) }, false},
		"years to come": {84, func(day int) float32 { return 0.1 + 0.0001*float32(day) }, false},
	} {
		if got := measureDays(c.days, metrics.CPU, c.peak).Forecasts; (len(got) > 0) != c.want {
			t.Errorf("%s: %+v, want a date: %v", name, got, c.want)
		}
	}
	f := measureDays(84, metrics.DiskUsed, rising).Forecasts[0]
	if days := f.At.Sub(modeltest.Noon).Hours() / 24; f.Of != model.Room || days < 262 || days > 270 {
		t.Errorf("%+v: full in %.0f days, want 266", f, days)
	}
}

func TestTheBusiestMinuteIsOfTheLastThirtyDays(t *testing.T) {
	load := measureDays(60, metrics.LockWaits, func(day int) float32 { return map[int]float32{10: 90, 40: 12}[day] })
	want := modeltest.Noon.Truncate(longterm.Day).AddDate(0, 0, -20).Add(9 * time.Hour)
	if p := load.Waits[0][0]; p.Amount.V != 12 || !p.Minute.Equal(want) {
		t.Errorf("%+v, want 12 at %v", p, want)
	}
}
