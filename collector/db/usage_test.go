package db

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

type figures = map[string]float64

func between(span time.Duration, before, now figures) *interval {
	at := time.Unix(1_800_000_000, 0)
	return &interval{totals{at, before}, totals{at.Add(span), now}}
}

func TestARateIsUnknownUnlessTwoReadingsSupportIt(t *testing.T) {
	const reads = "Innodb_data_reads"
	for name, c := range map[string]struct {
		of   *interval
		want model.Real
	}{
		"grown":          {between(2*time.Second, figures{reads: 100}, figures{reads: 2568}), model.R(1200)},
		"idle":           {between(time.Second, figures{reads: 100}, figures{reads: 100}), model.R(0)},
		"first":          {of: &interval{now: totals{time.Now(), figures{reads: 100}}}},
		"reset":          {of: between(time.Second, figures{reads: 100}, figures{reads: 7})},
		"flushed":        {of: between(time.Second, figures{reads: 1, sinceFlush: 90}, figures{reads: 7, sinceFlush: 0})},
		"not reported":   {of: between(time.Second, figures{}, figures{})},
		"newly reported": {of: between(time.Second, figures{}, figures{reads: 100})},
		"long ago":       {of: between(time.Hour, figures{reads: 1}, figures{reads: 7})},
		"the same time":  {of: between(0, figures{reads: 1}, figures{reads: 7})},
	} {
		if got := c.of.usage(&model.Status{}).Reads; got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestAServerThatReportsNothingHasNoFigures(t *testing.T) {
	i := between(time.Second, figures{"Cpu_time": 0, "cpu": 0, "waited": 0, "memory": 0}, figures{"Cpu_time": 0, "cpu": 0, "waited": 0})
	for _, got := range []*model.Usage{i.usage(&model.Status{}), i.tableUsage()} {
		if *got != (model.Usage{Reading: got.Reading, Span: time.Second}) {
			t.Errorf("%+v", got)
		}
	}
}

func TestRowsOfTemporaryTablesAreNotCounted(t *testing.T) {
	before := figures{}
	now := figures{
		"Handler_read_key": 100, "Handler_read_next": 200, "Handler_read_prev": 0, "Handler_read_rnd": 0,
		"Handler_read_rnd_next": 900, "Rows_tmp_read": 400,
	}
	for name := range now {
		before[name] = 0
	}
	if u := between(time.Second, before, now).usage(&model.Status{}); u.RowsRead != model.R(800) || u.RowsScanned != model.R(500) {
		t.Errorf("by the handlers: %+v", u)
	}
	before["Innodb_rows_read"], now["Innodb_rows_read"] = 0, 30
	if u := between(time.Second, before, now).usage(&model.Status{}); u.RowsRead != model.R(30) || u.RowsScanned != model.R(30) {
		t.Errorf("by InnoDB: %+v", u)
	}
}

func TestTablesFillInWhatTheStatusLacksWhileTheyAreRecent(t *testing.T) {
	at := time.Now()
	status := &model.Usage{Reading: model.Reading{At: at}, History: model.N(5)}
	tables := &model.Usage{Reading: model.Reading{At: at.Add(-time.Second)}, History: model.N(9), Memory: model.N(7)}
	if u := CompleteUsage(status, tables); u.History != model.N(5) || u.Memory != model.N(7) || status.Memory.Known {
		t.Errorf("%+v from %+v", u, status)
	}
	tables.At = at.Add(-time.Minute)
	if u := CompleteUsage(status, tables); u.Memory.Known {
		t.Errorf("an old reading is used: %+v", u)
	}
}
