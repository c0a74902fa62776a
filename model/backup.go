package model

import "time"

// Backups is what is known of the cluster's backups.
type Backups struct {
	Last   *Backup       `json:"last,omitempty"`       // the newest that finished; nil if none is known
	MaxAge time.Duration `json:"max_age_ns,omitempty"` // backup_max_age; 0 if it is not set
	// Unread has the error of each source that could not be read, and so may know a newer one.
	Unread []string `json:"unread,omitempty"`
}

// Backup is a finished backup of all schemas.
type Backup struct {
	Source      string        `json:"source"` // the table, directory or resource that tells of it
	Ended       time.Time     `json:"ended"`
	Took        time.Duration `json:"took_ns,omitempty"` // 0 if unknown, or less than a second
	Node        string        `json:"node,omitempty"`    // the ID of the node that it was taken from, if known
	Incremental bool          `json:"incremental,omitempty"`
	BinaryLog   string        `json:"binary_log,omitempty"` // the one that its node was writing, if recorded
}
