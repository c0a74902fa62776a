package operations

import (
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host"
)

const aStamp = "20260102T030405Z"

// newListedDisk is newDisk, for a test that needs GNU find.
func newListedDisk(t *testing.T) *disk {
	t.Helper()
	if exec.CommandContext(t.Context(), "find", "/dev/null", "-printf", "").Run() != nil {
		t.Skip("this needs GNU find")
	}
	return newDisk(t)
}

// put writes a file with its directory, and returns its path.
func (d *disk) put(name, text string) string {
	d.t.Helper()
	file := filepath.Join(d.dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
		d.t.Fatal(err)
	}
	d.write(name, text)
	return file
}

func TestACopyTakesAlongWhatIsKeptElsewhere(t *testing.T) {
	d := newListedDisk(t)
	parent := filepath.Dir(d.dir)
	want := []string{
		d.put("../fast/app/t.ibd", "t"), d.put("../gcache/galera.cache", "c"), d.put("../linked/u.MYD", "u"),
		d.put("../logs/bin.000001", "b"), d.put("../logs/bin.index", "i"), d.put("../redo/ib_logfile0", "r"),
	}
	d.put("../logs/syslog", "not the server's")
	d.put("app/t.isl", want[0])
	if err := os.Symlink(want[2], filepath.Join(d.dir, "app/u.MYD")); err != nil {
		t.Fatal(err)
	}
	d.options = "--log-bin=" + parent + "/logs/bin.log\n--innodb-log-group-home-dir=../redo\n" +
		"--innodb-undo-directory=./\n--wsrep-provider-options=gcache.dir=" + parent + "/gcache\n"
	data := d.look().Data.Value
	if !slices.Equal(data.Elsewhere, want) || data.ElsewhereSize != 6 || data.Missed != nil {
		t.Fatalf("%+v", data)
	}
	me, err := user.Current()
	if err != nil {
		t.Skip(err)
	}
	facts, copied := d.facts(), Copy(&data, aStamp)
	facts.User = me.Username
	if err := copied.Apply(t.Context(), d.way(), "localhost", facts, nil); err != nil {
		t.Fatal(err)
	}
	for _, file := range want {
		if _, err := os.Stat(data.CopyPath(aStamp) + host.ElsewhereSuffix + file); err != nil {
			t.Error(err)
		}
	}
	if now := d.look().Data.Value; now.Reusable != data.CopyPath(aStamp) || len(now.Copies) != 2 {
		t.Errorf("%+v", now)
	}
	d.put("../logs/bin.000002", "newer")
	if now := d.look().Data.Value; now.Reusable != "" {
		t.Errorf("%s lacks a binary log", now.Reusable)
	}
	d.options += "--aria-log-dir-path=" + parent + "/unreadable\n"
	if now := d.look().Data.Value; !slices.Contains(now.Missed, parent+"/unreadable/aria_log*") {
		t.Errorf("%+v", now)
	}
}

func TestACopyIsUsedAgainOnlyWhileItHasTheData(t *testing.T) {
	later := time.Now().Add(time.Hour)
	for name, c := range map[string]struct {
		change   func(d *disk, copyDir string) error
		reusable bool
	}{
		"a note and a log line": {func(d *disk, _ string) error {
			d.write("galeratop.notes", "n")
			d.write("db1.err", "e")
			return nil
		}, true},
		"grastate.dat is moved aside": {func(d *disk, _ string) error {
			return d.apply(MoveStateAside(new(host.Data{Dir: d.dir}), aStamp))
		}, true},
		"a page is written": {func(d *disk, _ string) error { return os.Chtimes(d.dir+"/ibdata1", later, later) }, false},
		"the copy is cut":   {func(_ *disk, copyDir string) error { return os.Truncate(copyDir+"/ibdata1", 299_999) }, false},
	} {
		d := newListedDisk(t)
		data := d.look().Data.Value
		if err := d.apply(Copy(&data, aStamp)); err != nil {
			t.Fatal(err)
		}
		if err := c.change(d, data.CopyPath(aStamp)); err != nil {
			t.Fatal(err)
		}
		if now := d.look().Data.Value; (now.Reusable != "") != c.reusable {
			t.Errorf("%s: %+v", name, now)
		}
	}
}

func TestNothingIsChangedUnderACopyThatStillRuns(t *testing.T) {
	d := newDisk(t)
	data := d.look().Data.Value
	d.processes += " 70 D cp cp -a --reflink=auto /srv/other /srv/other.galeratop-" + aStamp + "\n" +
		" 71 S du du -sk " + data.CopyPath(aStamp) + "\n"
	if copier := d.look().Server.Value.Copier; copier != (host.Holder{}) {
		t.Errorf("%v", copier)
	}
	d.processes += " 77 D cp " + new(Copy(&data, aStamp)).Line() + "\n"
	if err := d.apply(MoveStateAside(&data, aStamp)); !refusedFor(err, "copy-running: 77") {
		t.Error(err)
	}
}

func TestTablesThatGaleraDoesNotReplicateAreFound(t *testing.T) {
	d := newListedDisk(t)
	for name, size := range map[string]int{
		"app/legacy.MYD": 20, "app/empty.MYD": 0, "app/aria.MAD": 16384, "app/unused.MAD": 8192, "app/t.ibd": 99,
		"mysql/global_priv.MAD": 16384,
	} {
		d.put(name, strings.Repeat("x", size))
	}
	if found := d.look().Data.Value.Unreplicated; !slices.Equal(found, []string{"app.aria", "app.legacy"}) {
		t.Errorf("%+v", found)
	}
}

func TestACopyGoesToTheDirectoryThatIsNamed(t *testing.T) {
	d := newListedDisk(t)
	spare, inside := filepath.Dir(d.put("../spare/other", "o")), filepath.Dir(d.put("app/t.ibd", "t"))
	for dir, fit := range map[string]bool{spare: true, inside: false, spare + "/missing": false} {
		facts := d.facts()
		facts.CopyDir = dir
		state, err := host.Inspect(t.Context(), d.way(), "localhost", facts)
		if err != nil {
			t.Fatal(err)
		}
		data := state.Data.Value
		if (data.CopyFault() == "") != fit || (fit && filepath.Dir(data.CopyPath(aStamp)) != dir) {
			t.Errorf("%s: %+v", dir, data)
		}
	}
}

func TestACopyInAnotherDirectoryIsListedUntilItIsRemoved(t *testing.T) {
	d := newListedDisk(t)
	d.copyDir = filepath.Dir(d.put("../spare/other", "o"))
	data := d.look().Data.Value
	if err := d.apply(Copy(&data, aStamp)); err != nil {
		t.Fatal(err)
	}
	kept, err := host.KeptCopies(t.Context(), d.way(), "localhost", d.facts())
	if err != nil || len(kept) != 1 {
		t.Fatalf("want one copy, got %q, %v", kept, err)
	}
	if err := os.RemoveAll(kept[0]); err != nil {
		t.Fatal(err)
	}
	if kept, err = host.KeptCopies(t.Context(), d.way(), "localhost", d.facts()); err != nil || len(kept) != 0 {
		t.Errorf("want no copy, got %q, %v", kept, err)
	}
}

func TestNoCopyGoesWhereTheSSTDeletesIt(t *testing.T) {
	for method, isRefused := range map[string]bool{"mariabackup": true, "our_script": true, "mysqldump": false} {
		d := newListedDisk(t)
		redo := filepath.Dir(d.put("../redo/ib_logfile0", "r"))
		d.copyDir = filepath.Dir(d.put("../redo/copies/other", "o"))
		if err := os.Symlink(redo, redo+"-link"); err != nil {
			t.Fatal(err)
		}
		d.options = "--wsrep-sst-method=" + method + "\n--innodb-log-group-home-dir=" + redo + "-link\n"
		if fault := d.look().Data.Value.CopyFault(); (fault != "") != isRefused {
			t.Errorf("%s: the fault is %q", method, fault)
		}
	}
}
