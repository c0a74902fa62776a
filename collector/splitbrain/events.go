package splitbrain

import "github.com/galeratop/galeratop/collector/errorlog"

// TakeEvents returns the events that the log was made of, once: a Log is kept for long, and they are not.
func (l *Log) TakeEvents() []errorlog.Event {
	events := l.events
	l.events = nil
	return events
}
