package salvage

import (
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

func TestAPlanTakesBetweenTheLeastAndTheAmpleMemory(t *testing.T) {
	live := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc) //nolint:gosec // it is far smaller
	}
	before, s := live(), shop()
	s.sell(s.lost, 1000, 5001, func(i int) int { return i })
	s.sell(s.kept, 1000, 5001, func(i int) int { return i })
	study := NewStudy(&s.Saved)
	plan, proposal := study.NewPlan(nil, false), study.Propose(false)
	if took := live() - before; took < s.LeastMemory() || took > s.AmpleMemory() {
		t.Errorf("it took %d bytes, want %d to %d", took, s.LeastMemory(), s.AmpleMemory())
	}
	runtime.KeepAlive(plan)
	runtime.KeepAlive(proposal)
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
