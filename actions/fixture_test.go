package actions

import (
	"path/filepath"
	"testing"
	"time"
)

// These helpers mirror internal/testkit/actiontest, which would be an import cycle here.

var noon = time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)

func auditIn(t *testing.T) *Audit {
	t.Helper()
	return &Audit{Path: filepath.Join(t.TempDir(), "state", "audit.jsonl")}
}

func readLog(t *testing.T, a *Audit) (out []AuditLine) {
	t.Helper()
	must(t, a.Each(func(line *AuditLine) { out = append(out, *line) }))
	return out
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
