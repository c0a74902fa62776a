// Command galeratop is a live console for Galera Cluster.
package main

import (
	"os"

	"github.com/galeratop/galeratop/cli"
	"github.com/galeratop/galeratop/internal/heap"
)

func main() {
	if os.Getenv("GOGC") == "" {
		heap.Pace()
	}
	os.Exit(cli.Main())
}
