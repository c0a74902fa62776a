package model

import "time"

// Digests holds a node's statement digests from performance_schema: recently used ones first, by load, then the rest by
// total time since the server started or the table was truncated.
type Digests struct {
	Reading
	Rows    []Digest `json:"rows"`
	Partial bool     `json:"partial,omitempty"` // the table may have more rows
	Merged  bool     `json:"merged,omitempty"`  // each row is the sum of all schemas, and names one of them
}

// Digest is one normalised statement in one schema. Its numbers are sums since
// it was first seen.
type Digest struct {
	ID        string        `json:"id"` // empty: all statements that the table had no room for
	Schema    string        `json:"schema,omitempty"`
	Text      string        `json:"text"`
	Calls     int64         `json:"calls"`
	Failed    int64         `json:"errors,omitempty"` // calls that ended with an error
	Total     time.Duration `json:"total_ns"`
	Max       time.Duration `json:"max_ns"`
	P95       time.Duration `json:"p95_ns,omitempty"` // MySQL 8; 0: not known
	Examined  int64         `json:"rows_examined"`
	Sent      int64         `json:"rows_sent"`
	Affected  int64         `json:"rows_affected"`
	Age       time.Duration `json:"age_ns"`               // since it was first seen, by the server's clock
	Sample    string        `json:"sample,omitempty"`     // a statement with its literals, MySQL 8
	SampleCut bool          `json:"sample_cut,omitempty"` // Sample is only its start
}

// AccountCounts is what performance_schema has counted for each account since the server started.
type AccountCounts struct {
	Reading
	Of map[string]AccountCount // by user name; appliers have none
}

// AccountCount is the statements of one account.
type AccountCount struct {
	Calls, Failed int64
	// SchemaChanges tells where a change was sent: all other counters have it on every node.
	SchemaChanges int64
}
