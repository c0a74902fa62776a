package ui

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/tools/txtar"
)

var update = flag.Bool("update", false, "write the golden screens anew")

func TestMain(m *testing.M) {
	time.Local = time.UTC   // the clock in the header is local
	debug.SetGCPercent(400) // the tests produce a lot of short-lived frames
	// If the terminal replies to a query after the program has ended, the library's reader blocks until the process
	// exits. The real console exits at once.
	goleak.VerifyTestMain(goldenRunner{m}, goleak.IgnoreTopFunction("github.com/charmbracelet/ultraviolet.(*TerminalReader).sendEvents"))
}

// archives holds the golden files, one per subject: the part of a screen's name before the first hyphen.
type archives struct {
	mutex sync.Mutex
	files map[string]*archive
}

type archive struct {
	path string
	text map[string]string // by name of the screen
	used map[string]bool
}

var goldens = &archives{files: map[string]*archive{}}

// golden compares got with the named golden screen, or stores it with -update.
func golden(t *testing.T, name, got string) {
	t.Helper()
	want, known := goldens.lookup(t, name, got)
	switch {
	case *update:
	case !known:
		t.Errorf("nobody has looked at %s yet; run the test with -update, and look", name)
	case want != got:
		t.Errorf("%s differs:\n%s", name, firstDifference(want, got))
	}
}

// lookup returns the named golden screen and marks it as used.
func (a *archives) lookup(t *testing.T, name, got string) (want string, known bool) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	subject, _, _ := strings.Cut(name, "-")
	f := a.files[subject]
	if f == nil {
		f = &archive{path: filepath.Join("testdata", subject+".txtar"), text: map[string]string{}, used: map[string]bool{}}
		a.files[subject] = f
		if text, err := os.ReadFile(f.path); err == nil {
			for _, s := range txtar.Parse(text).Files {
				f.text[s.Name] = string(s.Data)
			}
		} else if !os.IsNotExist(err) {
			t.Fatal(err)
		}
	}
	want, known = f.text[name]
	f.used[name] = true
	if *update {
		f.text[name] = got
	}
	return want, known
}

// close writes the files with -update. After a full run, unused screens are removed or reported.
func (a *archives) close() error {
	all := flag.Lookup("test.run").Value.String() == "" && flag.Lookup("test.skip").Value.String() == "" &&
		!testing.Short()
	for _, f := range a.files {
		var out txtar.Archive
		for name, text := range f.text {
			switch {
			case f.used[name] || !all:
				out.Files = append(out.Files, txtar.File{Name: name, Data: []byte(text)})
			case !*update:
				return fmt.Errorf("%s has %s, which no test draws: run all with -update", f.path, name)
			}
		}
		if !*update {
			continue
		}
		slices.SortFunc(out.Files, func(x, y txtar.File) int { return strings.Compare(x.Name, y.Name) })
		text := txtar.Format(&out)
		if again := txtar.Parse(text); len(again.Files) != len(out.Files) {
			return fmt.Errorf("%s: a screen has a line that separates screens there", f.path)
		}
		if err := os.WriteFile(f.path, text, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// goldenRunner runs the tests and then closes the golden files.
type goldenRunner struct{ *testing.M }

func (d goldenRunner) Run() int {
	// The console survives the panic of a pane, so only the report shows that there was one.
	reports, err := os.MkdirTemp("", "ui")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = os.RemoveAll(reports) }()
	_ = os.Chmod(reports, os.ModeSticky|0o777) // like /tmp: real servers run as another user
	_ = os.Setenv("TMPDIR", reports)           // fails only for an invalid name
	code := d.M.Run()
	if found, _ := filepath.Glob(filepath.Join(reports, "galeratop-panic-*")); len(found) > 0 {
		report, _ := os.ReadFile(found[0])
		fmt.Fprintf(os.Stderr, "%s\n", report)
		return 1
	}
	if code == 0 {
		if err := goldens.close(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
	}
	return code
}
