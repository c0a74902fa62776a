package configuration

import (
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

var backupRule = rule.Rule{
	ID: "backup-overdue", Level: model.LevelWarning, Kind: model.KindExposed,
	Source: "backup_max_age in config.toml", Find: findOverdueBackup,
}

func findOverdueBackup(v *rule.View) []model.Finding {
	b := v.Backups
	if b == nil || b.MaxAge == 0 || v.LinkedCluster != "" {
		return nil
	}
	age, known := backup.Age(v.Snapshot)
	if (known && age <= b.MaxAge) || (!known && v.AllUnreachable()) {
		return nil
	}
	f := model.Finding{
		About: "missing", Title: "No finished backup was found",
		Why:      "A DROP TABLE or a wrong DELETE reaches every node at once. Only a backup brings those rows back.",
		Evidence: []model.Evidence{rule.Fact("", "backup_max_age", humanize.Span(b.MaxAge))},
		Do:       backupAdvice(b),
	}
	for _, missing := range backup.MissingPaths(b) {
		f.Title = "No finished backup was found: " + missing
		f.Evidence = append(f.Evidence, rule.Fact("", "not found", missing))
	}
	if b.NotCounted != nil {
		f.Title = "The backup that was found does not count: " + b.NotCounted.Flaw
		f.Evidence = append(f.Evidence, rule.Fact("", "not counted", backup.Flawed(v.Snapshot)))
	}
	for _, why := range b.Unread {
		f.Evidence = append(f.Evidence, rule.Fact("", "not read", mark.Message(why)))
	}
	if len(b.Unread) > 0 {
		f.About, f.Title = "unreadable", "The age of the last backup cannot be read"
		f.Do = append([]string{"Run galeratop doctor: it prints the grant or the sudoers rule, if one is missing."}, f.Do...)
	}
	if known {
		f.About, f.Title, f.Timed = "old", "The last known backup is "+humanize.Roughly(age)+" old", true
		f.Evidence = append(f.Evidence, rule.Fact("", "last backup", backup.Details(v.Snapshot)))
	}
	return []model.Finding{f}
}

// backupAdvice follows from what is set and what was seen.
func backupAdvice(b *model.Backups) []string {
	do := []string{"Read the log of the backup job. Failed and partial backups do not count."}
	switch seen := b.Last != nil || b.NotCounted != nil; {
	case b.Dir.Missing:
		do = append(do, "No node's host has "+b.Dir.Path+". Correct that path in config.toml, or mount its file system.")
	case b.Dir.Path != "" && !seen && len(b.Unread) == 0:
		do = append(do, "Archives and dumps in "+b.Dir.Path+" are not read. For a streamed backup, point --extra-lsndir there.")
	case b.Dir.Path == "" && b.Stamp.Path == "" && !seen:
		do = append(do, "If the job works, give mariadb-backup or xtrabackup the option --history, or set backup_dir in config.toml.")
	}
	switch {
	case b.Stamp.Path != "":
		do = append(do, "After each success, the job must touch "+b.Stamp.Path+": on a node's host, or without host access on this machine.")
	case b.Last == nil || b.NotCounted != nil:
		do = append(do, "To count any backup that you trust, let its job touch a file after success, "+
			"and name that as backup_stamp in config.toml.")
	}
	return do
}

// explainDesync adds what backups have to do with wsrep_desync=ON. The lock of one that dies is released, but what its
// script has set stays.
func explainDesync(f model.Finding, n *model.Node, own *model.OwnDesync) model.Finding {
	if own != nil {
		f.Title = n.Name + " was desynced by " + mark.User(own.User) + " with galeratop"
		f.Do[0] = "Ask whether that work is done. If an index change is unfinished, galeratop ddl --resume returns the node."
		by := mark.User(own.User) + " on " + mark.Host(own.Host)
		f.Evidence = append(f.Evidence, model.Evidence{Variable: "desynced by", Value: by}, model.Evidence{Variable: "for", Value: own.For})
		return f
	}
	f.Rivals = []model.Rival{
		{Cause: "somebody is still working on it", Check: "the Queries pane has that session, or a backup tool runs on its host"},
		{Cause: "a backup died and left it desynced", Check: "the log of the backup job ends early, and no backup tool runs on its host"},
	}
	return f
}
