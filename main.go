// Command galeratop is a live console for Galera Cluster.
package main

import (
	"embed"
	"os"

	"github.com/galeratop/galeratop/cli"
	"github.com/galeratop/galeratop/internal/process/heap"
	"github.com/galeratop/galeratop/internal/terminal/manual"
)

//go:embed docs/*.md docs/*/*.md
var pages embed.FS

func main() {
	if os.Getenv("GOGC") == "" {
		heap.Pace()
	}
	manual.Files = pages
	os.Exit(cli.Main())
}
