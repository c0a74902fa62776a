// Package record stores snapshots: in memory for rewinding the console, in files for replay, and as a summary for 90
// days. It queries no servers and draws no screens. Start at memory.go, or at format.go and summary.go for the files.
package record
