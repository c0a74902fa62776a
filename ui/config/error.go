package config

import (
	"strconv"
	"strings"
)

// Error is a mistake in a flag, file or value. Its message is one line with the location, the problem and a hint, and
// never contains a password.
type Error struct {
	Where string // a flag, "file:line", or ""
	What  string // what is wrong
	Hint  string // what to do, or ""
	Err   error  // the cause, or nil; its text is part of the message
}

// Error returns the message as one line.
func (e *Error) Error() string {
	var b strings.Builder
	if e.Where != "" {
		b.WriteString(e.Where + ": ")
	}
	b.WriteString(e.What)
	if e.Err != nil {
		b.WriteString(": " + e.Err.Error())
	}
	if e.Hint != "" {
		b.WriteString("; " + e.Hint)
	}
	return oneLine(b.String())
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// ExitCode is the exit status for a usage error.
func (e *Error) ExitCode() int { return 2 }

// oneLine replaces control characters with spaces, since messages quote from files.
func oneLine(s string) string {
	return strings.Map(func(r rune) rune {
		if r != '\t' && !strconv.IsPrint(r) {
			return ' '
		}
		return r
	}, s)
}

// at formats a location as file:line.
func at(file string, line int) string {
	if line <= 0 {
		return file
	}
	return file + ":" + strconv.Itoa(line)
}
