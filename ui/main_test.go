package ui

import (
	"flag"
	"runtime/debug"
	"testing"
	"time"

	"go.uber.org/goleak"
)

var update = flag.Bool("update", false, "write the golden screens anew")

func TestMain(m *testing.M) {
	time.Local = time.UTC   // the clock in the header is local
	debug.SetGCPercent(400) // the tests produce a lot of short-lived frames
	// If the terminal replies to a query after the program has ended, the library's reader blocks until the process
	// exits. The real console exits at once.
	goleak.VerifyTestMain(drawn{m}, goleak.IgnoreTopFunction("github.com/charmbracelet/ultraviolet.(*TerminalReader).sendEvents"))
}
