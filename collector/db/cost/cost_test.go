package cost

import (
	"errors"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestEverySourceThatWeReadIsListed(t *testing.T) {
	source, found := regexp.MustCompile(`(?i:(FROM|JOIN) (information|performance)_schema)\.\w*[^\W_]\b`), 0
	root := os.DirFS("../../..")
	err := fs.WalkDir(root, ".", func(path string, d fs.DirEntry, err error) error {
		if slices.Contains([]string{".git", "internal/demo", "internal/testkit"}, path) && d.IsDir() {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(root, path)
		for _, name := range source.FindAllString(string(text), -1) {
			found++
			if _, listed := Of(name); !listed {
				t.Errorf("%s: say what the cost of %s grows with", path, name)
			}
		}
		return err
	})
	if err != nil || found < 50 {
		t.Errorf("%d sources, %v", found, err)
	}
}

func TestInnoDBsListsAreRefusedInALongQueue(t *testing.T) {
	growth, _ := Of("SELECT 1 FROM performance_schema.threads JOIN information_schema.INNODB_TRX LIMIT 1")
	for _, c := range []struct {
		waits   model.Num
		running int64
		refused bool
	}{
		{model.N(100), 101, false},
		{model.N(101), 102, true},
		{model.N(0), 3000, false}, // they wait for a table
		{model.N(5000), 3, false}, // the counter has drifted
		{model.Num{}, 3000, true},
	} {
		load := LoadOf(&model.Status{RowLockWaits: c.waits, ThreadsRunning: model.N(c.running)}, time.Time{})
		if err := load.Admit(growth); errors.Is(err, ErrRefused) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestALargeAnswerIsPaidForByWaiting(t *testing.T) {
	var b Budget
	now := time.Now()
	b.Spend(11*BytesPerSecond, now)
	if got := b.Wait(now); got != 10*time.Second {
		t.Error(got)
	}
}
