package faults

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/ui/cli"
)

var must = program.Must

func TestMain(m *testing.M) {
	program.Main(m, cli.Main)
}
