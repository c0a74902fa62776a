package model

import "time"

// Inspection holds the details of one thread, read on demand. Its parts are independent: one that fails records its
// error without affecting the others.
type Inspection struct {
	At     time.Time     `json:"at"`
	Took   time.Duration `json:"took_ns"`
	Thread uint64        `json:"thread"`
	// Gone explains that the thread has ended or is now a different one; empty while it exists.
	Gone string `json:"gone,omitempty"`
	// Changed is true if the thread has moved on to another statement.
	Changed    bool                `json:"changed,omitempty"`
	Process    Process             `json:"process"`
	Text       StatementText       `json:"text"`
	Trx        InspectedTrx        `json:"transaction"`
	Locks      InspectedLocks      `json:"locks"`
	Metadata   InspectedLocks      `json:"metadata_locks"`
	History    InspectedStatements `json:"history"`
	Attributes InspectedAttributes `json:"attributes"`
	// InstrumentedAs is the thread's number in performance_schema.
	InstrumentedAs Num `json:"instrumented_as"`
}

// Part is the read status of one part of an inspection.
type Part struct {
	Error string `json:"error,omitempty"` // why it could not be read, in words
	Grant string `json:"grant,omitempty"` // the privilege that was missing
	Note  string `json:"note,omitempty"`  // a caveat about the data
}

// StatementText is a statement as its client sent it, with its line breaks.
type StatementText struct {
	Text  string `json:"text"`
	Bytes int64  `json:"bytes"` // length of the full statement, as reported
	Cut   bool   `json:"cut"`   // Text is truncated
}

// InspectedTrx is the open InnoDB transaction of a thread.
type InspectedTrx struct {
	Part
	Open      bool          `json:"open"`
	ID        Num           `json:"id"`
	State     string        `json:"state,omitempty"`
	Operation string        `json:"operation,omitempty"`
	Isolation string        `json:"isolation,omitempty"`
	ReadOnly  Flag          `json:"read_only"`
	Age       time.Duration `json:"age_ns"` // by the server's clock, whole seconds
	// Waiting is how long it has been waiting for a row lock, whole seconds;
	// unknown when it does not wait.
	Waiting      Num    `json:"waiting_seconds"`
	Requested    string `json:"requested_lock,omitempty"`
	RowsLocked   Num    `json:"rows_locked"`
	RowsModified Num    `json:"rows_modified"`
	TablesInUse  Num    `json:"tables_in_use"`
	TablesLocked Num    `json:"tables_locked"`
	Instrumented Num    `json:"instrumented"` // its number in performance_schema
}

// InspectedLocks are the locks of one kind that a thread holds or waits for.
type InspectedLocks struct {
	Part
	Rows []InspectedLock `json:"rows"`
	More bool            `json:"more"` // the row limit was hit
}

// InspectedLock is one lock.
type InspectedLock struct {
	Object  string `json:"object"` // schema.table, and the index
	Type    string `json:"type"`   // RECORD, TABLE, GLOBAL, ...
	Mode    string `json:"mode"`
	Data    string `json:"data,omitempty"` // the key that is locked
	Waiting bool   `json:"waiting"`
}

// InspectedStatements are the latest statements of a thread, the newest first.
type InspectedStatements struct {
	Part
	Rows []InspectedStatement `json:"rows"`
}

// InspectedStatement is one statement that performance_schema keeps.
type InspectedStatement struct {
	Event    Num           `json:"event"`
	Text     string        `json:"text"` // printable, one line; truncated by the server
	Took     time.Duration `json:"took_ns"`
	Affected Num           `json:"rows_affected"`
	Examined Num           `json:"rows_examined"`
	Errno    Num           `json:"error"` // 0 on success
	// InTrx is true for a statement of the transaction that is open now.
	InTrx bool `json:"in_transaction"`
	trx   Num
}

// InspectedAttributes are what the client's library sent when it connected.
type InspectedAttributes struct {
	Part
	Rows []Attribute `json:"rows"`
}

// Attribute is one connection attribute: program_name, _client_name, _pid, ...
type Attribute struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// SetTransaction records the performance_schema ID of the statement's transaction.
func (s *InspectedStatement) SetTransaction(trx Num) { s.trx = trx }

// MarkOpenStatements sets InTrx on the statements of the open transaction. Call it once all parts are read.
func (i *Inspection) MarkOpenStatements() {
	for k := range i.History.Rows {
		s := &i.History.Rows[k]
		s.InTrx = i.Trx.Instrumented.Known && s.trx.Known && s.trx == i.Trx.Instrumented
	}
}

// Explanation is the execution plan of a statement. It is never obtained by running the statement.
type Explanation struct {
	At        time.Time     `json:"at"`
	Took      time.Duration `json:"took_ns"`
	Statement string        `json:"statement"` // what was explained, printable
	// Source says in words where the plan comes from: the running statement, or
	// its text.
	Source string `json:"source"`
	// Live is true for the actual plan of the running statement, false for a fresh EXPLAIN of its text.
	Live    bool       `json:"live"`
	Columns []string   `json:"columns,omitempty"`
	Rows    [][]string `json:"rows,omitempty"` // as the server prints them; NULL is empty
	JSON    string     `json:"json,omitempty"` // printable, with line breaks; only when asked for
	// Refused says why there is no plan; empty when there is one.
	Refused string `json:"refused,omitempty"`
	// ServerMessages are the errors behind Refused that it does not explain. They may quote the statement.
	ServerMessages []string `json:"server_messages,omitempty"`
	Grant          string   `json:"grant,omitempty"` // the privilege that was missing
}
