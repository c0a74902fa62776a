package host

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/hostnotes"
)

// notesBytes holds a rolling restart of nine nodes.
const notesBytes = "65536"

// notes returns the newest notes in a data directory that has these names in it.
func (r *reader) notes(dir string, names []string) []hostnotes.Note {
	if !slices.Contains(names, hostnotes.File) {
		return nil
	}
	text, _ := r.asServer("tail", "-c", notesBytes, path.Join(dir, hostnotes.File)) // doctor names the rule that is missing
	return hostnotes.Parse(text)
}

// ReadNotes returns the newest notes in a host's data directory, or none if they cannot be read.
func ReadNotes(ctx context.Context, w Transport, name string, facts Facts) []hostnotes.Note {
	r := reader{ctx: ctx, transport: w, host: name, facts: facts}
	dir := cleanPath(facts.DataDir)
	if dir == "" {
		dir = r.dataDir(r.options()).Value.Path
	}
	if dir == "" {
		return nil
	}
	names, _ := r.listDir(dir)
	return r.notes(dir, names)
}

// TakesNotes reports whether notes can be left through the transport.
func (w Transport) TakesNotes() bool { return w.Known() && w.lockable() == nil }

// LeaveNote appends a note in a data directory, as the server's user. An empty directory has to stay empty.
func LeaveNote(ctx context.Context, w Transport, name string, facts Facts, note hostnotes.Note) error {
	r := reader{ctx: ctx, transport: w, host: name, facts: facts}
	dir := r.dataDir(r.options())
	if !dir.Known() {
		return errors.New(dir.Unknown)
	}
	if err := (&Change{dir: dir.Value.Path}).checkFiles(&r); err != nil {
		return err
	}
	c := Command{
		Argv: []string{"tee", "-a", path.Join(dir.Value.Path, hostnotes.File)}, As: facts.account(),
		Input: note.Line(),
	}
	if !w.makesRoot() {
		if uid, _ := r.run("id", "-u"); strings.TrimSpace(uid) == "0" {
			c.Argv = append([]string{"runuser", "-u", c.As, "--"}, c.Argv...)
		}
	}
	out, err := w.Run(ctx, name, c)
	if err == nil && !strings.Contains(string(out.Stdout), c.Input) {
		return ErrNoInput
	}
	return err
}
