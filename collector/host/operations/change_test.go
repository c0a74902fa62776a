package operations

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/model"
)

const savedState = "# GALERA saved state\nversion: 2.1\nuuid:    4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77\nseqno:   -1\nsafe_to_bootstrap: 0\n"

// disk is a real data directory on a host whose process table is made up.
type disk struct {
	mutex     sync.Mutex
	t         *testing.T
	dir       string
	processes string
	datadir   string // as option files have it; dir if ""
	options   string // more lines of them
	copyDir   string
	mounted   bool // the directory is a mount point
	ran       []string
}

func newDisk(t *testing.T) *disk {
	t.Helper()
	parent, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	d := &disk{t: t, dir: filepath.Join(parent, "data"), processes: "  1 S    init\n"}
	if err := os.MkdirAll(filepath.Join(d.dir, "mysql"), 0o750); err != nil {
		t.Fatal(err)
	}
	d.write("ibdata1", strings.Repeat("x", 300_000))
	d.write("grastate.dat", savedState)
	return d
}

func (d *disk) write(name, text string) {
	d.t.Helper()
	if err := os.WriteFile(filepath.Join(d.dir, name), []byte(text), 0o640); err != nil { //nolint:gosec // the mode that servers give
		d.t.Fatal(err)
	}
}

func (d *disk) read(name string) string {
	text, err := os.ReadFile(filepath.Join(d.dir, name))
	if err != nil {
		return ""
	}
	return string(text)
}

func (d *disk) way() transport.Transport {
	run := func(ctx context.Context, _ string, argv []string, stdout, stderr io.Writer) (int, error) {
		d.mutex.Lock() // Inspect runs commands concurrently
		d.ran = append(d.ran, quote.ShellLine(argv))
		d.mutex.Unlock()
		switch argv[0] {
		case "ps":
			_, _ = io.WriteString(stdout, d.processes)
			return 0, nil
		case "my_print_defaults":
			if d.datadir != "" {
				_, _ = io.WriteString(stdout, "--datadir="+d.datadir+"\n")
			}
			_, _ = io.WriteString(stdout, d.options)
			return 0, nil
		case "systemctl":
			return 1, nil
		case "df":
			if d.mounted && argv[2] == d.dir {
				_, _ = io.WriteString(stdout, "/dev/sdb 1000000 1 999999 1% "+d.dir)
				return 0, nil
			}
		}
		cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
		cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "LC_ALL=C"), stdout, stderr
		err := cmd.Run()
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			return exit.ExitCode(), nil
		}
		return 0, err
	}
	return transport.Transport{Prefix: []string{}, Through: run}
}

func (d *disk) facts() host.Facts {
	f := host.Facts{Flavour: model.FlavourMariaDB, CopyDir: d.copyDir}
	if d.datadir == "" {
		f.DataDir = d.dir
	}
	return f
}

func (d *disk) look() *host.State {
	d.t.Helper()
	s, err := host.Inspect(d.t.Context(), d.way(), "localhost", d.facts())
	if err != nil {
		d.t.Fatal(err)
	}
	return s
}

func (d *disk) apply(c Change) error {
	return c.Apply(d.t.Context(), d.way(), "localhost", d.facts(), nil)
}

func TestTheDataDirectoryIsInspectedForCopying(t *testing.T) {
	d := newDisk(t)
	s := d.look()
	if got := s.Data.Value; !s.Data.Known() || got.Dir != d.dir || got.Size < 300_000 || got.ParentDisk.Free <= 0 || len(got.Outside) > 0 || !strings.HasSuffix(got.Owner, " 750") {
		t.Errorf("%+v", s.Data)
	}
	if err := os.Symlink("/etc", filepath.Join(d.dir, "elsewhere")); err != nil {
		t.Fatal(err)
	}
	d.write("mysql/t.isl", "/data/t.ibd")
	if got := d.look().Data.Value.Outside; len(got) != 2 {
		t.Errorf("%q", got)
	}
}

func TestANodeIsMarkedSafeWithoutChangingAnythingElse(t *testing.T) {
	d := newDisk(t)
	if err := os.Chown(filepath.Join(d.dir, "grastate.dat"), os.Getuid(), os.Getgid()); err != nil {
		t.Fatal(err)
	}
	data := d.look().Data.Value
	if err := d.apply(MarkSafe(&data)); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(filepath.Join(d.dir, "grastate.dat"))
	if err != nil || info.Mode().Perm() != 0o640 || info.Sys().(*syscall.Stat_t).Uid != uint32(os.Getuid()) {
		t.Errorf("%v %v", info, err)
	}
	if got := d.read("grastate.dat"); got != strings.Replace(savedState, "bootstrap: 0", "bootstrap: 1", 1) {
		t.Errorf("%q", got)
	}
	if left, _ := os.ReadDir(d.dir); len(left) != 3 {
		t.Errorf("something is left over: %v", left)
	}
}

func TestTheStateIsSetAsideOnce(t *testing.T) {
	d := newDisk(t)
	data := d.look().Data.Value
	if err := d.apply(MoveStateAside(&data, "now")); err != nil {
		t.Fatal(err)
	}
	if d.read("grastate.dat.galeratop-now") != savedState || d.read("grastate.dat") != "" {
		t.Error("it was not renamed")
	}
	if err := d.apply(MoveStateAside(&data, "then")); !refusedFor(err, "file-gone: grastate.dat") {
		t.Error(err)
	}
	d.write("grastate.dat", "another")
	if err := d.apply(MoveStateAside(&data, "now")); !refusedFor(err, "target-exists") ||
		d.read("grastate.dat") != "another" {
		t.Error(err)
	}
}

func TestACopyIsLikeTheOriginal(t *testing.T) {
	d := newDisk(t)
	data := d.look().Data.Value
	copied := Copy(&data, "now")
	if err := d.apply(copied); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(data.CopyPath("now"), "ibdata1"))
	if err != nil || len(text) != 300_000 {
		t.Errorf("%d bytes, %v", len(text), err)
	}
	if err := d.apply(copied); !refusedFor(err, "target-exists") {
		t.Error(err)
	}
	// An incomplete copy is rejected.
	if err := os.Remove(filepath.Join(data.CopyPath("now"), "ibdata1")); err != nil {
		t.Fatal(err)
	}
	r := newTarget(t.Context(), d.way(), "localhost", host.Facts{})
	if err := copied.finishCopy(r); !refusedFor(err, "copy-incomplete") {
		t.Error(err)
	}
	if err := os.Chmod(data.CopyPath("now"), 0o700); err != nil { //nolint:gosec // a directory
		t.Fatal(err)
	}
	if err := copied.finishCopy(r); !refusedFor(err, "copy-owner") {
		t.Error(err)
	}
}

func TestOnlyKnownLeftoversAreRemoved(t *testing.T) {
	d := newDisk(t)
	for _, name := range []string{"sst_in_progress", "rsync_sst.pid", "precious"} {
		d.write(name, "")
	}
	if err := os.Mkdir(filepath.Join(d.dir, ".sst"), 0o750); err != nil {
		t.Fatal(err)
	}
	s := d.look()
	cleared := Clear(&s.Data.Value, append(s.Leftovers.Value, "precious", "../data/ibdata1"))
	if want := "rm -- " + d.dir + "/sst_in_progress " + d.dir + "/rsync_sst.pid"; cleared.Line() != want {
		t.Errorf("%s, want %s", cleared.Line(), want)
	}
	if err := d.apply(cleared); err != nil {
		t.Fatal(err)
	}
	if left := d.look().Leftovers.Value; len(left) != 1 || left[0] != ".sst" {
		t.Errorf("%q", left)
	}
	if _, err := os.Stat(filepath.Join(d.dir, "precious")); err != nil {
		t.Error(err)
	}
}

func TestNothingIsChangedWhereItIsNotCertain(t *testing.T) {
	mark := func(d *disk) Change { data := host.Data{Dir: d.dir}; return MarkSafe(&data) }
	markIn := func(dir string) func(*disk) Change {
		return func(*disk) Change { return MarkSafe(&host.Data{Dir: dir}) }
	}
	for name, c := range map[string]struct {
		spoil  func(d *disk)
		change func(d *disk) Change
		reason string
	}{
		// PIDs are looked up in the real /proc, so use one that cannot exist.
		"a server runs on it": {func(d *disk) { d.processes += "4194305 S mariadbd\n" }, mark, "server-unknown"},
		"a transfer runs":     {func(d *disk) { d.processes += "4194305 S wsrep_sst_rsync\n" }, mark, "transfer-script: 4194305"},
		"hidden processes":    {func(d *disk) { d.processes = "4194305 S bash\n" }, mark, "server-unknown: hidden"},
		"a link in its place": {func(d *disk) {
			hosttest.Must(d.t, os.Rename(filepath.Join(d.dir, "grastate.dat"), filepath.Join(d.dir, "real")))
			hosttest.Must(d.t, os.Symlink("real", filepath.Join(d.dir, "grastate.dat")))
		}, mark, "not-a-file: symbolic link"},
		"a directory in its place": {func(d *disk) {
			hosttest.Must(d.t, os.Remove(filepath.Join(d.dir, "grastate.dat")))
			hosttest.Must(d.t, os.Mkdir(filepath.Join(d.dir, "grastate.dat"), 0o700))
		}, mark, "not-a-file: directory"},
		"no server's data": {func(d *disk) {
			hosttest.Must(d.t, os.Remove(filepath.Join(d.dir, "ibdata1")))
			hosttest.Must(d.t, os.Remove(filepath.Join(d.dir, "mysql")))
		}, mark, "not-data"},
		"another directory by now": {func(d *disk) { d.datadir = "/var/tmp/elsewhere" }, mark, "data-moved: /var/tmp/elsewhere"},
		"a system directory":       {func(*disk) {}, markIn("/var/lib"), "unsafe-dir: /var/lib"},
		"a path with a way up":     {func(*disk) {}, markIn("/var/lib/../mysql"), "unsafe-dir"},
		"a path with a blank":      {func(*disk) {}, markIn("/var/lib/my sql"), "unsafe-dir"},
		"a path that is an option": {func(*disk) {}, markIn("/srv/-rf"), "unsafe-dir"},
		"the root":                 {func(*disk) {}, markIn("/"), "unsafe-dir"},
	} {
		d := newDisk(t)
		c.spoil(d)
		err := d.apply(c.change(d))
		e, ok := errors.AsType[*transport.Error](err)
		if !ok || e.Begun || !refusedFor(err, c.reason) {
			t.Errorf("%s: %v, want %s", name, err, c.reason)
		}
		for _, line := range d.ran {
			if strings.HasPrefix(line, "sed") {
				t.Errorf("%s: it was run: %s", name, line)
			}
		}
	}
}

// refusedFor compares err with want: a code, optionally followed by a colon and a fact that its text must contain.
func refusedFor(err error, want string) bool {
	code, fact, _ := strings.Cut(want, ": ")
	e, ok := errors.AsType[*transport.Error](err)
	return ok && e.Code == code && strings.Contains(e.Text, fact)
}

func FuzzChangesStayInTheirDirectory(f *testing.F) {
	for _, dir := range []string{"/var/lib/mysql", "/", "/var/lib/..", "/a/$(b)", "/a/b c", "//x//y", "/a/b\n/c", "/data/-x", "/data/.x/y"} {
		f.Add(dir)
	}
	f.Fuzz(func(t *testing.T, dir string) {
		if host.UnsafeDir(dir) != "" {
			return
		}
		d := host.Data{Dir: dir}
		s := host.State{Data: host.Part[host.Data]{Value: d}, Flavour: model.FlavourPXC}
		for _, c := range []Change{
			MarkSafe(&d), MoveStateAside(&d, "s"), RemoveViewAndCache(&d, s.CachePath("")), Clear(&d, s.PossibleLeftovers()),
		} {
			for _, word := range c.Argv[1:] {
				if strings.HasPrefix(word, "/") && !strings.HasPrefix(word, dir+"/") ||
					quote.Shell(word) != word && !strings.HasPrefix(word, "s/^safe") {
					t.Errorf("%q in %q", word, c.Argv)
				}
			}
		}
		if to := d.CopyPath("s"); filepath.Dir(to) != filepath.Dir(dir) || to == dir {
			t.Errorf("%q is copied to %q", dir, to)
		}
	})
}
