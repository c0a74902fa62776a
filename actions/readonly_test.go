package actions

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
)

// These records affect other consoles: an aborted rolling restart, a side that was given up.
func TestAReadOnlyConsoleWritesNothingDown(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.jsonl")
	audit := &Audit{Path: path, ReadOnly: true}
	if err := audit.LogProcedure("shop", Procedure{ID: "1"}, time.Now()); err == nil {
		t.Error("it told how a rolling restart goes on")
	}
	book := splitbrain.New("")
	r := NewRunner(Options{Audit: audit, Apart: book, Session: Session{Cluster: "shop", ReadOnly: true}})
	s := &model.Snapshot{At: time.Now(), Nodes: []*model.Node{{ID: "a:1", Name: "db1", Address: "a:1"}, {ID: "b:1", Name: "db2", Address: "b:1"}}}
	r.Observe(s)
	if r.GiveUp([]string{"a:1"}) == nil || r.DeclareEqual([]string{"a:1", "b:1"}) == nil {
		t.Error("it decided whose rows count")
	}
	if book.Fill(s); len(s.Partings) > 0 {
		t.Errorf("%+v", s.Partings)
	}
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("there is a log: %v", err)
	}
}
