package protocol

import (
	"fmt"
)

// Error codes, as on real servers.
const (
	ErrNotReady       = 1047
	ErrBadSchema      = 1049
	ErrBadColumn      = 1054
	ErrSyntax         = 1064
	ErrNoThread       = 1094
	ErrKillDenied     = 1095
	ErrNoTable        = 1146
	ErrNoVariable     = 1193
	ErrRunning        = 1198
	ErrBadArguments   = 1210
	ErrGlobalOnly     = 1229
	ErrWrongValue     = 1231
	ErrReadOnly       = 1238
	ErrInterrupted    = 1317
	ErrFailed         = 1396
	ErrReadOnlyTrx    = 1792
	ErrNotExplainable = 1933
	ErrNoQuery        = 1957
	ErrTooLong        = 1969
)

var sqlStates = map[uint16]string{
	ErrNotReady: "08S01", ErrBadSchema: "42000", ErrBadColumn: "42S22", ErrSyntax: "42000", ErrNoTable: "42S02",
	ErrWrongValue: "42000", ErrInterrupted: "70100",
}

// Errorf returns an error with the SQLSTATE that belongs to the code.
func Errorf(code uint16, format string, args ...any) *Error {
	state, ok := sqlStates[code]
	if !ok {
		state = "HY000"
	}
	return &Error{Code: code, State: state, Message: fmt.Sprintf(format, args...)}
}
