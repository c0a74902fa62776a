package config

import (
	"testing"
	"time"
)

func TestAnAgeIsInHoursOrDays(t *testing.T) {
	for text, hours := range map[string]time.Duration{"36h": 36, "2d": 48, "1.5d": 36, "36": 0, "d": 0, "1h2d": 0, "999999d": 0} {
		if got := parseAge(text); got != hours*time.Hour {
			t.Errorf("%s is %v", text, got)
		}
	}
}
