package ddl

import "fmt"

// Cause is why a server rejects a statement.
type Cause string

// The causes.
const (
	Missing     Cause = "missing"     // a column, index or constraint does not exist
	Duplicate   Cause = "duplicate"   // it exists already
	Needed      Cause = "needed"      // something else depends on it
	Invalid     Cause = "invalid"     // the new definition is not allowed
	Unsupported Cause = "unsupported" // not with this ALGORITHM or LOCK
)

// Rejection says that the server would answer with an error, whatever the rows are. Only common ones are foreseen.
type Rejection struct {
	Cause  Cause
	Reason string
}

func (r *Rejection) Error() string { return r.Reason }

func (e *edit) reject(cause Cause, format string, args ...any) {
	if e.rejection == nil {
		e.rejection = &Rejection{cause, fmt.Sprintf(format, args...)}
	}
}

func (e *edit) missing(optional bool, what, name string) {
	if !optional {
		e.reject(Missing, "there is no %s %s", what, name)
	}
}

func (e *edit) duplicate(optional bool, what, name string) {
	if !optional {
		e.reject(Duplicate, "the %s %s exists already", what, name)
	}
}
