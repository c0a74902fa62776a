package operator

import (
	"os"
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	// The rounds allocate a lot and keep only a few megabytes, so the default would collect hundreds of times.
	debug.SetGCPercent(1000)
	// galeratop syncs every state file, which is free on tmpfs.
	if _, err := os.Stat("/dev/shm"); err == nil {
		_ = os.Setenv("TMPDIR", "/dev/shm")
	}
	os.Exit(m.Run())
}
