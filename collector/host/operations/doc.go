// Package operations has all that changes a node's host: it starts, stops and holds the server, recovers its position,
// copies and removes its files, takes its lock and leaves notes. It does not decide what should be done (see
// actions/service). A Change touches only checked absolute paths, just after proving that the server is stopped. Start
// with Service.Do and Change.Apply.
package operations
