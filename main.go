// Command galeratop is a live console for Galera Cluster.
package main

import (
	"os"
	"runtime/debug"

	"github.com/galeratop/galeratop/cli"
)

func main() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(50) // on a database host, memory is worth more than a little CPU time
	}
	os.Exit(cli.Main())
}
