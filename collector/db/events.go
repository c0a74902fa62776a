package db

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// scheduledEvents reads the events that repeat. Without the privilege, the server lists none.
var scheduledEvents = &Statement{
	Name: "scheduled events", Subject: model.SubjectEvents,
	Cadence: Cadence{Hidden: time.Minute, Visible: 5 * time.Second, Rows: 500},
	Forms: []Form{{
		SQL: `SELECT EVENT_SCHEMA, EVENT_NAME, IF(ENDS <= NOW(), 'DISABLED', STATUS) AS STATUS
 FROM information_schema.EVENTS WHERE EVENT_TYPE = 'RECURRING' LIMIT %d`,
		Columns: []string{"EVENT_SCHEMA", "EVENT_NAME", "STATUS"},
	}},
	Start: func(s *model.Sample) { s.Slow.Events = &model.ScheduledEvents{Enabled: map[string]model.Flag{}} },
	Row: func(s *model.Sample, r Row) {
		var enabled model.Flag
		switch r.Raw(2) {
		case "ENABLED":
			enabled = model.On
		case "DISABLED":
			enabled = model.Off
		}
		s.Slow.Events.Enabled[r.Text(0, 64)+"."+r.Text(1, 64)] = enabled
	},
}
