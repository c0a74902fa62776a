package verify

import (
	"slices"
	"time"
)

// Version is the version of Result's JSON form. Increase it when a field is removed or changes its meaning.
const Version = 1

// Result is the outcome of a comparison.
type Result struct {
	Version int       `json:"version"`
	Began   time.Time `json:"began"`
	Ended   time.Time `json:"ended"`
	Servers []Server  `json:"servers"`
	// Schema is where the definitions of tables, columns and indexes differ.
	Schema []Difference `json:"schema_differences"`
	Tables []Table      `json:"tables"`
	Rows   int64        `json:"rows"` // compared, on each server
	// Outliers are the members that differ from most of their cluster, and the replicas that differ from their source.
	Outliers []string `json:"odd_ones_out"`
	// UnlikeSource are the servers that differ from the source that feeds them, unless most of their cluster does not.
	UnlikeSource []string `json:"differ_from_source,omitempty"`
	// Split is set if a split brain is on record and no side was chosen: the majority may not be the side to keep.
	Split bool `json:"after_split_brain,omitempty"`
	// Hidden is set if the account lacks global SELECT and may not see every table.
	Hidden bool `json:"tables_may_be_hidden"`
	// Filtered is set if only some tables were requested.
	Filtered    bool `json:"only_some_tables"`
	Interrupted bool `json:"interrupted"`
	// Resumed is what an earlier run found equal and this one skipped, or nil.
	Resumed *Resumed `json:"taken_over,omitempty"`
}

// Server is a server that was selected for comparison.
type Server struct {
	ID       string `json:"id"`
	Name     string `json:"name"`
	Version  string `json:"version"`
	Excluded string `json:"left_out,omitempty"` // why it was skipped or dropped out
}

// Verdict is the outcome for a table.
type Verdict string

// The verdicts.
const (
	Equal       Verdict = "equal"        // every row was compared on every server
	Different   Verdict = "different"    // proven
	NotCompared Verdict = "not compared" // wholly or in part; see Table.Missing
)

// Table is the result for one table.
type Table struct {
	Name    string   `json:"name"` // schema.table
	Verdict Verdict  `json:"verdict"`
	Rows    int64    `json:"rows"` // compared, on each server
	Missing []string `json:"not_compared,omitempty"`
	// Differing counts the rows proven to differ. More is set if the search stopped at the limit.
	Differing int   `json:"differing_rows,omitempty"`
	More      bool  `json:"more,omitempty"`
	Examples  []Row `json:"examples,omitempty"`
	// Counts is set for a table whose rows can only be counted. Equal counts do not make it Equal.
	Counts []Count `json:"rows_by_server,omitempty"`
}

// Count is how many rows one server has in a table.
type Count struct {
	Server string `json:"server"` // name
	Rows   int64  `json:"rows"`
}

// Row is a row that differs.
type Row struct {
	Key   string   `json:"key,omitempty"` // a = 1, b = 'x'; "" with privacy, and without a key
	Sides []Side   `json:"sides"`
	Cells []Column `json:"columns,omitempty"` // the differing columns, if every server has the row
}

// Column is a value that differs.
type Column struct {
	Name  string `json:"name"`
	Sides []Side `json:"sides,omitempty"` // none with privacy
}

// Difference is a part of a table's definition that differs.
type Difference struct {
	Table string `json:"table"`
	What  string `json:"what"` // table, engine, column a, index b
	Sides []Side `json:"sides"`
}

// Side is a group of servers that have the same value.
type Side struct {
	Servers []string `json:"servers"` // names
	Has     string   `json:"has"`     // "" if missing
}

// Differs reports whether anything is proven to differ.
func (r *Result) Differs() bool {
	for i := range r.Tables {
		if r.Tables[i].Verdict == Different {
			return true
		}
	}
	return len(r.Schema) > 0
}

// Whole reports whether every row of every table was compared on all remaining servers.
func (r *Result) Whole() bool {
	return r.Incomplete() == 0 && !r.Interrupted && !r.Hidden && !r.Filtered && len(r.Tables) > 0
}

// Incomplete counts the tables that were not fully compared.
func (r *Result) Incomplete() (n int) {
	for i := range r.Tables {
		if r.Tables[i].Verdict == NotCompared || len(r.Tables[i].Missing) > 0 || r.Tables[i].More {
			n++
		}
	}
	return n
}

// Proves reports whether all rows of all tables are the same on all of these servers.
func (r *Result) Proves(ids []string) bool {
	if r.Differs() || !r.Whole() {
		return false
	}
	for _, id := range ids {
		if !slices.ContainsFunc(r.Servers, func(s Server) bool { return s.ID == id && s.Excluded == "" }) {
			return false
		}
	}
	return true
}

// Progress is the state of a running comparison.
type Progress struct {
	Step    string // what is being done, or waited for
	Table   string
	Tables  int // done
	Of      int // tables in all
	Rows    int64
	Resumed int64 // how many of Rows come from a checkpoint
	OfRows  int64 // an estimate
	Rate    float64
	Found   int // differing rows and definitions
}
