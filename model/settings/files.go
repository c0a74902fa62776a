package settings

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

const (
	// OwnFile has the options that no other file had. Its name makes it the first of its directory.
	OwnFile = "0-galeratop.cnf"
	// LateFile is where earlier releases wrote all values. It is read last, and so hides the lines of other files.
	LateFile = "zz-galeratop.cnf"

	ownHeader = "# Written by galeratop. It is read first, so a line in any later file wins.\n[mysqld]\n"
	// lateNote precedes the provider's list in LateFile, and names the keys that were not copied from another file.
	lateNote = "# This list repeats that of the other files, and then sets: "
)

// IsOurs reports whether galeratop has made a file.
func IsOurs(file string) bool { return path.Base(file) == OwnFile || path.Base(file) == LateFile }

// Kept returns where a file is kept as it was before our last change. No server reads it.
func Kept(file string) string {
	if IsOurs(file) {
		return file + ".old"
	}
	return file + ".galeratop-old"
}

// Place is where an option stands.
type Place struct {
	File   string
	Number int  // of the line, from 1
	Start  Line // without the value, which may be a password
}

// Files are the option files of a server. Only those that were loaded can be changed.
type Files struct {
	Places []Place           // of all options, in the order in which the server reads them
	Own    string            // the path of OwnFile; "" if no directory is included
	Table  map[string]string // all options that the server knows

	read  map[string]string
	lines map[string][]string // with their ends; a removed one is empty, so that the numbers hold
}

// Load adds the text of a file. It reports false if the file has changed since the places were read.
func (f *Files) Load(file, text string) bool {
	if f.read == nil {
		f.read, f.lines = map[string]string{}, map[string][]string{}
	}
	f.read[file], f.lines[file] = text, slices.Collect(strings.Lines(text))
	return !slices.ContainsFunc(f.Places, func(p Place) bool {
		return p.File == file && !strings.HasPrefix(f.At(p).Option(), p.Start.Option())
	})
}

// Of returns the places that set a setting. The last is in effect.
func (f *Files) Of(name string) []Place {
	return slices.DeleteFunc(slices.Clone(f.Places), func(p Place) bool { return !p.Start.Sets(name, f.Table) })
}

// At returns a line of a loaded file.
func (f *Files) At(p Place) Line {
	if lines := f.lines[p.File]; 0 < p.Number && p.Number <= len(lines) {
		return Line(strings.TrimRight(lines[p.Number-1], "\r\n"))
	}
	return ""
}

// InEffect returns the last line that sets a setting. Without one, that is an empty line in OwnFile.
func (f *Files) InEffect(name string) (Place, Line) {
	if all := f.Of(name); len(all) > 0 {
		return all[len(all)-1], f.At(all[len(all)-1])
	}
	return Place{File: f.Own}, ""
}

// Set changes the line that is in effect.
func (f *Files) Set(name, value string) {
	p, line := f.InEffect(name)
	f.Put(p, line.With(name, value))
	if note, keys := f.noteOf(p); IsOption(name) && keys != nil && !slices.Contains(keys, name) {
		f.Put(note, f.At(note)+Line(" "+name))
	}
}

// Put replaces a line, or adds it at a place without a number. An empty line is removed.
func (f *Files) Put(p Place, line Line) {
	lines := f.lines[p.File]
	switch {
	case p.Number == 0 && line != "":
		if len(lines) == 0 {
			lines = slices.Collect(strings.Lines(ownHeader))
		}
		if last := &lines[len(lines)-1]; *last != "" && !strings.HasSuffix(*last, "\n") {
			*last += "\n"
		}
		f.lines[p.File] = append(lines, string(line)+"\n")
		f.Places = slices.Insert(f.Places, 0, Place{p.File, len(lines) + 1, line})
	case p.Number > 0 && line == "":
		if note, keys := f.noteOf(p); keys != nil {
			lines[note.Number-1] = ""
		}
		lines[p.Number-1] = ""
		f.Places = slices.DeleteFunc(f.Places, func(other Place) bool { return other == p })
	case p.Number > 0:
		lines[p.Number-1] = string(line) + strings.TrimPrefix(lines[p.Number-1], string(f.At(p)))
	}
}

// noteOf returns the lateNote above a line, and its keys. They are nil if there is none.
func (f *Files) noteOf(p Place) (note Place, keys []string) {
	note = Place{File: p.File, Number: p.Number - 1}
	if names, found := strings.CutPrefix(string(f.At(note)), lateNote); found {
		return note, strings.Fields(names)
	}
	return note, nil
}

// ownKeys returns the provider options that galeratop has set in a list of its own.
func (f *Files) ownKeys(p Place) map[string]string {
	all := model.ProviderOptions(f.At(p).Value())
	if _, noted := f.noteOf(p); noted != nil {
		maps.DeleteFunc(all, func(key, _ string) bool { return !slices.Contains(noted, key) })
	}
	return all
}

// Remove takes a setting out of galeratop's files.
func (f *Files) Remove(name string) {
	for _, p := range f.Of(name) {
		if _, isOwn := f.ownKeys(p)[name]; IsOurs(p.File) && (isOwn || !IsOption(name)) {
			f.Unset(p, name)
		}
	}
}

// Unset takes a setting out of a line. Only in galeratop's files does a list go with its last key.
func (f *Files) Unset(p Place, name string) {
	if IsOption(name) {
		f.Put(p, f.At(p).withItem(";", name, ""))
	}
	if !IsOption(name) || (IsOurs(p.File) && len(f.ownKeys(p)) == 0) {
		f.Put(p, "")
	}
}

// Hiding returns the lines of galeratop's files that are in effect, although another file sets their option too.
// isTwice tells of the lines in files that could not be read.
func (f *Files) Hiding(isTwice func(option string) bool) (hiding []Place) {
	for _, p := range f.Places {
		if !IsOurs(p.File) {
			continue
		}
		option := p.Start.Option()
		all := f.Of(option)
		isSeen := slices.ContainsFunc(all, func(other Place) bool { return !IsOurs(other.File) })
		isUnseen := path.Base(p.File) == LateFile && len(all) == 1 && isTwice(option)
		if all[len(all)-1] == p && (isSeen || isUnseen) {
			hiding = append(hiding, p)
		}
	}
	return hiding
}

// ToMove returns the lines that Move takes away.
func (f *Files) ToMove() []Place {
	hiding := f.Hiding(func(string) bool { return false })
	return slices.DeleteFunc(slices.Clone(f.Places), func(p Place) bool {
		return path.Base(p.File) != LateFile && !slices.Contains(hiding, p)
	})
}

// Move ends all hiding. The values of LateFile keep their effect. A value in OwnFile is older than the line that it
// hides, which therefore wins.
func (f *Files) Move() {
	type taken struct {
		Place
		line Line
		keys map[string]string
	}
	var all []taken
	for _, p := range f.ToMove() {
		if last, _ := f.InEffect(p.Start.Option()); last.File == p.File {
			all = append(all, taken{p, f.At(p), f.ownKeys(p)})
		}
	}
	for _, p := range f.ToMove() {
		f.Put(p, "")
	}
	for _, t := range all {
		option, isLate := t.Start.Option(), path.Base(t.File) == LateFile
		p, line := f.InEffect(option)
		isSwitch := t.line.Value() == "" || strings.HasPrefix(option, "skip_") // its spelling is its value
		switch {
		case option == ProviderList:
			for _, key := range slices.Sorted(maps.Keys(t.keys)) {
				if _, isSet := line.Says(key); isLate || !isSet {
					f.Set(key, t.keys[key])
				}
			}
		case isLate && (line == "" || isSwitch):
			f.Put(p, t.line)
		case isLate:
			f.Set(option, t.line.Value())
		}
	}
}

// Rewrite is the change of one file. Where it does not exist, or is to be removed, its text is "".
type Rewrite struct {
	File, Old, New string
	Gone, Added    []Line
}

// Rewrites returns all changes. A value reaches its new place before it leaves the old one.
func (f *Files) Rewrites() (all []Rewrite) {
	for file, lines := range f.lines {
		r := Rewrite{File: file, Old: f.read[file], New: strings.Join(lines, "")}
		r.Gone, r.Added = onlyIn(r.Old, r.New), onlyIn(r.New, r.Old)
		if hasOptions := onlyIn(r.New, "") != nil; IsOurs(file) && r.New != r.Old && !hasOptions {
			r.New = ""
		}
		if r.New != r.Old {
			all = append(all, r)
		}
	}
	turn := map[string]int{OwnFile: 1, LateFile: 2}
	slices.SortFunc(all, func(a, b Rewrite) int {
		return cmp.Or(turn[path.Base(a.File)]-turn[path.Base(b.File)], strings.Compare(a.File, b.File))
	})
	return all
}

// onlyIn returns the options and directives of a text that another lacks.
func onlyIn(text, other string) (only []Line) {
	others := map[string]bool{}
	for line := range strings.Lines(other) {
		others[strings.TrimSpace(line)] = true
	}
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && !strings.ContainsAny(line[:1], "#;[") && !others[line] {
			only = append(only, Line(line))
		}
	}
	return only
}
