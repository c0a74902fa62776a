package record

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// written writes a recording with one snapshot per second and returns its path.
func written(t *testing.T, seconds int) string {
	t.Helper()
	return inParts(t, seconds, seconds)
}

// inParts is like written, but also ends a part after every perPart snapshots.
func inParts(t *testing.T, seconds, perPart int) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.gtr")
	w, err := Append(path)
	if err != nil {
		t.Fatal(err)
	}
	for i := range seconds {
		err := w.Add(recorded(i))
		if (i+1)%perPart == 0 {
			err = errors.Join(err, w.Flush())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return path
}

func recorded(second int) *model.Snapshot {
	s := busy(second, 5)
	s.Version = model.SnapshotVersion
	for _, n := range s.Nodes {
		n.Sample.Slow.Variables = &model.Variables{Reading: model.Reading{At: modeltest.Noon}, Values: map[string]string{"port": "3306"}}
	}
	if second > 0 {
		s.Events = []model.Event{{Number: uint64(second/10 + 1), Text: "something happened"}}
	}
	return s
}

// all returns the readable snapshots of a recording and the number of errors.
func all(t *testing.T, path string) (out []*model.Snapshot, troubles int) {
	t.Helper()
	r, err := Open(path)
	if err != nil {
		return nil, 1
	}
	defer r.Close()
	if r.Damage != nil {
		troubles++
	}
	out = slices.Collect(r.Between(time.Time{}, time.Time{}, func(error) { troubles++ }))
	return out, troubles
}

func TestSamplesOnlyHasTheSameSamples(t *testing.T) {
	path := written(t, 100)
	whole, _ := all(t, path)
	r := opened(t, path)
	r.SamplesOnly = true
	bare := slices.Collect(r.Between(time.Time{}, time.Time{}, func(err error) { t.Error(err) }))
	same := func(a, b *model.Node) bool { return a.ID == b.ID && reflect.DeepEqual(a.Sample, b.Sample) }
	if !slices.EqualFunc(bare, whole, func(a, b *model.Snapshot) bool {
		return a.At.Equal(b.At) && len(a.Nodes) > 0 && slices.EqualFunc(a.Nodes, b.Nodes, same)
	}) {
		t.Errorf("%d snapshots do not have the samples of the %d whole ones", len(bare), len(whole))
	}
}

func TestWhatWasWrittenIsRead(t *testing.T) {
	got, troubles := all(t, written(t, 100))
	if len(got) != 100 || troubles > 0 {
		t.Fatalf("%d snapshots, %d troubles", len(got), troubles)
	}
	events := 0
	for i, s := range got {
		events += len(s.Events)
		want, _ := json.Marshal(recorded(i))
		if have, _ := json.Marshal(s); !bytes.Equal(have, want) {
			t.Fatalf("second %d:\n%s\n%s", i, have, want)
		}
	}
	if events != 10 {
		t.Errorf("%d events, each is to be there once", events)
	}
}

func TestACrashCostsOnlyTheLastPartAndTheRecordingGoesOn(t *testing.T) {
	whole, err := os.ReadFile(inParts(t, 12, 4))
	if err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for range testkit.ShortCount(100) {
		path, cut := filepath.Join(t.TempDir(), "cut.gtr"), 1+rng.IntN(len(whole)-1)
		if err := os.WriteFile(path, whole[:cut], 0o600); err != nil {
			t.Fatal(err)
		}
		before, _ := all(t, path)
		w, err := Append(path)
		if err != nil {
			t.Fatalf("cut at %d: %v", cut, err)
		}
		if _, err := Append(path); !errors.Is(err, errLocked) {
			t.Errorf("two write it at once: %v", err)
		}
		if err := w.Add(recorded(500)); err != nil || w.Close() != nil {
			t.Fatal(err)
		}
		after, troubles := all(t, path)
		if len(after) != len(before)+1 || troubles > 0 {
			t.Fatalf("cut at %d: %d snapshots, then %d with %d troubles", cut, len(before), len(after), troubles)
		}
	}
}

func TestDamageIsReportedAndTheRestIsRead(t *testing.T) {
	whole, err := os.ReadFile(inParts(t, 12, 4))
	if err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(3, 4))
	path := filepath.Join(t.TempDir(), "flipped.gtr")
	for range 60 {
		damaged := bytes.Clone(whole)
		at := rng.IntN(len(damaged))
		damaged[at] ^= 1 << rng.IntN(8)
		if err := os.WriteFile(path, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		got, troubles := all(t, path)
		for _, s := range got {
			if want := recorded(int(s.At.Sub(modeltest.Noon) / time.Second)); troubles == 0 && !reflect.DeepEqual(s.Nodes[0].Status(), want.Nodes[0].Status()) {
				t.Fatalf("byte %d was changed, and nobody says so", at)
			}
		}
	}
}

func TestNothingElseIsOverwritten(t *testing.T) {
	path := filepath.Join(t.TempDir(), "letter.txt")
	enclosed, _ := os.ReadFile(written(t, 1))
	if err := os.WriteFile(path, append([]byte("dear reader, this is no recording, but here is one: "), enclosed...), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Append(path); err == nil {
		t.Error("it was taken")
	}
	if text, _ := os.ReadFile(path); !strings.HasPrefix(string(text), "dear reader") {
		t.Errorf("it holds %q", text)
	}
}

func TestOtherToolsCanReadARecording(t *testing.T) {
	for _, tool := range []string{"zstd", "jq"} {
		if _, err := exec.LookPath(tool); err != nil {
			testkit.Lacks(t, err.Error())
		}
	}
	text, err := exec.CommandContext(t.Context(), "sh", "-c", `zstdcat "$0" | jq -r '.nodes[0].name'`, written(t, 70)).Output()
	if err != nil || string(text) != strings.Repeat(recorded(0).Nodes[0].Name+"\n", 70) {
		t.Errorf("%q, %v", text, err)
	}
}

// played plays a 100-second recording at high speed.
func played(t *testing.T, from int, loop bool) *Player {
	t.Helper()
	r, err := Open(written(t, 100))
	if err != nil {
		t.Fatal(err)
	}
	p := Play(r, recorded(from).At)
	p.Loop = loop
	p.SetInterval(time.Millisecond)
	ctx, stop := context.WithCancel(t.Context())
	go p.Run(ctx)
	t.Cleanup(func() {
		stop()
		for range p.Snapshots() { // until it has ended
		}
		r.Close()
	})
	return p
}

// until reads snapshots up to the given second, and returns the time of the first.
func until(p *Player, second int) (first time.Time) {
	for s := range p.Snapshots() {
		if first.IsZero() {
			first = s.At
		}
		if s.At.Equal(recorded(second).At) {
			break
		}
	}
	return first
}

func TestAPlayerStartsAtATimeAndSeeks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := played(t, 90, false)
		if first := until(p, 99); first.Before(recorded(90).At) {
			t.Errorf("it began at %v", first)
		}
		p.Seek(recorded(20).At) // from the end, where it waits
		if first := until(p, 99); first.Before(recorded(20).At) || first.After(recorded(40).At) {
			t.Errorf("it went on at %v", first)
		}
		n := 0
		for s := range p.Before(10 * time.Second) {
			if n++; !s.At.Before(recorded(20).At) {
				t.Errorf("%v is not before", s.At)
			}
		}
		if n != 10 {
			t.Errorf("%d snapshots before", n)
		}
	})
}

func TestALoopStartsOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := played(t, 95, true)
		until(p, 99)
		if first := until(p, 99); first.After(recorded(50).At) {
			t.Errorf("it went on at %v", first)
		}
	})
}

func TestTheRotatedFileIsPartOfTheRecording(t *testing.T) {
	path := written(t, 100)
	if err := os.Rename(path, OldPath(path)); err != nil {
		t.Fatal(err)
	}
	w, err := Append(path)
	if err != nil {
		t.Fatal(err)
	}
	for i := 100; i < 120; i++ {
		if err := w.Add(recorded(i)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil || !w.Begun().Equal(recorded(100).At) {
		t.Errorf("begun %v, %v", w.Begun(), err)
	}
	got, troubles := all(t, path)
	if len(got) != 120 || troubles > 0 {
		t.Errorf("%d snapshots, %d troubles", len(got), troubles)
	}
	r, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	from, n := recorded(95).At, 0
	for s := range r.Between(from, recorded(104).At, func(err error) { t.Error(err) }) {
		if want := recorded(95 + n).At; !s.At.Equal(want) {
			t.Errorf("%v instead of %v", s.At, want)
		}
		n++
	}
	if n != 10 {
		t.Errorf("%d snapshots between", n)
	}
}

func TestAPlayerLeavesOutWhatIsDamagedAndSaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := written(t, 200)
		whole, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		r, err := Open(path)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		whole[r.parts[1].at+r.parts[1].Size/2] ^= 1
		if err := os.WriteFile(path, whole, 0o600); err != nil {
			t.Fatal(err)
		}
		p := Play(r, recorded(50).At)
		p.SetInterval(time.Millisecond)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go p.Run(ctx)
		until(p, 199)
		if err := p.TakeError(); err == nil || !strings.Contains(err.Error(), "damaged") {
			t.Errorf("it said %v", err)
		}
		if err := p.TakeError(); err != nil {
			t.Errorf("it said it twice: %v", err)
		}
	})
}

func TestRecordingsOfEachVersionAreRead(t *testing.T) {
	for _, path := range []string{"testdata/version1.gtr", "testdata/version2.gtr", "testdata/version3.gtr"} {
		got, troubles := all(t, path)
		if len(got) != 5 || troubles > 0 {
			t.Fatalf("%s: %d snapshots, %d troubles", path, len(got), troubles)
		}
		for i, s := range got {
			want, _ := json.Marshal(recorded(i))
			if have, _ := json.Marshal(s); !bytes.Equal(have, want) {
				t.Errorf("%s, second %d:\n%s\n%s", path, i, have, want)
			}
		}
	}
}

func TestUnchangedThreadsAreWrittenOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shop.gtr")
	w, err := Append(path)
	if err != nil {
		t.Fatal(err)
	}
	// They come and go, wake up, change places, and one is a little late.
	asleep := func(second int) *model.Snapshot {
		s := recorded(second)
		for _, n := range s.Nodes {
			for i := range 50 {
				p := model.Process{ID: uint64(100 + (i*7+second/9)%50), User: "app", Host: "10.0.0.7:50000", Command: "Sleep", Time: time.Duration(second) * time.Second}
				if i == second%50 {
					p.Time, p.Command = time.Millisecond, "Query"
				}
				if i == 7 && second%5 == 0 {
					p.User, p.Host = "", ""
				}
				if i != second%13 {
					n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, p)
				}
			}
		}
		return s
	}
	for i := range 100 {
		if err := w.Add(asleep(i)); err != nil {
			t.Fatal(err)
		}
		if i == 30 && bytes.Count(w.text.Bytes(), []byte(`"Sleep"`)) > 31*3*8 {
			t.Error("they are written again and again")
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	got, _ := all(t, path)
	for i, s := range got {
		if want := asleep(i).Nodes; !reflect.DeepEqual(s.Nodes[1].Sample.Processes, want[1].Sample.Processes) {
			t.Fatalf("second %d: %v\n%v", i, s.Nodes[1].Sample.Processes.Rows, want[1].Sample.Processes.Rows)
		}
	}
}

func TestADamagedHeadCostsItsOwnPartOnly(t *testing.T) {
	path := written(t, 130)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, damage := range [][2]string{{"\x50\x2a", "\x51\x2a"}, {`"lines"`, `"lines#`}, {`"galeratop":3`, `"galeratop":7`}, {`"lines":61,"size":`, `"lines":6,"size":9`}} {
		if err := os.WriteFile(path, bytes.Replace(whole, []byte(damage[0]), []byte(damage[1]), 1), 0o600); err != nil {
			t.Fatal(err)
		}
		w, err := Append(path)
		if err == nil {
			err = errors.Join(w.Add(recorded(500)), w.Close())
		}
		if got, troubles := all(t, path); err != nil || len(got) != 130-61+1 || troubles == 0 {
			t.Errorf("%q: %d snapshots, %d troubles, %v", damage[1], len(got), troubles, err)
		}
	}
}

func TestWhatANewerVersionWroteIsNotCutOff(t *testing.T) {
	path := written(t, 70)
	whole, _ := os.ReadFile(path)
	whole[bytes.LastIndex(whole, []byte(`"galeratop":`))+len(`"galeratop":`)] = '9'
	if err := os.WriteFile(path, whole, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := Append(path)
	if after, _ := os.ReadFile(path); err == nil || !bytes.Equal(after, whole) {
		t.Errorf("%d of %d bytes are left, %v", len(after), len(whole), err)
	}
}
