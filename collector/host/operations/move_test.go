package operations

import (
	"context"
	"io"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/quote"
)

var (
	renamedFiles = []string{"app/t.frm", "app/t.ibd", "bin.000001", "bin.index", "galera.cache", "b/db.opt", "undo001"}
	stayingFiles = []string{".key", "mysql/user.frm", "relay-bin.000001", "relay-bin.index", "ssl/server.pem"}
)

// newMovableDisk has files of both kinds, each with its name as its text.
func newMovableDisk(t *testing.T) *disk {
	t.Helper()
	d := newListedDisk(t)
	for _, name := range slices.Concat(renamedFiles, stayingFiles) {
		d.put(name, name)
	}
	return d
}

// move moves the data with another mv, if one is given, and returns where it is kept.
func (d *disk) move(stamp string, mv func(argv []string, cancel func()) (int, error)) (string, error) {
	d.t.Helper()
	me, err := user.Current()
	if err != nil {
		d.t.Skip(err)
	}
	data, facts, way := d.look().Data.Value, d.facts(), d.way()
	if !data.Movable() {
		d.t.Fatalf("want movable data, got %+v", data)
	}
	facts.User = me.Username
	ctx, cancel := context.WithCancel(d.t.Context())
	defer cancel()
	through := way.Through
	way.Through = func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		if argv[0] == "mv" && mv != nil {
			return mv(argv, cancel)
		}
		return through(ctx, name, argv, stdout, stderr)
	}
	return data.MovePath(stamp), new(Move(&data, stamp)).Apply(ctx, way, "localhost", facts, nil)
}

func (d *disk) wantAllIn(kept string) {
	d.t.Helper()
	for _, name := range slices.Concat(renamedFiles, stayingFiles) {
		if text, err := os.ReadFile(filepath.Join(kept, name)); string(text) != name {
			d.t.Errorf("want %s in %s: %v", name, kept, err)
		}
	}
}

func TestAMoveRenamesTheDatabasesAndLeavesTheRest(t *testing.T) {
	d := newMovableDisk(t)
	before, _ := os.Stat(d.dir + "/app/t.ibd")
	kept, err := d.move(aStamp, nil)
	if err != nil {
		t.Fatal(err)
	}
	d.wantAllIn(kept)
	if after, _ := os.Stat(kept + "/app/t.ibd"); !os.SameFile(before, after) {
		t.Error("a table was copied, want it renamed")
	}
	for _, name := range slices.Concat(renamedFiles, stayingFiles, []string{"ibdata1", host.GrastateFile}) {
		if stays, want := d.read(name) != "", slices.Contains(stayingFiles, name); stays != want {
			t.Errorf("%s stays: %t, want %t", name, stays, want)
		}
	}
	for range 2 {
		if now := d.look().Data.Value; now.Reusable != kept || now.Movable() || !now.Moved() {
			t.Errorf("want a later run to keep %s, got %+v", kept, now)
		}
		if at := d.look().PreparedForSST(); at.Format("20060102T150405Z") != aStamp {
			t.Errorf("it was prepared for an SST at %s, want %s", at, aStamp)
		}
		d.write("ibdata1", "a failed start has made a new one")
		d.write("mysql/db.MAI", "and has written here")
	}
}

func TestAnInterruptedMoveIsFinishedInTheSamePlace(t *testing.T) {
	d := newMovableDisk(t)
	first, err := d.move(aStamp, func(argv []string, cancel func()) (int, error) {
		_ = exec.CommandContext(t.Context(), "mv", argv[1:6]...).Run() // the first two entries
		cancel()
		return 0, context.Canceled
	})
	if err == nil || d.read(host.GrastateFile) != "" || d.read("ibdata1") == "" {
		t.Fatalf("want an error, and a part of the data without its position; got %v", err)
	}
	if second, err := d.move("20260102T040000Z", nil); err != nil || second != first {
		t.Fatalf("the rest is in %s (%v), want %s", second, err, first)
	}
	d.wantAllIn(first)
}

func TestWhatCannotBeRenamedIsCopied(t *testing.T) {
	d := newMovableDisk(t)
	kept, err := d.move(aStamp, func(argv []string, _ func()) (int, error) {
		return 1, exec.CommandContext(t.Context(), "mv", argv[1:5]...).Run() // only grastate.dat
	})
	if err != nil {
		t.Fatal(err)
	}
	d.wantAllIn(kept)
}

func TestAMoveFailsIfThePositionStays(t *testing.T) {
	if _, err := newMovableDisk(t).move(aStamp, func([]string, func()) (int, error) { return 1, nil }); err == nil {
		t.Error("the next start would take the data for whole")
	}
}

func TestAMoveNeverAddsToACopyOfOtherData(t *testing.T) {
	d := newMovableDisk(t)
	data := d.look().Data.Value
	if err := d.apply(Copy(&data, aStamp)); err != nil {
		t.Fatal(err)
	}
	d.write("ibdata1", "newer")
	if kept, err := d.move("20260102T040000Z", nil); err != nil || kept == data.CopyPath(aStamp) {
		t.Errorf("the data is in %s (%v), want a new directory", kept, err)
	}
}

func TestSomeLayoutsAreOnlyCopied(t *testing.T) {
	for name, change := range map[string]func(d *disk){
		"redo logs elsewhere": func(d *disk) {
			d.options = "--innodb-log-group-home-dir=" + filepath.Dir(d.put("../redo/ib_logfile0", "r")) + "\n"
		},
		"an SST by mysqldump": func(d *disk) { d.options = "--wsrep-sst-method=mysqldump\n" },
		"undo logs below":     func(d *disk) { d.put("undo/undo002", "u") },
		"a tablespace's name": func(d *disk) { d.options = "--innodb-data-file-path=system:12M:autoextend\n" },
		"a table elsewhere":   func(d *disk) { d.put("app/u.isl", d.put("../fast/u.ibd", "u")) },
		"a mount point":       func(d *disk) { d.mounted = true },
		"a blank in a name":   func(d *disk) { d.put("my notes", "n") },
	} {
		d := newMovableDisk(t)
		change(d)
		if d.look().Data.Value.Movable() {
			t.Errorf("%s: movable, want a copy", name)
		}
	}
}

func TestTheCopyBeforeAMoveIsAwaited(t *testing.T) {
	d := newMovableDisk(t)
	data := d.look().Data.Value
	d.processes += " 77 D cp " + quote.ShellLine(new(Move(&data, aStamp)).beforeMove("mysql")[1].Argv) + "\n"
	if err := d.apply(MoveStateAside(&data, aStamp)); !refusedFor(err, "copy-running: 77") {
		t.Errorf("want the refusal copy-running, got %v", err)
	}
}
