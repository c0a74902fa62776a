package config

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/textfile"
)

// savedFile is one version of config.toml. It never changes.
type savedFile struct {
	path     string
	saved    []byte
	readable bool // by others than the team

	doc      *document // nil if there is a mistake
	mistake  error
	sections []section // only if there is a mistake
}

// section is a run of lines that belong to one cluster, or to none.
type section struct {
	cluster string
	text    []byte
	lines   int
}

// readFile reads config.toml: the file that the user named, which must exist, or the usual one. It returns one of last
// if nothing has changed since that was read.
func readFile(env Env, named string, last []*savedFile) (*savedFile, error) {
	path, none := cmp.Or(env.expand(named, ""), Path(env)), &savedFile{doc: &document{}}
	if path == "" {
		return none, nil
	}
	// The file defines commands to run, so no one else may be able to write it.
	if foreign, ok := errors.AsType[*statefile.OwnerError](statefile.CheckOwner(path)); ok {
		return nil, &Error{Where: foreign.Path, What: foreign.What, Hint: foreign.Fix}
	}
	data, err := bounded.ReadFile(path, textfile.MaxTOML)
	switch missing := errors.Is(err, fs.ErrNotExist); {
	case missing && named == "":
		return none, nil
	case missing:
		return nil, &Error{What: "cannot read the configuration", Err: err, Hint: "galeratop config init creates one"}
	case errors.Is(err, fs.ErrPermission) && IsTeamFile(path):
		hint := ShareCommand(path, "640")
		if !statefile.Package.HasMember() {
			hint = statefile.Package.HowToJoin()
		}
		return nil, &Error{What: "cannot read the configuration", Err: err, Hint: hint}
	case err != nil:
		return nil, &Error{What: "cannot read the configuration", Err: err}
	}
	f := &savedFile{path: path, saved: data, readable: othersCanRead(path)}
	for _, old := range last {
		if old != nil && old.path == path && old.readable == f.readable && bytes.Equal(old.saved, data) {
			return old, nil
		}
	}
	f.doc, f.mistake = f.parse(data)
	if f.mistake != nil {
		f.sections = sectionsOf(data)
	}
	return f, nil
}

func (f *savedFile) parse(text []byte) (*document, error) {
	d, err := parseDocument(f.path, text)
	if err != nil {
		return nil, err
	}
	d.readable, d.saved = f.readable, f.saved
	return d, nil
}

// alone returns the whole document. If that has a mistake, it tries without the sections of the other clusters.
func (f *savedFile) alone(cluster string) (*document, error) {
	if f.sections == nil {
		return f.doc, f.mistake
	}
	var text []byte
	for _, s := range f.sections {
		if s.cluster == "" || s.cluster == cluster {
			text = append(text, s.text...)
		} else {
			text = append(text, strings.Repeat("\n", s.lines)...) // the line numbers stay
		}
	}
	return f.parse(text)
}

// sectionHeader has the name of a cluster in one of its groups, or in none for another section.
var sectionHeader = regexp.MustCompile(`^\s*\[+\s*(?:clusters\s*\.\s*(?:"([^"]+)"|'([^']+)'|([\w-]+))|\w)`)

// sectionsOf returns nil for a file that is no text, or past a limit.
func sectionsOf(data []byte) []section {
	text, err := textfile.TOML(data)
	if err != nil {
		return nil
	}
	all := []section{{}}
	for line := range bytes.Lines(text) {
		if m := sectionHeader.FindStringSubmatch(string(line)); m != nil {
			all = append(all, section{cluster: cmp.Or(m[1:]...)})
		}
		last := &all[len(all)-1]
		last.text = append(last.text, line...)
		last.lines++
	}
	return all
}
