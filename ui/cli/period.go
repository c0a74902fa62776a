package cli

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/collector/timeline"
)

// timeFlag is a flag for a date, a time of day, or a span before the end.
type timeFlag struct {
	timeline.Bound
	text string
}

func (f *timeFlag) String() string { return f.text }
func (*timeFlag) Type() string     { return "time" }

func (f *timeFlag) Set(text string) (err error) {
	f.text = text
	f.Bound, err = timeline.ParseBound(text)
	return err
}

// releasedAs keeps the name under which a flag was released.
func releasedAs(flags *pflag.FlagSet, name, earlier string) {
	flags.Var(flags.Lookup(name).Value, earlier, "same as --"+name)
}

type zoneFlag struct{ *time.Location }

func (*zoneFlag) String() string { return "" }
func (*zoneFlag) Type() string   { return "zone" }

func (f *zoneFlag) Set(text string) (err error) {
	f.Location, err = timeline.ParseZone(text)
	return err
}

const sinceHelp = "start at this time: 2026-03-12T10:30, 10:30, or 2h before the end"

func periodFlags(flags *pflag.FlagSet, since, until *timeFlag, zone *zoneFlag) {
	flags.Var(since, "since", sinceHelp)
	flags.Var(until, "until", "end at this time")
	flags.Var(zone, "zone", "zone of these times and of the output: UTC, +02:00, Europe/Berlin")
}

// periodOf returns the two moments for data that ends at end. Those that were not given are zero.
func periodOf(since, until *timeFlag, zone *time.Location, end time.Time) (from, to time.Time, err error) {
	from, to = since.In(zone, end), until.In(zone, end)
	if until.IsTimeOfDay() && !from.IsZero() {
		to = until.In(zone, from.AddDate(0, 0, 1).Add(-time.Second))
	}
	if !to.IsZero() && to.Before(from) {
		return from, to, usage("--since %s --until %s: %w", since, until, timeline.ErrPeriod)
	}
	return from, to, nil
}
