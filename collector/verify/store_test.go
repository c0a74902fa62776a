package verify

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestACheckpointIsStoredUntilTheComparisonEnds(t *testing.T) {
	state := t.TempDir()
	t.Setenv("XDG_STATE_HOME", state)
	of := func(tables ...string) *Store { return StoreOf("shop-prod", tables) }
	all, some := of(), of("shop.orders")
	all.Save(&Checkpoint{At: time.Now(), Tables: map[string]TableCheckpoint{"shop.orders": {Rows: 5}}})
	some.Save(&Checkpoint{At: time.Now().Add(-72 * time.Hour)})
	if m := of().Last(); m == nil || m.Tables["shop.orders"].Rows != 5 {
		t.Errorf("kept: %+v, %v", m, all.Err)
	}
	if m := of("shop.items").Last(); m != nil {
		t.Errorf("other tables go on from %+v", m)
	}
	file, err := os.Stat(filepath.Join(state, "galeratop", "comparisons.json"))
	if err != nil {
		t.Fatal(err)
	}
	if file.Mode() != 0o600 {
		t.Errorf("the file has mode %v", file.Mode())
	}
	if all.Save(nil); of().Last() != nil || of("shop.orders").Last() != nil {
		t.Error("what is done, or days old, is kept")
	}
}
