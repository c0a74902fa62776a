package backup

import (
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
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
		return "the last known backup is " + humanize.Roughly(age) + " old"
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
	if b.NotCounted != nil {
		lines = append(lines, "A backup does not count: "+Flawed(s))
	}
	lines = append(lines, MissingPaths(b)...)
	for _, why := range b.Unread {
		lines = append(lines, "A source of backups cannot be read: "+why)
	}
	return lines
}

// MissingPaths has a sentence for each path of config.toml that no host has.
func MissingPaths(b *model.Backups) (lines []string) {
	if b.Dir.Missing {
		lines = append(lines, "backup_dir "+b.Dir.Path+" does not exist")
	}
	if b.Stamp.Missing {
		lines = append(lines, "backup_stamp "+b.Stamp.Path+" does not exist")
	}
	return lines
}

// Flawed says why a backup does not count, and which one. There must be one.
func Flawed(s *model.Snapshot) string {
	b := s.Backups.NotCounted
	if b.Ended.After(s.At.Add(time.Minute)) {
		return b.Flaw + " (" + b.Source + ")"
	}
	return b.Flaw + ". It " + details(s, b)
}

// Details says when, where and how the last backup was taken. There must be one.
func Details(s *model.Snapshot) string { return details(s, s.Backups.Last) }

func details(s *model.Snapshot, last *model.Backup) string {
	age := max(s.At.Sub(last.Ended), 0)
	node := "an unknown node"
	if n := s.Node(last.Node); n != nil {
		node = n.Name
	}
	text := "ended " + humanize.Roughly(age) + " ago on " + node
	if last.Took > 0 {
		text += ", after " + humanize.Span(last.Took)
	}
	if last.Incremental {
		text += "; it is incremental, and needs the earlier ones"
	}
	return text + " (" + last.Source + ")"
}
