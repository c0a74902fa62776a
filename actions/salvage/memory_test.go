package salvage

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/bounded"
)

func TestTheLostRowsAreOnDiskBeforeThePlanAndGetTheirFatesAfterIt(t *testing.T) {
	s, _ := stored(t)
	r := Result{Dir: t.TempDir()}
	path, err := r.Begin(NewReading(s))
	first, _ := os.ReadFile(path)
	if err != nil || !bytes.Contains(first, []byte("Bob")) || bytes.Contains(first, []byte(Conflict)) {
		t.Fatalf("%v: %s", err, first)
	}
	r.Plan = NewStudy(s).NewPlan(nil, false)
	err = r.Finish()
	last, _ := os.ReadFile(path)
	sameRows := bytes.Count(last, []byte("\n")) == bytes.Count(first, []byte("\n"))
	if err != nil || !bytes.Contains(last, []byte(Conflict)) || !sameRows {
		t.Errorf("%v: %s", err, last)
	}
	if _, err := r.Begin(NewReading(s)); !errors.Is(err, os.ErrExist) {
		t.Errorf("an earlier result is overwritten: %v", err)
	}
}

func TestAPlanKeepsWithinTheBytesForEachRow(t *testing.T) {
	live := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc) //nolint:gosec // it is far smaller
	}
	s := shop()
	s.sell(s.lost, 1000, 5001, func(i int) int { return i })
	s.sell(s.kept, 1000, 5001, func(i int) int { return i })
	before := live()
	study := NewStudy(&s.Saved)
	proposal, plan := study.Propose(false), study.NewPlan(nil, false)
	rows, _ := s.volume()
	if took := (live() - before) / rows; took > UsualMemory/usualRows {
		t.Errorf("it took %d bytes a row, want at most %d", took, UsualMemory/usualRows)
	}
	runtime.KeepAlive(plan)
	runtime.KeepAlive(proposal)
}

func TestNoFileHasItsNameBeforeItIsWhole(t *testing.T) {
	r := Result{Dir: t.TempDir()}
	err := r.create(rowsFile, func(*bufio.Writer) {
		if _, err := os.Stat(r.path(rowsFile)); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("while it is written: got %v, want no such file", err)
		}
	})
	if files, _ := os.ReadDir(r.Dir); err != nil || len(files) != 1 || files[0].Name() != rowsFile {
		t.Errorf("got %v and %v, want only %s", files, err, rowsFile)
	}
}

func TestAFileThatInflatesWithoutEndIsRefused(t *testing.T) {
	pack := func(text string) []byte {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, _ = w.Write([]byte(text)) // a Buffer does not fail
		_ = w.Close()
		return packed.Bytes()
	}
	const head = `{"format":"` + format + `","version":1,"lost":{},"kept":{},"counts":[1,0]}`
	filler := bytes.Repeat(pack(strings.Repeat("x", 1<<20)), 1024)
	for _, start := range []string{`{"format":"`, head + `{"bytes":9,"changes":[{"data":"`} {
		_, err := Load(bytes.NewReader(append(pack(start), filler...)))
		if _, tooLarge := errors.AsType[*bounded.TooLargeError](err); !tooLarge {
			t.Errorf("%s: %v", start, err)
		}
	}
}
