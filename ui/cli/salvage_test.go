package cli

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/bounded"
)

func storedJob(t *testing.T, memory int64) *salvageJob {
	t.Helper()
	saved, err := salvage.Open("../../testdata/stored/lost-writes-v1.gtw")
	must(t, err)
	return &salvageJob{saved: saved, memory: memory, result: salvage.Result{Dir: t.TempDir()}}
}

func isUsageError(err error) bool {
	refusal, ok := errors.AsType[*exitError](err)
	return ok && refusal.code == exitUsage
}

func TestPastTheLimitSalvageRefusesAndPrintsTheCommandForTheOtherRows(t *testing.T) {
	const cache = "../../collector/writeset/testdata/lost.cache"
	job, said := storedJob(t, salvage.UsualMemory), &strings.Builder{}
	lost := job.saved.Lost
	lost.Transactions, lost.Gaps, lost.WholeSize = lost.Transactions[4:], writeset.Ranges{{First: 14, Last: 17}}, 1<<30
	err := job.run(t.Context(), &streams{err: said}, &salvageOptions{lost: []string{cache}})
	if files, _ := os.ReadDir(job.result.Dir); !isUsageError(err) || len(files) != 1 {
		t.Errorf("want a refusal and only the lost rows, got %v and %v", err, files)
	}
	command := regexp.MustCompile(`galeratop (writes .*) >`).FindStringSubmatch(said.String())
	if command == nil {
		t.Fatalf("no command in %q", said)
	}
	got := runCommand(t, strings.Fields(command[1])...)
	logged := regexp.MustCompile(`(?m)^  \(\d+, (\d+), `).FindAllStringSubmatch(got.Out, -1)
	if got.Code != exitOK || len(logged) != 4 || logged[0][1] != "14" || logged[3][1] != "17" {
		t.Errorf("want the seqnos 14 to 17, got %+v", got)
	}
}

func TestSalvageEndsInOrderWhenItOutgrowsItsMemory(t *testing.T) {
	job, release := storedJob(t, 1), make(chan error)
	defer close(release)
	if err := job.supervise(t.Context(), func() error { return <-release }); !isUsageError(err) {
		t.Errorf("want a refusal, got %v", err)
	}
	job.memory = 1 << 40
	if err := job.supervise(t.Context(), func() error { return nil }); err != nil {
		t.Errorf("with enough memory: %v", err)
	}
}

func TestSalvageWritesTheLostRowsEvenIfItCannotPlan(t *testing.T) {
	job := storedJob(t, 1)
	err := job.run(t.Context(), nil, &salvageOptions{rules: "/dev/zero"})
	if _, tooLarge := errors.AsType[*bounded.TooLargeError](err); !tooLarge {
		t.Errorf("endless rules: %v", err)
	}
	refusal, _ := errors.AsType[*exitError](job.run(t.Context(), nil, &salvageOptions{}))
	files, _ := os.ReadDir(job.result.Dir)
	if refusal == nil || refusal.code != exitUsage || len(files) != 1 || files[0].Name() != "lost-rows.sql" {
		t.Errorf("%v, and it wrote %v", refusal, files)
	}
}
