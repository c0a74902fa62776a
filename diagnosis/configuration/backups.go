package configuration

import (
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/around/backup"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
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
		Evidence: []model.Evidence{rule.Fact("", "backup_max_age", phrase.Span(b.MaxAge))},
		Do: []string{
			"Read the log of the backup job. Failed and partial backups do not count.",
			"If the job works, give mariadb-backup or xtrabackup the option --history, or set backup_dir in config.toml.",
		},
	}
	for _, why := range b.Unread {
		f.Evidence = append(f.Evidence, rule.Fact("", "not read", mark.Message(why)))
	}
	if len(b.Unread) > 0 {
		f.About, f.Title = "unreadable", "The age of the last backup cannot be read"
		f.Do = append([]string{"Run galeratop doctor: it prints the grant or the sudoers rule, if one is missing."}, f.Do...)
	}
	if known {
		f.About, f.Title, f.Timed = "old", "The last known backup is "+phrase.Roughly(age)+" old", true
		f.Evidence = append(f.Evidence, rule.Fact("", "last backup", backup.Details(v.Snapshot)))
	}
	return []model.Finding{f}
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
