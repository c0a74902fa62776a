package host

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// growingLog is a file that a follower reads with the real tail.
type growingLog struct {
	t        *testing.T
	path     string
	lines    int
	follower *Follower
}

func newGrowingLog(t *testing.T, way func(path string) (transport.Transport, Facts)) *growingLog {
	t.Helper()
	g := &growingLog{t: t, path: filepath.Join(t.TempDir(), "error.log")}
	g.write("")
	w, facts := way(g.path)
	var err error
	if g.follower, err = Follow(t.Context(), w, "db1", facts); err != nil {
		t.Fatal(err)
	}
	return g
}

func (g *growingLog) write(text string) string {
	g.t.Helper()
	f, err := os.OpenFile(g.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		g.t.Fatal(err)
	}
	_, err = f.WriteString(text)
	if err := errors.Join(err, f.Close()); err != nil {
		g.t.Fatal(err)
	}
	return text
}

func (g *growingLog) log(lines int) string {
	var text strings.Builder
	for range lines {
		g.lines++
		fmt.Fprintf(&text, "2026-11-23 12:00:00 0 [Note] WSREP: this is line number %d of the log\n", g.lines)
	}
	return g.write(text.String())
}

func (g *growingLog) expect(text string, why Break) Growth {
	g.t.Helper()
	got, err := g.follower.Next(g.t.Context())
	if err != nil || got.Break != why || got.Text != text && (why != Skipped || !strings.HasSuffix(text, "\n"+got.Text)) {
		g.t.Fatalf("%d bytes, break %d, error %v; want %d bytes, break %d", len(got.Text), got.Break, err, len(text), why)
	}
	return got
}

func inFile(t *testing.T) func(string) (transport.Transport, Facts) {
	return func(path string) (transport.Transport, Facts) { return fakeHost(t, `exec "$@"`), Facts{LogError: path} }
}

func TestFollowingGivesEachLineOnceAndCostsLittle(t *testing.T) {
	inJournal := func(path string) (transport.Transport, Facts) {
		script := `[ "$1" = journalctl ] || exec "$@"; [ -s ` + path + ` ] || echo '-- No entries --'; tail -n "$6" ` + path
		return fakeHost(t, script), Facts{LogError: "stderr", Flavour: model.FlavourMariaDB}
	}
	for name, way := range map[string]func(string) (transport.Transport, Facts){"file": inFile(t), "journal": inJournal} {
		g := newGrowingLog(t, way)
		g.expect("", Unbroken)
		random := rand.New(rand.NewPCG(1, 2))
		for range 12 {
			g.expect(g.log(random.IntN(4)*random.IntN(300)), Unbroken)
		}
		g.expect(g.log(20000), Skipped)
		for _, lines := range []int{0, 3} {
			if got := g.expect(g.log(lines), Unbroken); got.Cost > followBytes[0] {
				t.Errorf("%s: %d new lines cost %d bytes", name, lines, got.Cost)
			}
		}
	}
}

func TestFollowingWaitsForTheEndOfALineAndOutlastsARotation(t *testing.T) {
	g := newGrowingLog(t, inFile(t))
	g.expect(g.log(20000), Skipped)
	g.write("half a")
	g.expect("", Unbroken)
	g.write(" line\n")
	g.expect("half a line\n", Unbroken)
	if err := os.Rename(g.path, g.path+".1"); err != nil {
		t.Fatal(err)
	}
	if _, err := g.follower.Next(t.Context()); err == nil {
		t.Error("a missing log is no error")
	}
	g.expect(g.log(100), Replaced)
	if err := os.Truncate(g.path, 0); err != nil {
		t.Fatal(err)
	}
	g.expect("", Replaced)
	g.expect(g.log(1), Unbroken)
}

func TestFollowingTellsTwoCrashReportsApart(t *testing.T) {
	g := newGrowingLog(t, inFile(t))
	report := strings.Repeat("Max open files            16384                16384                files\n", 8)
	g.expect(g.log(50)+g.write(report), Unbroken)
	g.expect(g.log(2)+g.write(report), Unbroken)
}

func TestFollowingAStoppedContainerOrdersItsTwoStreams(t *testing.T) {
	dir := t.TempDir()
	script := "#!/bin/sh\n[ \"$1\" = logs ] || { echo 'container db1 is not running' >&2; exit 1; }\ncd " + dir + "; cat out; cat err >&2\n"
	if err := os.WriteFile(dir+"/docker", []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	out, g := &growingLog{t: t, path: dir + "/out"}, &growingLog{t: t, path: dir + "/err"}
	var err error
	if g.follower, err = Follow(t.Context(), transport.Transport{Prefix: []string{dir + "/docker", "exec", "{host}"}},
		"db1", Facts{}); err != nil {
		t.Fatal(err)
	}
	g.expect(g.write("2026-11-23T12:00:00.1Z one\n")+out.write("2026-11-23T12:00:00.15Z two\n"), Unbroken)
	g.expect(out.write("2026-11-23T12:00:01Z three\n")+g.write("2026-11-23T12:00:02Z four\n"), Unbroken)
}
