package config

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/textfile"
)

// my.cnf needs its own parser because it only looks like INI: # starts a comment anywhere outside quotes, escapes also
// apply outside quotes, keys need no value, files include files and directories, and errors need line numbers. The
// tests compare it with my_print_defaults where that is installed (MySQL 8.4 Reference Manual 6.2.2.2, "Using Option
// Files").

// maxInclude is the depth of nested includes after which the client skips them.
const maxInclude = 10

// These limits are for all files of a fileReader together, since includes can multiply them.
const (
	maxOptionBytes = 16 << 20
	maxOptionLines = 100_000
)

// line is one option as written in a file.
type line struct {
	file       string
	num        int // 1-based
	group      string
	key, value string
	bare       bool // the line has no "="
}

// fileReader reads option files in order and keeps their lines.
type fileReader struct {
	lines    []line
	warnings []string

	included             map[string]*inclusion // by real path
	bytesRead, linesRead int
}

// inclusion is what an included file or directory has given.
type inclusion struct {
	lines []line
	done  bool
}

// readOptional reads a standard option file, skipping it if it is missing or unreadable.
func (r *fileReader) readOptional(path string) error {
	return r.skipUnreadable(path, r.read(path, 0))
}

// skipUnreadable ignores a missing file and turns a permission error into a warning. Syntax errors (*Error) are kept.
func (r *fileReader) skipUnreadable(what string, err error) error {
	if _, inside := errors.AsType[*Error](err); inside {
		return err
	}
	if errors.Is(err, fs.ErrPermission) {
		r.warnings = append(r.warnings, what+": not read: permission denied")
		return nil
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return &Error{Where: what, What: "cannot read the option file", Err: err}
	}
	return nil
}

// readRequired reads a file that the user named.
func (r *fileReader) readRequired(where, path string) error {
	err := r.read(path, 0)
	if _, inside := errors.AsType[*Error](err); inside || err == nil {
		return err
	}
	return &Error{Where: where, What: "cannot read the option file", Err: err}
}

func (r *fileReader) read(path string, depth int) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if info.Mode().IsRegular() && info.Mode().Perm()&0o002 != 0 {
		r.warnings = append(r.warnings, path+": ignored: world-writable; chmod o-w "+path)
		return nil
	}
	if info.IsDir() {
		return &Error{Where: path, What: "is a directory, not an option file"}
	}
	data, err := bounded.ReadFile(path, maxOptionBytes)
	if err != nil {
		return err
	}
	r.bytesRead += len(data)
	data, err = textfile.Text(data)
	if err != nil {
		return textError(path, err)
	}
	return r.parse(path, string(data), depth)
}

// count adds lines to the total, and refuses to go on past a limit.
func (r *fileReader) count(where string, lines int) error {
	r.linesRead += lines
	if r.linesRead <= maxOptionLines && r.bytesRead <= maxOptionBytes {
		return nil
	}
	return &Error{Where: where, What: "the option files together have more than the limit of 16 MiB or 100,000 lines"}
}

// parse reads the lines of one file; what it includes is read in place.
func (r *fileReader) parse(path, content string, depth int) error {
	if err := r.count(path, 1+strings.Count(content, "\n")); err != nil {
		return err
	}
	group, num := "", 0
	for text := range strings.Lines(content) {
		num++
		text = strings.TrimFunc(text, isSpace)
		var err error
		switch {
		case text == "" || text[0] == '#' || text[0] == ';':
		case text[0] == '!', text[0] == '?':
			err = r.directive(path, num, text[1:], depth)
		case text[0] == '[':
			group, err = parseGroup(path, num, text)
		default:
			l := parseLine(text)
			l.file, l.num, l.group = path, num, group
			if group == "" {
				err = &Error{
					Where: at(path, num), What: "option " + shown(l.key) + " comes before any group",
					Hint: "add a line such as [client] above it",
				}
			}
			r.lines = append(r.lines, l)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// parseGroup reads "[name]". What follows the bracket is ignored, as the client does; so is the case of the name.
func parseGroup(path string, num int, text string) (string, error) {
	name, _, closed := strings.Cut(text[1:], "]")
	if !closed {
		return "", &Error{Where: at(path, num), What: "group " + text + " has no closing ]"}
	}
	name = strings.ToLower(strings.TrimRightFunc(name, isSpace))
	if name == "" {
		return "", &Error{Where: at(path, num), What: "a group has no name", Hint: "give it one, such as [client]"}
	}
	return name, nil
}

// parseLine splits a line into key and value. The line is trimmed and not empty.
func parseLine(text string) line {
	text = strings.TrimRightFunc(stripComment(text), isSpace)
	key, value, assigned := strings.Cut(text, "=")
	key = strings.TrimRightFunc(key, isSpace)
	if !assigned {
		return line{key: key, bare: true}
	}
	value = strings.TrimLeftFunc(value, isSpace)
	if n := len(value); n > 1 && (value[0] == '"' || value[0] == '\'') && value[n-1] == value[0] {
		value = value[1 : n-1]
	}
	return line{key: key, value: unescape(value)}
}

// stripComment cuts a line at the first # outside quotes. A backslash protects a quote only inside quotes.
func stripComment(s string) string {
	var quote byte
	escaped := false
	for i := range len(s) {
		c := s[i]
		if (c == '"' || c == '\'') && !escaped {
			switch quote {
			case 0:
				quote = c
			case c:
				quote = 0
			}
		}
		if c == '#' && quote == 0 {
			return s[:i]
		}
		escaped = quote != 0 && c == '\\' && !escaped
	}
	return s
}

// escapes are the characters that mean another one after a backslash. Before any other, the backslash stands for itself.
var escapes = map[byte]byte{
	'n': '\n', 't': '\t', 'r': '\r', 'b': '\b', 's': ' ', '"': '"', '\'': '\'', '\\': '\\',
}

func unescape(s string) string {
	if !strings.Contains(s, `\`) {
		return s
	}
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		if s[i] == '\\' && i+1 < len(s) {
			if c, ok := escapes[s[i+1]]; ok {
				b.WriteByte(c)
				i++
				continue
			}
		}
		b.WriteByte(s[i])
	}
	return b.String()
}

// directive handles !include and !includedir. Like the client, it skips other directives and files that cannot be
// opened. An included file starts without a group and does not affect the including file's.
func (r *fileReader) directive(path string, num int, text string, depth int) error {
	text = strings.TrimLeftFunc(text, isSpace)
	word := text
	if i := strings.IndexFunc(text, isSpace); i >= 0 {
		word = text[:i]
	}
	arg := strings.TrimLeftFunc(text[len(word):], isSpace)
	if word != "include" && word != "includedir" {
		r.warnings = append(r.warnings, at(path, num)+": unknown directive !"+word+" skipped")
		return nil
	}
	if arg == "" {
		return &Error{Where: at(path, num), What: "!" + word + " needs a file or directory"}
	}
	if depth >= maxInclude {
		r.warnings = append(r.warnings, at(path, num)+": !"+word+" skipped: nested too deeply")
		return nil
	}
	return r.includeOnce(at(path, num), arg, func() error {
		if word == "include" {
			return r.skipUnreadable(at(path, num)+": "+arg, r.read(arg, depth+1))
		}
		return r.includeDir(path, num, arg, depth)
	})
}

// includeOnce reads a file or directory the first time that it is included. Later it repeats the lines, since they
// override those in between, as they do for the client.
func (r *fileReader) includeOnce(where, place string, read func() error) error {
	resolved, _ := filepath.EvalSymlinks(place) // read says why it is missing
	key := cmp.Or(resolved, place)
	switch earlier := r.included[key]; {
	case earlier == nil:
	case earlier.done:
		r.lines = append(r.lines, earlier.lines...)
		return r.count(where, len(earlier.lines))
	default:
		r.warnings = append(r.warnings, where+": "+place+" skipped: it includes itself")
		return nil
	}
	if r.included == nil {
		r.included = map[string]*inclusion{}
	}
	from := len(r.lines)
	r.included[key] = &inclusion{}
	err := read()
	r.included[key] = &inclusion{lines: r.lines[from:], done: true}
	return err
}

// includeDir reads all *.cnf of a directory in the order of their names.
func (r *fileReader) includeDir(path string, num int, dir string, depth int) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return &Error{Where: at(path, num), What: "cannot read the included directory", Err: err}
	}
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), ".cnf") {
			continue
		}
		file := filepath.Join(dir, e.Name())
		if err := r.skipUnreadable(at(path, num)+": "+file, r.read(file, depth+1)); err != nil {
			return err
		}
	}
	return nil
}

// layer returns the options in the given groups; later lines override earlier ones.
func (r *fileReader) layer(groups []string) (layer, error) {
	l := layer{}
	for _, ln := range r.lines {
		if !slices.Contains(groups, ln.group) {
			continue
		}
		if err := r.apply(l, ln); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// apply adds a line to a layer, skipping keys that belong to other programs.
func (r *fileReader) apply(l layer, ln line) error {
	ours := strings.HasPrefix(ln.group, ownGroup)
	o, forced := findOption(ln.key)
	if o == nil || o.own && !ours {
		if !ours || isLoose(ln.key) {
			return nil
		}
		return &Error{
			Where: at(ln.file, ln.num), What: "unknown key " + shown(ln.key) + " in [" + ln.group + "]",
			Hint: humanize.Hint(canonicalKey(ln.key), optionNames()),
		}
	}
	if o.unsupported != "" {
		r.warnings = append(r.warnings, at(ln.file, ln.num)+": "+o.name+" has no effect here: "+o.unsupported)
		return nil
	}
	if strings.IndexFunc(ln.value, isTypographicQuote) == 0 {
		r.warnings = append(r.warnings, at(ln.file, ln.num)+": "+o.name+" begins with a typographic quote, which counts as part of the value")
	}
	s := setting{value: ln.value, bare: ln.bare, where: at(ln.file, ln.num)}
	if forced != "" {
		s.value = forced
	}
	l[o.name] = s
	return nil
}

// isLoose reports whether a key asks to be skipped if unknown.
func isLoose(key string) bool {
	return strings.HasPrefix(canonicalKey(key), "loose-")
}

// withSuffix returns the groups and their variants with a suffix; names are compared in lower case.
func withSuffix(groups []string, suffix string) []string {
	out := slices.Clone(groups)
	if suffix != "" {
		for _, g := range groups {
			out = append(out, strings.ToLower(g+suffix))
		}
	}
	return out
}
