package salvage

import (
	"testing"

	"github.com/galeratop/galeratop/cli"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

var must = program.Must

func TestMain(m *testing.M) {
	program.Main(m, cli.Main)
}
