package operator

import (
	"os"
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	// The rounds allocate a lot and keep only a few megabytes, so the default would collect hundreds of times.
	debug.SetGCPercent(1000)
	os.Exit(m.Run())
}
