package verify

import "time"

// Version is the version of the JSON form of a Result. It grows when a field changes its meaning or goes.
const Version = 1

// Result is what was compared, and what came of it.
type Result struct {
	Version int       `json:"version"`
	Began   time.Time `json:"began"`
	Ended   time.Time `json:"ended"`
	Servers []Server  `json:"servers"`
	// Schema is where the definitions of tables, columns and indexes differ.
	Schema []Difference `json:"schema_differences"`
	Tables []Table      `json:"tables"`
	Rows   int64        `json:"rows"` // compared, on each server
	// Odd are the servers that differ from the majority; none where nothing differs, or no side has one.
	Odd []string `json:"odd_ones_out"`
	// Split says that a split brain is on record of which nobody has chosen a side: the majority need not be the one to keep.
	Split bool `json:"after_split_brain,omitempty"`
	// Hidden says that the account has no right to read all tables: there may be some that it does not see.
	Hidden bool `json:"tables_may_be_hidden"`
	// Some says that only some of the tables were asked for.
	Some        bool `json:"only_some_tables"`
	Interrupted bool `json:"interrupted"`
	// Taken is what an earlier comparison had found equal, and this one did not read again; nil: nothing.
	Taken *Taken `json:"taken_over,omitempty"`
}

// Server is one of those that were compared, or were to be.
type Server struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Version string `json:"version"`
	Left    string `json:"left_out,omitempty"` // why it was not compared, or not to the end
}

// Verdict is what is known of a table.
type Verdict string

// The verdicts.
const (
	Equal     Verdict = "equal"        // every row was compared on every server
	Different Verdict = "different"    // proven
	Open      Verdict = "not compared" // at least a part of it, see Table.Missing
)

// Table is one table.
type Table struct {
	Name    string   `json:"name"` // schema.table
	Verdict Verdict  `json:"verdict"`
	Rows    int64    `json:"rows"` // compared, on each server
	Missing []string `json:"not_compared,omitempty"`
	// Differing is how many rows are proven to differ; More says that the search ended there.
	Differing int   `json:"differing_rows,omitempty"`
	More      bool  `json:"more,omitempty"`
	Examples  []Row `json:"examples,omitempty"`
}

// Row is a row that differs.
type Row struct {
	Key   string   `json:"key,omitempty"` // a = 1, b = 'x'; "" with privacy, and without a key
	Sides []Side   `json:"sides"`
	Cells []Column `json:"columns,omitempty"` // those that differ, where the row is on several sides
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

// Side is what some servers have in common.
type Side struct {
	Servers []string `json:"servers"` // names
	Has     string   `json:"has"`     // "" where it is missing there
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

// Whole reports whether every row of every table was compared on all servers that take part to the end.
func (r *Result) Whole() bool {
	return r.Incomplete() == 0 && !r.Interrupted && !r.Hidden && !r.Some && len(r.Tables) > 0
}

// Incomplete counts the tables of which something was not compared.
func (r *Result) Incomplete() (n int) {
	for i := range r.Tables {
		if r.Tables[i].Verdict == Open || len(r.Tables[i].Missing) > 0 || r.Tables[i].More {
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
		compared := false
		for _, s := range r.Servers {
			compared = compared || s.ID == id && s.Left == ""
		}
		if !compared {
			return false
		}
	}
	return true
}

// Progress is how far a comparison is.
type Progress struct {
	Step   string // what is being done, or waited for
	Table  string
	Tables int // done
	Of     int // tables in all
	Rows   int64
	Taken  int64 // of these rows, those of an earlier comparison
	OfRows int64 // an estimate
	Rate   float64
	Found  int // differing rows and definitions
}
