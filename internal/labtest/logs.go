package labtest

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
)

// HasNoTrace is for the log of a server with which all went well. A line that it has too is no evidence of anything.
func HasNoTrace(t *testing.T, node, log string) {
	t.Helper()
	joined := false
	for _, e := range errorlog.Parse(log, time.UTC) {
		joined = joined || (e.Kind == errorlog.Summary && e.Run.Joined)
		if e.Cause != nil {
			t.Errorf("%s: a healthy start yields %s: %s", node, e.Cause.ID, e.Text)
		}
	}
	if !joined {
		t.Errorf("%s: its log shows no start:\n%s", node, log)
	}
}
