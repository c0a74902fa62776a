package host

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// OwnFile is galeratop's option file on a host, and its place among the others.
type OwnFile struct {
	Path string
	Text settings.Own
	// Manager is "Puppet" or "Ansible" if that manages the option files, as ManagerSign shows.
	Manager, ManagerSign string

	later []optionLine // those that the server reads after it
}

// optionLine is the beginning of a line in an option file: a group, an include, an option's name, or a comment.
type optionLine struct{ file, text string }

// Overrider returns the last file that decides a setting after this one, or "".
func (f *OwnFile) Overrider(name string) string {
	for _, line := range slices.Backward(f.later) {
		if settings.Sets(line.text, name) {
			return line.file
		}
	}
	return ""
}

// outline matches all that is read of other option files. Their values may be passwords.
const outline = `^[[:space:]]*(\[.*\]|!include.*|[[:alnum:]_.-]+)|#.*(puppet|ansible)`

var (
	mainFiles = []string{"/etc/my.cnf", "/etc/mysql/my.cnf"}
	// puppetStates list the resources of Puppet's last runs.
	puppetStates = []string{
		"/opt/puppetlabs/puppet/cache/state/state.yaml", "/var/cache/puppet/state/state.yaml",
		"/var/lib/puppet/state/state.yaml",
	}
	serverGroup = regexp.MustCompile(`(?i)^\[\s*(mysqld|server|client-server|galera|mariadbd?)(-[0-9.]+)?\s*\]`)
)

// ErrNoIncludeDir means that there is no directory from which the server would read another file.
var ErrNoIncludeDir = errors.New("its option files have no !includedir")

// ReadOwnFile finds the place of galeratop's option file: the last directory that the server includes.
func ReadOwnFile(ctx context.Context, w transport.Transport, name string, facts Facts) (*OwnFile, error) {
	walk := &optionWalk{Reader: NewReader(ctx, w, name, facts), seen: map[string]bool{}}
	first := mainFiles
	if facts.DefaultsFile != "" {
		first = []string{facts.DefaultsFile}
	}
	for _, file := range first {
		if err := walk.read(file, false); err != nil {
			return nil, err
		}
	}
	own := &walk.own
	if own.Path == "" {
		return nil, ErrNoIncludeDir
	}
	text, err := walk.ReadOwnText(own.Path)
	if err != nil {
		return nil, err
	}
	own.Text = text
	resources := []string{"-lsF", "-e", "File[/etc/my", "-e", "File[mysql", "-e", "File[" + path.Dir(own.Path)}
	states, err := walk.grep(append(resources, puppetStates...)...)
	if state, _, _ := strings.Cut(states, "\n"); state != "" {
		own.Manager, own.ManagerSign = "Puppet", state
	}
	return own, err
}

// ReadOwnText returns the text of galeratop's option file, or of its copy; "" if there is none.
func (r *Reader) ReadOwnText(file string) (settings.Own, error) {
	if exists, err := r.grep("-csh", "^", file); exists == "" || err != nil {
		return "", err
	}
	text, err := r.run("cat", file)
	return settings.Own(text), err
}

// grep takes it for an answer that nothing matches, or that a file is missing.
func (r *Reader) grep(arguments ...string) (string, error) {
	text, err := r.runPartly(append([]string{"grep"}, arguments...)...)
	if transport.KindOf(err) == transport.Failed {
		return "", nil
	}
	return text, err
}

// optionWalk goes through the option files in the server's order.
type optionWalk struct {
	*Reader
	own  OwnFile
	seen map[string]bool // files can include each other
}

// maxOptionFiles bounds the commands of a walk.
const maxOptionFiles = 200

// read goes through a file, or the files of a directory.
func (w *optionWalk) read(place string, isDir bool) error {
	place = cleanPath(place)
	if place == "" || w.seen[place] {
		return nil
	}
	w.seen[place] = true
	if len(w.seen) > maxOptionFiles {
		return errors.New("its option files include too many others")
	}
	text, err := w.grep("-RHsioE", outline, place)
	if err != nil {
		return err
	}
	files := map[string][]string{}
	for line := range strings.Lines(text) {
		file, rest, _ := strings.Cut(line, ":")
		if !isDir || (path.Dir(file) == place && path.Ext(file) == ".cnf") {
			files[file] = append(files[file], strings.TrimSpace(rest))
		}
	}
	own := path.Join(place, settings.OwnFile)
	if isDir {
		files[own] = nil
	}
	for _, file := range slices.Sorted(maps.Keys(files)) {
		if isDir && file == own {
			w.own.Path, w.own.later = own, nil
		} else if err := w.follow(model.Printable(file, lineLimit), files[file]); err != nil {
			return err
		}
	}
	return nil
}

func (w *optionWalk) follow(file string, lines []string) error {
	forServer := false
	for _, line := range lines {
		directive, place, _ := strings.Cut(strings.ReplaceAll(line, "\t", " "), " ")
		switch {
		case strings.HasPrefix(line, "#"):
			w.noteManager(file, strings.ToLower(line))
		case strings.HasPrefix(line, "["):
			forServer = serverGroup.MatchString(line)
		case strings.HasPrefix(line, "!"):
			if err := w.read(strings.TrimSpace(place), directive == "!includedir"); err != nil {
				return err
			}
		case forServer:
			w.own.later = append(w.own.later, optionLine{file, line})
		}
	}
	return nil
}

func (w *optionWalk) noteManager(file, comment string) {
	manager := "Ansible"
	if strings.Contains(comment, "puppet") {
		manager = "Puppet"
	}
	w.own.Manager, w.own.ManagerSign = cmp.Or(w.own.Manager, manager), cmp.Or(w.own.ManagerSign, file)
}
