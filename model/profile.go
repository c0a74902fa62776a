package model

import "time"

// Profile holds the last seconds of process lists that were read at random moments, many times a second.
type Profile struct {
	Reading
	Moments []Moment // oldest first
}

// Moment is what clients were running at one time.
type Moment struct {
	At    time.Time
	Calls []Call
}

// Call is a running statement. User and Host are those of the login, if that was seen, and not of a routine's definer.
type Call struct {
	Process
	Form  string // the normal form of the whole statement
	Whole bool   // Query has all of it
}
