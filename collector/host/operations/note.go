package operations

import (
	"context"
	"errors"
	"path"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/hostnotes"
)

// LeaveNote appends a note in a data directory, as the server's user. An empty directory has to stay empty.
func LeaveNote(ctx context.Context, w transport.Transport, name string, facts host.Facts, note hostnotes.Note) error {
	r := newTarget(ctx, w, name, facts)
	dir := r.FindDataDir()
	if !dir.Known() {
		return errors.New(dir.Unknown)
	}
	if err := (&Change{dir: dir.Value.Path}).checkFiles(r); err != nil {
		return err
	}
	c := transport.Command{
		Argv: []string{"tee", "-a", path.Join(dir.Value.Path, hostnotes.File)}, As: facts.Account(),
		Input: note.Line(),
	}
	if !w.MakesRoot() {
		if uid, _ := r.read("id", "-u"); strings.TrimSpace(uid) == "0" {
			c.Argv = append([]string{"runuser", "-u", c.As, "--"}, c.Argv...)
		}
	}
	out, err := w.Run(ctx, name, c)
	if err == nil && !strings.Contains(string(out.Stdout), c.Input) {
		return transport.ErrNoInput
	}
	return err
}
