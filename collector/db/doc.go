// Package db queries one server and parses the results into the model: it owns connections, limits on responses, and
// each statement with its SQL per flavour and its cadence. Which servers are polled is up to package collector. Start
// at session.go and statement.go.
package db
