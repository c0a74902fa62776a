package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/promise"
	"github.com/galeratop/galeratop/internal/testkit/statefiletest"
)

func TestWhatAUsersOwnStateKnowsIsSharedWholeAndOnce(t *testing.T) {
	team := statefiletest.InstallPackage(t)
	const old = "../../testdata/stored/state"
	for range 2 { // two colleagues who know the same
		env := program.NewEnv(t)
		must(t, os.CopyFS(statefile.DirOf("", env.Home), os.DirFS(old)))
		for _, wantAdded := range []bool{true, false} {
			if added, err := openState(*env).bringOwn(); added != wantAdded || err != nil {
				t.Fatalf("want added to be %v, got %v, %v", wantAdded, added, err)
			}
		}
	}
	for _, name := range []string{
		statefile.Members, statefile.Partings, statefile.Acks, "baselines.json", "journal-audit.jsonl.state",
	} {
		own, err := os.ReadFile(filepath.Join(old, name))
		must(t, err)
		shared, err := statefile.File[json.RawMessage]{Path: filepath.Join(team.Dir(), name)}.Read()
		must(t, err)
		if lost := promise.Lost(t, own, shared); len(lost) > 0 {
			t.Errorf("%s loses %q", name, lost)
		}
		if had, has := bytes.Count(own, []byte("{")), bytes.Count(shared, []byte("{")); had != has {
			t.Errorf("%s has %d objects; want %d", name, has, had)
		}
	}
	own, _ := os.ReadFile(filepath.Join(old, statefile.Audit))
	shared, _ := os.ReadFile(filepath.Join(team.Dir(), statefile.Audit))
	if string(shared) != string(own)+string(own) || len(own) == 0 {
		t.Errorf("want the audit logs of both, got %d bytes from %d each", len(shared), len(own))
	}
}
