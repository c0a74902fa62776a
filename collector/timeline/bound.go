package timeline

import (
	"errors"
	"strconv"
	"strings"
	"time"
)

// Bound is an end of a period, as a person gave it. The zero value is no bound.
type Bound struct {
	form string // of time.Parse; "" for a span
	text string
	back time.Duration
}

var boundForms = []string{
	time.TimeOnly, "15:04", time.DateOnly, time.DateTime, "2006-01-02 15:04", "2006-01-02 15:04:05Z07:00", "2006-01-02 15:04Z07:00",
}

// ParseBound reads a date with or without a time, a time of day, or a span such as 90m or 2d.
func ParseBound(text string) (Bound, error) {
	text = strings.Join(strings.Fields(strings.Replace(text, "T", " ", 1)), " ")
	if text == "" {
		return Bound{}, nil
	}
	for _, form := range boundForms {
		if _, err := time.Parse(form, text); err == nil {
			return Bound{form: form, text: text}, nil
		}
	}
	span := strings.TrimPrefix(strings.TrimSuffix(text, " ago"), "-")
	for unit, hours := range map[string]uint64{"d": 24, "w": 7 * 24} {
		number, has := strings.CutSuffix(span, unit)
		if count, err := strconv.ParseUint(number, 10, 16); has && err == nil {
			span = strconv.FormatUint(count*hours, 10) + "h"
		}
	}
	if back, err := time.ParseDuration(span); err == nil && back >= 0 {
		return Bound{text: text, back: back}, nil
	}
	return Bound{}, errors.New(`use a date as "2026-03-12 10:30", a time of day as 10:30, or how long before the end as 90m or 2d`)
}

// BoundAt returns the bound at a moment.
func BoundAt(at time.Time) Bound {
	const form = "2006-01-02 15:04:05Z07:00"
	return Bound{form: form, text: at.Format(form)}
}

// IsDay reports whether it is a date without a time.
func (b Bound) IsDay() bool { return b.form == time.DateOnly }

// IsTimeOfDay reports whether it is a time without a date.
func (b Bound) IsTimeOfDay() bool { return b.form != "" && !b.Dated() }

// Dated reports whether it has a date.
func (b Bound) Dated() bool { return strings.HasPrefix(b.form, time.DateOnly) }

// Relative reports whether the moment depends on where the data ends.
func (b Bound) Relative() bool { return b.text != "" && !b.Dated() }

// In returns the moment. A time of day is its last occurrence before end, and a span counts back from end.
func (b Bound) In(zone *time.Location, end time.Time) time.Time {
	switch {
	case b.text == "":
		return time.Time{}
	case b.form == "":
		return end.Add(-b.back)
	}
	at, _ := time.ParseInLocation(b.form, b.text, zone)
	if b.Dated() {
		return at
	}
	year, month, day := end.In(zone).Date()
	at = time.Date(year, month, day, at.Hour(), at.Minute(), at.Second(), 0, zone)
	if at.After(end) {
		return at.AddDate(0, 0, -1)
	}
	return at
}

// ParseZone reads the name of a zone, or an offset.
func ParseZone(text string) (*time.Location, error) {
	for _, form := range []string{"-07:00", "-0700", "-07"} {
		if at, err := time.Parse(form, strings.TrimPrefix(text, "UTC")); err == nil {
			_, offset := at.Zone()
			return time.FixedZone("", offset), nil
		}
	}
	if strings.EqualFold(text, "UTC") {
		return time.FixedZone("UTC", 0), nil // see errorlog.Extent
	}
	if zone, err := time.LoadLocation(text); err == nil && text != "" {
		return zone, nil
	}
	return nil, errors.New("use UTC, an offset as +02:00, or a name that this machine knows, as Europe/Berlin")
}
