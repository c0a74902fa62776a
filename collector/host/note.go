package host

import (
	"context"
	"errors"
	"path"
	"strings"

	"github.com/galeratop/galeratop/collector/hostnotes"
)

// LeaveNote appends a note in a data directory, as the server's user. An empty directory has to stay empty.
func LeaveNote(ctx context.Context, w Transport, name string, facts Facts, note hostnotes.Note) error {
	r := newTarget(ctx, w, name, facts)
	dir := r.FindDataDir()
	if !dir.Known() {
		return errors.New(dir.Unknown)
	}
	if err := (&Change{dir: dir.Value.Path}).checkFiles(r); err != nil {
		return err
	}
	c := Command{
		Argv: []string{"tee", "-a", path.Join(dir.Value.Path, hostnotes.File)}, As: facts.account(),
		Input: note.Line(),
	}
	if !w.makesRoot() {
		if uid, _ := r.read("id", "-u"); strings.TrimSpace(uid) == "0" {
			c.Argv = append([]string{"runuser", "-u", c.As, "--"}, c.Argv...)
		}
	}
	out, err := w.Run(ctx, name, c)
	if err == nil && !strings.Contains(string(out.Stdout), c.Input) {
		return ErrNoInput
	}
	return err
}
