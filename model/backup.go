package model

import "time"

// Backups is what is known of the cluster's backups.
type Backups struct {
	Last   *Backup       `json:"last,omitempty"`       // the newest that finished; nil if none is known
	MaxAge time.Duration `json:"max_age_ns,omitempty"` // backup_max_age; 0 if it is not set
	// Unread has the error of each source that could not be read, and so may know a newer one.
	Unread []string `json:"unread,omitempty"`
	// NotCounted is the newest backup with a Flaw, if it is newer than Last.
	NotCounted *Backup    `json:"not_counted,omitempty"`
	Dir        BackupPath `json:"dir,omitzero"`   // backup_dir
	Stamp      BackupPath `json:"stamp,omitzero"` // backup_stamp
}

// BackupPath is a place where backups are looked for.
type BackupPath struct {
	Path    string `json:"path"`              // "" if it is not set
	Missing bool   `json:"missing,omitempty"` // it exists on no host
}

// Backup is a finished backup of all schemas, unless it has a Flaw.
type Backup struct {
	Source      string        `json:"source"` // the table, directory or resource that tells of it
	Ended       time.Time     `json:"ended"`
	Took        time.Duration `json:"took_ns,omitempty"` // 0 if unknown, or less than a second
	Node        string        `json:"node,omitempty"`    // the ID of the node that it was taken from, if known
	Incremental bool          `json:"incremental,omitempty"`
	BinaryLog   string        `json:"binary_log,omitempty"` // the one that its node was writing, if recorded
	Flaw        string        `json:"flaw,omitempty"`       // why it does not count
}
