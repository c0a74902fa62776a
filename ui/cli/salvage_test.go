package cli

import (
	"errors"
	"os"
	"testing"

	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/internal/bounded"
)

func TestSalvageWritesTheLostRowsEvenIfItCannotPlan(t *testing.T) {
	saved, err := salvage.Open("../../testdata/stored/lost-writes-v1.gtw")
	must(t, err)
	job := &salvageJob{saved: saved, memory: 1, result: salvage.Result{Dir: t.TempDir()}}
	err = job.run(t.Context(), nil, &salvageOptions{rules: "/dev/zero"})
	if _, tooLarge := errors.AsType[*bounded.TooLargeError](err); !tooLarge {
		t.Errorf("endless rules: %v", err)
	}
	refusal, _ := errors.AsType[*exitError](job.run(t.Context(), nil, &salvageOptions{}))
	files, _ := os.ReadDir(job.result.Dir)
	if refusal == nil || refusal.code != exitUsage || len(files) != 1 || files[0].Name() != "lost-rows.sql" {
		t.Errorf("%v, and it wrote %v", refusal, files)
	}
}
