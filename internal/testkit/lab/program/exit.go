package program

// The exit codes, as the manual gives them.
const (
	ExitOK       = 0
	ExitWarning  = 1
	ExitCritical = 2
	ExitUnknown  = 3
	ExitAsk      = 5
	ExitWatch    = 6
	ExitRefused  = 7
)
