// Package gather reads the input of the health report, with a timeout on every query, and lists what it could not read.
// It changes nothing, and leaves the checks to schema and servers. Start at Survey in schemas.go.
package gather
