package backup

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// Age returns the time since the last known backup ended.
func Age(s *model.Snapshot) (age time.Duration, known bool) {
	if s.Backups == nil || s.Backups.Last == nil {
		return 0, false
	}
	return max(s.At.Sub(s.Backups.Last.Ended), 0), true
}

// Brief is for somebody who is about to give up data.
func Brief(s *model.Snapshot) string {
	if age, known := Age(s); known {
		return "the last known backup is " + phrase.Roughly(age) + " old"
	}
	return "no backup is known"
}

// Describe returns the lines of the health report.
func Describe(s *model.Snapshot) (lines []string) {
	b := s.Backups
	switch {
	case b == nil:
		return []string{"No backup is known: the sources were not read"}
	case b.Last == nil:
		lines = []string{"No backup is known. docs/data.md says where galeratop looks, and with which grant"}
	default:
		lines = []string{"The last backup " + Details(s), reachWords[LogsReach(s)]}
	}
	for _, why := range b.Unread {
		lines = append(lines, "A source of backups cannot be read: "+why)
	}
	return lines
}

// Details says when, where and how the last backup was taken. There must be one.
func Details(s *model.Snapshot) string {
	last := s.Backups.Last
	age, _ := Age(s)
	node := "an unknown node"
	if n := s.Node(last.Node); n != nil {
		node = n.Name
	}
	text := "ended " + phrase.Roughly(age) + " ago on " + node
	if last.Took > 0 {
		text += ", after " + phrase.Span(last.Took)
	}
	if last.Incremental {
		text += "; it is incremental, and needs the earlier ones"
	}
	return text + " (" + last.Source + ")"
}
