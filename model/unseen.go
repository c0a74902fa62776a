package model

// Unseen is trouble that could be there although the verdict is good.
type Unseen struct {
	ID    string   `json:"id"`    // sql-errors, logins, binlog-filters, peer-names, follow-up or internal-error
	What  string   `json:"what"`  // a few words
	Why   string   `json:"why"`   // a clause
	Nodes []string `json:"nodes"` // IDs
	// Source is the ID of the source that was not read, for follow-up.
	Source string `json:"source,omitempty"`
	// Needs is the step that closes the gap, in a word or two, or "". It is not recorded.
	Needs string `json:"-"`
}
