package host

import (
	"context"
	"path"
	"slices"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/hostnotes"
)

// NotesBytes holds a rolling restart of nine nodes.
const NotesBytes = "65536"

// notes returns the newest notes in a data directory that has these names in it.
func (r *Reader) notes(dir string, names []string) []hostnotes.Note {
	if !slices.Contains(names, hostnotes.File) {
		return nil
	}
	// doctor names the rule that is missing
	text, _ := r.asServer("tail", "-c", NotesBytes, path.Join(dir, hostnotes.File))
	return hostnotes.Parse(text)
}

// ReadNotes returns the newest notes in a host's data directory, or none if they cannot be read.
func ReadNotes(ctx context.Context, w transport.Transport, name string, facts Facts) []hostnotes.Note {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	dir := cleanPath(facts.DataDir)
	if dir == "" {
		dir = r.dataDir(r.options()).Value.Path
	}
	if dir == "" {
		return nil
	}
	names, _ := r.ListDir(dir)
	return r.notes(dir, names)
}

// TakesNotes reports whether notes can be left through the transport.
func TakesNotes(w transport.Transport) bool { return w.Known() && w.AllowsResidents() == nil }
