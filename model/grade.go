package model

// Grade says how well a cause is known.
type Grade string

// The grades. What an earlier release stored has none.
const (
	// GradeShown is a cause that the evidence shows.
	GradeShown Grade = "shown"
	// GradePossible is a cause that fits the evidence, as others do. It comes with its rivals, and with no advice that
	// can hurt.
	GradePossible Grade = "possible"
)

// Rival is one of several causes that fit the same evidence.
type Rival struct {
	Cause string `json:"cause"` // a short clause
	Check string `json:"check"` // a clause: what can be seen if it is this one
}

func (r Rival) String() string { return "Possible cause: " + r.Cause + ". If so, " + r.Check + "." }

// GradeOf returns the grade of a cause with these rivals.
func GradeOf(rivals []Rival) Grade {
	if len(rivals) > 0 {
		return GradePossible
	}
	return GradeShown
}
