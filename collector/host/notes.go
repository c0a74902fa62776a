package host

import (
	"context"
	"path"
	"slices"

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
