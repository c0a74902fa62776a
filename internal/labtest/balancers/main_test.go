package balancers

import (
	"log"
	"os"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/ui/cli"
)

var must = program.Must

func TestMain(m *testing.M) {
	if order := os.Getenv(drillOrderVariable); order != "" {
		if err := runDrillOrder(order); err != nil {
			log.Fatal(err)
		}
		return
	}
	program.Main(m, cli.Main)
}
