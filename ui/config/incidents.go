package config

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/ui/pager"
)

// incidentTime is a key of config.toml, and its place in a policy.
type incidentTime struct {
	key  string
	text *string
	into *time.Duration
}

func (d *document) incidentTimes(p *pager.Policy) []incidentTime {
	return []incidentTime{
		{"incident_after", d.config.IncidentAfter, &p.After},
		{"incident_quiet", d.config.IncidentQuiet, &p.Quiet},
		{"restart_time", d.config.RestartTime, &p.Restart},
	}
}

func (d *document) checkIncidents() error {
	for _, t := range d.incidentTimes(new(pager.Policy)) {
		if t.text == nil {
			continue
		}
		if span, err := time.ParseDuration(strings.TrimSpace(*t.text)); err != nil || span < 0 {
			return &Error{Where: d.where(t.key), What: "is not a duration", Hint: `write it like "30s" or "5m"`}
		}
	}
	return nil
}

// policy returns the times, which have been checked.
func (d *document) policy() pager.Policy {
	p := pager.Default
	for _, t := range d.incidentTimes(&p) {
		if t.text != nil {
			*t.into, _ = time.ParseDuration(strings.TrimSpace(*t.text))
		}
	}
	return p
}
