package model

// Procedures is what a server tells of the stored procedures that its clients may be running.
type Procedures struct {
	// Calls counts the CALLs since the server started, and PerSecond those of a moment ago. The rate is measured only
	// if nothing else can tell.
	Calls     int64
	PerSecond float64
	// Bodies has, with single spaces, the text of a schema's procedures and of the functions that they use. It lacks a
	// schema that was not read. Functions has the text of its other functions.
	Bodies, Functions map[string]string
	// Unread is true if the routines of some schema could not be read.
	Unread bool
	// Traced is true if performance_schema records statements. Nested then has the normal forms of those in a CALL.
	Traced bool
	Nested []string
	// Proxied has the ports of the connections on which a ProxySQL has sent a CALL that still ran.
	Proxied []string
}
