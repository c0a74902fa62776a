// Package ask queries one server and parses the results into the model: it owns connections, the SQL for each flavour
// and version, and limits on responses. Which servers are queried, and when, is up to package collector. Start at
// session.go and statement.go.
package ask
