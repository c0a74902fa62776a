package model

import "time"

// TroubleSpan is how far the diagnosis looks back.
const TroubleSpan = 10 * time.Minute

// TroubleKind is what happened.
type TroubleKind uint8

// The kinds of trouble.
const (
	TroubleCrash   TroubleKind = iota // the server ended without a shutdown, and was started again
	TroubleCutOff                     // it lost the Primary Component, and came back
	TroubleError                      // it logged a known error, and ran on
	TroubleStall                      // its commits waited for the group
	TroubleLate                       // it did not answer in time, while others did
	TroubleUnusual                    // it logged a line that is new, or much more frequent than before
)

// Trouble is something that has happened to a node, and may be over. The texts come from its log, if at all.
type Trouble struct {
	Node   string // ID
	Kind   TroubleKind
	At     time.Time
	Lasted time.Duration

	Line, Meaning, Cure string
	Rivals              []Rival
	Over                bool // its host shows that the cause does not hold any more

	Count   int  // of the lines like an unusual one
	IsError bool // and not a warning
}
