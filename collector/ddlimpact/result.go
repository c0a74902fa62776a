package ddlimpact

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// Verdict sums up a statement or a file.
type Verdict int

// The verdicts. Each outranks those before it.
const (
	Harmless Verdict = iota
	Stalls           // writes may stand still for longer than Options.MaxStall
	Unknown
	Dangerous
)

func (v Verdict) String() string { return [...]string{"harmless", "stalls", "unknown", "dangerous"}[v] }

// MarshalText gives JSON the name.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// Way is how a statement is best run. It is empty if a danger or an unknown has to be settled first.
type Way string

// The ways.
const (
	AsItIs     Way = "as-it-is"
	NodeByNode Way = "node-by-node"
	AtOnce     Way = "at-once" // an index on a small table
	OnlineTool Way = "online-tool"
	InBatches  Way = "in-batches"
	QuietTime  Way = "quiet-time" // nothing avoids the stall
)

// Code is the type of a note.
type Code string

// What is in the way now.
const (
	TableLock   Code = "table-lock"
	GlobalLock  Code = "global-lock"
	Transaction Code = "open-transaction"
	OtherChange Code = "other-change"
	UnfitNode   Code = "unfit-node"
)

// What is dangerous.
const (
	Differs       Code = "definition-differs"
	NoKey         Code = "no-key"
	NotInnoDB     Code = "not-innodb"
	Rejected      Code = "rejected"
	FailsOnData   Code = "fails-on-data"
	Diverges      Code = "rows-diverge"
	WriteSetLimit Code = "write-set-limit"
	NotReplicated Code = "not-replicated"
	DiskFull      Code = "disk-full"
	Splits        Code = "nodes-disagree"
	Privilege     Code = "privilege"
)

// What is unknown, or only good to know.
const (
	NotUnderstood Code = "not-understood"
	AfterUnknown  Code = "after-unknown"
	NotRead       Code = "not-read"
	NotChecked    Code = "not-checked"
	LocksUnseen   Code = "locks-unseen"
	DeletesRows   Code = "deletes-rows"
	Setting       Code = "setting"
	RunsCode      Code = "runs-code"
	Untried       Code = "untried"
	Uncommitted   Code = "uncommitted"
)

// Note is one fact about a statement.
type Note struct {
	Code    Code    `json:"code"`
	Verdict Verdict `json:"verdict"` // the least that follows from it
	Node    string  `json:"node,omitempty"`
	Text    string  `json:"text"`
}

func note(code Code, v Verdict, format string, args ...any) Note {
	return Note{Code: code, Verdict: v, Text: model.Printable(fmt.Sprintf(format, args...), 1000)}
}

func (n Note) on(node string) Note {
	n.Node = node
	return n
}

// General reports whether the note holds for any schema change.
func (n Note) General() bool {
	return slices.Contains([]Code{GlobalLock, OtherChange, UnfitNode, LocksUnseen}, n.Code)
}

// Result is the judgement of one statement.
type Result struct {
	Line      int           `json:"line"`
	SQL       string        `json:"-"`         // whole, to be run
	Schema    string        `json:"-"`         // the default database of SQL
	Statement string        `json:"statement"` // shortened and without secrets, to be shown
	Kind      ddl.Kind      `json:"kind,omitempty"`
	Tables    []ddl.Name    `json:"tables,omitempty"`
	Verdict   Verdict       `json:"verdict"`
	Algorithm ddl.Algorithm `json:"algorithm,omitzero"`
	Rebuilds  bool          `json:"rebuilds,omitempty"`
	Reason    string        `json:"reason,omitempty"`
	Time      Range         `json:"time,omitzero"`
	Stall     Range         `json:"stall,omitzero"` // of all writes; without Galera, of those to the table
	Basis     string        `json:"basis,omitempty"`
	DiskBytes int64         `json:"disk_bytes,omitempty"` // on each node, while it runs
	// Blockers are what is in the way now. Those that do not hold the change up are Harmless.
	Blockers []Note           `json:"blockers,omitempty"`
	Notes    []Note           `json:"notes,omitempty"` // dangers, unknowns and remarks
	Way      Way              `json:"way,omitempty"`
	Advice   string           `json:"advice,omitempty"`
	Command  string           `json:"command,omitempty"`      // for a POSIX shell
	Index    *ddl.IndexChange `json:"index_change,omitempty"` // set if it may be made node by node

	Operation string `json:"-"` // the clause of an ALTER that concerns the whole table, such as "drop partition"
	inSession bool   // it is about a temporary table, or writes rows
}

// Runnable reports whether galeratop runs the statement as it is.
func (r *Result) Runnable() bool { return r.Verdict == Harmless && r.definesTables() }

// definesTables reports whether the effect of the statement shows in the definitions of tables, where it is read back.
// A DROP is harmless for the cluster, but galeratop keeps no copy of its rows.
func (r *Result) definesTables() bool {
	kinds := []ddl.Kind{ddl.AlterTable, ddl.CreateTable, ddl.RenameTable}
	return slices.Contains(kinds, r.Kind) && !r.inSession
}

func (r *Result) add(notes ...Note) {
	for _, n := range notes {
		if !slices.Contains(r.Notes, n) {
			r.Notes = append(r.Notes, n)
		}
	}
}

func (r *Result) note(code Code, v Verdict, format string, args ...any) {
	r.add(note(code, v, format, args...))
}

func (r *Result) reject(format string, args ...any) {
	r.note(Rejected, Dangerous, "the server would reject it: "+format, args...)
}

// Worst returns the verdict that follows from notes.
func Worst(notes []Note) Verdict {
	v := Harmless
	for _, n := range notes {
		v = max(v, n.Verdict)
	}
	return v
}

// Report is the judgement of a file.
type Report struct {
	Version    int              `json:"version"`
	Cluster    string           `json:"cluster"`
	Galera     bool             `json:"galera"`
	Verdict    Verdict          `json:"verdict"`
	Account    string           `json:"account,omitempty"`    // that would run it, if it was named
	FreeBytes  map[string]int64 `json:"free_bytes,omitempty"` // by node, where it is known
	Statements []*Result        `json:"statements"`
}
