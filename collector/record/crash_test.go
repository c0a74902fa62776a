package record

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// TestWritingProcess is a helper process that appends to a recording until it is killed or the disk is full.
func TestWritingProcess(t *testing.T) {
	path := os.Getenv("GALERATOP_TEST_WRITES")
	if path == "" {
		t.Skip("other tests start it")
	}
	if most, err := strconv.ParseUint(os.Getenv("GALERATOP_TEST_DISK"), 10, 64); err == nil {
		if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: most, Max: most}); err != nil {
			t.Fatal(err)
		}
	}
	w, err := Append(path)
	if err != nil {
		t.Fatal(err)
	}
	from := 0
	if r, err := Open(path); err == nil {
		_, last := r.Span()
		from = int(last.Sub(modeltest.Noon)/time.Second) + 1
		r.Close()
	}
	for second := from; ; second++ {
		if err := w.Add(recorded(second)); err != nil {
			if !errors.Is(err, syscall.EFBIG) {
				t.Fatal(err)
			}
			os.Exit(28)
		}
	}
}

// writes starts the writing process.
func writes(ctx context.Context, path string, more ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestWritingProcess$")
	cmd.Env = append(append(os.Environ(), "GALERATOP_TEST_WRITES="+path), more...)
	return cmd
}

// inOrder checks that a recording has no gaps, and returns the number of snapshots.
func inOrder(t *testing.T, path string) int {
	t.Helper()
	r, err := Open(path)
	if err != nil {
		return 0
	}
	defer r.Close()
	n := 0
	from, to := r.Span()
	for s := range r.Between(from, to, func(err error) { t.Error(err) }) {
		if !s.At.Equal(modeltest.Noon.Add(time.Duration(n) * time.Second)) {
			t.Fatalf("snapshot %d is of %v", n, s.At)
		}
		n++
	}
	return n
}

// completeParts returns the bytes of a recording up to the end of its last complete part.
func completeParts(t *testing.T, path string) []byte {
	t.Helper()
	r, err := Open(path)
	if err != nil {
		return nil
	}
	defer r.Close()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	last := &r.parts[len(r.parts)-1]
	return data[:last.at+last.Size]
}

func TestARecorderThatIsKilledLosesNothingOfWhatWasWritten(t *testing.T) {
	t.Parallel()
	rounds := testkit.ShortCount(80)
	path := filepath.Join(t.TempDir(), "killed.gtr")
	var before []byte
	for range rounds {
		cmd := writes(t.Context(), path)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Duration(rand.IntN(60)) * time.Millisecond)
		_ = cmd.Process.Kill() // SIGKILL
		_ = cmd.Wait()
		now := completeParts(t, path)
		if !bytes.HasPrefix(now, before) {
			t.Fatalf("the %d bytes written before were changed; there are now %d", len(before), len(now))
		}
		before = now
	}
	t.Logf("%d kills, %d snapshots", rounds, inOrder(t, path))
}

func TestAFullDiskCostsOnlyTheEndOfARecording(t *testing.T) {
	path := filepath.Join(t.TempDir(), "full.gtr")
	err := writes(t.Context(), path, "GALERATOP_TEST_DISK=20000").Run()
	if failed, ok := errors.AsType[*exec.ExitError](err); !ok || failed.ExitCode() != 28 {
		t.Fatalf("it ended with %v", err)
	}
	n := inOrder(t, path)
	if n == 0 {
		t.Fatal("nothing can be read")
	}
	w, err := Append(path) // there is room again
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Add(recorded(n)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	if more := inOrder(t, path); more != n+1 {
		t.Errorf("%d snapshots after %d", more, n)
	}
}

func FuzzReader(f *testing.F) {
	for _, path := range []string{"testdata/version1.gtr", "testdata/version2.gtr", "testdata/version3.gtr"} {
		whole, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(whole)
		f.Add(whole[:len(whole)/2])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		path := filepath.Join(t.TempDir(), "any.gtr")
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		if r, err := Open(path); err == nil {
			from, to := r.Span()
			for range r.Between(from, to, func(error) {}) {
			}
			r.Close()
		}
	})
}

// BenchmarkSeek opens a recording of a day and reads a snapshot somewhere in it.
func BenchmarkSeek(b *testing.B) {
	path := filepath.Join(b.TempDir(), "day.gtr")
	w, err := Append(path)
	if err != nil {
		b.Fatal(err)
	}
	for i := range 60 {
		s := busy(i, 100)
		s.Version = 1
		if err := w.Add(s); err != nil {
			b.Fatal(err)
		}
	}
	packed := w.zip.EncodeAll(w.text.Bytes(), nil)
	for minute := range 24 * 60 { // all with the same text
		at := modeltest.Noon.Add(time.Duration(minute) * time.Minute)
		h, err := frameOf(head{Version: formatVersion, From: at, To: at.Add(59 * time.Second), Lines: 60, Size: int64(len(packed))})
		if err != nil {
			b.Fatal(err)
		}
		if _, err := w.file.Write(append(h, packed...)); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(w.Size())/1e6, "MB")
	for b.Loop() {
		r, err := Open(path)
		if err != nil {
			b.Fatal(err)
		}
		i, second := rand.IntN(24*60), rand.IntN(60)
		for s, err := range r.lines(&r.parts[r.find(modeltest.Noon.Add(time.Duration(i)*time.Minute))]) {
			if err != nil {
				b.Fatal(err)
			}
			if s.At.Equal(recorded(second).At) {
				break
			}
		}
		r.Close()
	}
}

// BenchmarkCopy reads a minute and writes it again, as a bundle does.
func BenchmarkCopy(b *testing.B) {
	write := func(name string, all iter.Seq[*model.Snapshot]) string {
		path := filepath.Join(b.TempDir(), name)
		w, err := Append(path)
		if err != nil {
			b.Fatal(err)
		}
		for s := range all {
			err = errors.Join(err, w.Add(s))
		}
		if err := errors.Join(err, w.Close()); err != nil {
			b.Fatal(err)
		}
		return path
	}
	minute := make([]*model.Snapshot, 60)
	for i := range minute {
		minute[i] = busy(i, 100)
		minute[i].Version = model.SnapshotVersion
	}
	r := opened(b, write("minute.gtr", slices.Values(minute)))
	all := r.Between(time.Time{}, time.Time{}, func(err error) { b.Error(err) })
	b.Run("read", func(b *testing.B) {
		for b.Loop() {
			ticksOf(all)
		}
	})
	b.Run("read and write", func(b *testing.B) {
		for b.Loop() {
			write("copy.gtr", all)
		}
	})
}
