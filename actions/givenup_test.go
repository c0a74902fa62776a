package actions

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/testkit/statefiletest"
	"github.com/galeratop/galeratop/model"
)

func twoNodes() *model.Snapshot {
	return &model.Snapshot{At: time.Now(), Nodes: []*model.Node{
		{ID: "a:1", Name: "db1", Address: "a:1"},
		{ID: "b:1", Name: "db2", Address: "b:1"},
	}}
}

func TestNothingIsGivenUpThatIsNotOnScreen(t *testing.T) {
	r := NewRunner(Options{})
	if err := r.GiveUp([]string{"a:1"}); !errors.Is(err, errNoSnapshot) {
		t.Errorf("without a snapshot: %v", err)
	}
	r.Observe(twoNodes())
	if err := r.GiveUp([]string{"c:1"}); !errors.Is(err, ErrNodeGone) {
		t.Errorf("an unknown node: %v", err)
	}
}

func TestARunIsNoSuccessUnlessWhatItGaveUpIsRecorded(t *testing.T) {
	for name, c := range map[string]struct {
		snapshot   *model.Snapshot
		unwritable bool
		code       string
	}{
		"recorded":    {twoNodes(), false, ""},
		"unwritable":  {twoNodes(), true, CodeNotRecorded},
		"no snapshot": {nil, false, CodeNotRecorded},
	} {
		path := filepath.Join(t.TempDir(), "apart.json")
		if c.unwritable {
			if err := os.Mkdir(path+".lock", 0o700); err != nil {
				t.Fatal(err)
			}
		}
		r := NewRunner(Options{Apart: splitbrain.New(path)})
		r.Observe(c.snapshot)
		result := Result{Stage: Done}
		r.noteDivergence(&Plan{Host: "b:1", GivenUp: []string{"db2"}}, &result)
		later := twoNodes()
		splitbrain.New(path).Fill(later)
		if recorded := c.code == ""; result.Code != c.code || (result.Stage == Done) != recorded || later.GivenUp("b:1") != recorded {
			t.Errorf("%s: %+v, %+v", name, result, later.Partings)
		}
	}
}

func TestAHangingDiskHoldsUpNoSnapshot(t *testing.T) {
	dir := t.TempDir()
	acks, partings := &Acks{}, filepath.Join(dir, "apart.json")
	acks.File.Path = filepath.Join(dir, "acknowledged.json")
	statefiletest.Hang(t, acks.File.Path)
	statefiletest.Hang(t, partings)
	r := NewRunner(Options{Apart: splitbrain.New(partings)})
	r.Observe(twoNodes())
	if s := r.Latest(); s == nil || len(acks.Of(s)) > 0 {
		t.Errorf("%+v", s)
	}
}
