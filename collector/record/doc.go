// Package record stores snapshots: in memory for rewinding the console, and in files for replay. It queries no servers
// and draws no screens. Start at memory.go, or at format.go for the files.
package record
