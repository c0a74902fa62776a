// Command galeratop is a live console for Galera Cluster.
package main

import (
	"embed"
	"os"

	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/cli/manual"
)

//go:embed docs/*.md docs/*/*.md
var pages embed.FS

func main() {
	if os.Getenv("GOGC") == "" {
		cli.PaceHeap()
	}
	manual.Files = pages
	os.Exit(cli.Main())
}
