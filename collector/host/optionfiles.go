package host

import (
	"cmp"
	"context"
	"crypto/md5" //nolint:gosec // dpkg's choice
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// OptionFiles are the option files of a host, as its server's user finds them.
type OptionFiles struct {
	settings.Files

	reader  *Reader
	groups  []string
	seen    map[string]bool   // files can include each other
	managed map[string]string // the program that a comment in a file names
}

// outline matches all that is read of most option files. Their values may be passwords.
const outline = `^[[:space:]]*(\[.*\]|[!?]include.*|[[:alnum:]_.-]+)|#.*(puppet|ansible)`

var (
	mainFiles = []string{"/etc/my.cnf", "/etc/mysql/my.cnf"}
	// puppetStates list the resources of Puppet's last runs.
	puppetStates = []string{
		"/opt/puppetlabs/puppet/cache/state/state.yaml", "/var/cache/puppet/state/state.yaml",
		"/var/lib/puppet/state/state.yaml",
	}
)

// ErrFileChanged means that somebody else was faster.
var ErrFileChanged = errors.New("has changed since it was read")

// ReadOptionFiles finds the place of each option. It reads no value.
func ReadOptionFiles(
	ctx context.Context, w transport.Transport, name string, facts Facts, release model.Release,
) (*OptionFiles, error) {
	f := &OptionFiles{reader: NewReader(ctx, w, name, facts), seen: map[string]bool{}, managed: map[string]string{}}
	series := fmt.Sprintf("-%d.%d", release/10000, release/100%100)
	f.groups = []string{"mysqld", "mysqld" + series, "server"}
	if facts.Flavour == model.FlavourMariaDB {
		f.groups = append(f.groups, "client-server", "galera", "mariadb", "mariadb"+series, "mariadbd", "mariadbd"+series)
	}
	for _, group := range f.groups {
		f.groups = append(f.groups, group+facts.GroupSuffix)
	}
	first := mainFiles
	if facts.DefaultsFile != "" {
		first = []string{facts.DefaultsFile}
	}
	for _, file := range first {
		if err := f.walk(file, false); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// asReader returns a command that sees only the files which the server can read.
func (f *Facts) asReader(argv ...string) []string {
	if f.ReadAs == "" {
		return argv
	}
	return append([]string{"runuser", "-u", f.ReadAs, "--"}, argv...)
}

// search takes it for an answer that nothing matches, or that a file is missing.
func (r *Reader) search(argv ...string) (string, error) {
	text, err := r.runPartly(argv...)
	if transport.KindOf(err) == transport.Failed {
		return "", nil
	}
	return text, err
}

// maxOptionFiles bounds the commands of a walk.
const maxOptionFiles = 200

// walk goes through a file, or the files of a directory, in the server's order.
func (f *OptionFiles) walk(place string, isDir bool) error {
	place = cleanPath(place)
	if place == "" || f.seen[place] {
		return nil
	}
	f.seen[place] = true
	if len(f.seen) > maxOptionFiles {
		return errors.New("its option files include too many others")
	}
	text, err := f.reader.search(f.reader.facts.asReader("grep", "-aRHnsioE", outline, place)...)
	if err != nil {
		return err
	}
	files := map[string][]settings.Place{}
	for line := range strings.Lines(text) {
		file, rest, _ := strings.Cut(line, ":")
		digits, start, _ := strings.Cut(rest, ":")
		number, _ := strconv.Atoi(digits) // grep has written it
		if !isDir || (path.Dir(file) == place && path.Ext(file) == ".cnf") {
			start = strings.TrimSpace(start)
			files[file] = append(files[file], settings.Place{File: file, Number: number, Start: settings.Line(start)})
		}
	}
	if isDir {
		f.Own = cmp.Or(f.Own, path.Join(place, settings.OwnFile))
	}
	for _, file := range slices.Sorted(maps.Keys(files)) {
		if err := f.follow(files[file]); err != nil {
			return err
		}
	}
	return nil
}

func (f *OptionFiles) follow(lines []settings.Place) error {
	forServer := false
	for _, p := range lines {
		line := strings.ToLower(string(p.Start))
		switch {
		case strings.HasPrefix(line, "#") && strings.Contains(line, "puppet"):
			f.managed[p.File] = "Puppet"
		case strings.HasPrefix(line, "#"): // outline matches no other comment
			f.managed[p.File] = "Ansible"
		case strings.HasPrefix(line, "["):
			group, _, _ := strings.Cut(line[1:], "]")
			forServer = slices.Contains(f.groups, strings.TrimSpace(group))
		case strings.HasPrefix(line, "!"), strings.HasPrefix(line, "?"): // "?" skips what the server may not read
			directive, place, _ := strings.Cut(strings.ReplaceAll(string(p.Start), "\t", " "), " ")
			if err := f.walk(strings.TrimSpace(place), directive[1:] == "includedir"); err != nil {
				return err
			}
		case forServer:
			f.Places = append(f.Places, p)
		}
	}
	return nil
}

// LoadFor reads the files that a change of some lines can touch.
func (f *OptionFiles) LoadFor(places []settings.Place) error {
	files := map[string]bool{f.Own: true}
	for _, p := range places {
		files[p.File] = true
	}
	delete(files, "")
	for file := range files {
		text, err := f.Text(file)
		if err != nil {
			return err
		}
		if !f.Load(file, text) {
			return fmt.Errorf("%s %w", file, ErrFileChanged)
		}
	}
	return nil
}

// Text returns a file whole; "" if there is none.
func (f *OptionFiles) Text(file string) (string, error) {
	if exists, err := f.reader.search("grep", "-csh", "^", file); exists == "" || err != nil {
		return "", err
	}
	return f.reader.run("cat", file)
}

// RealPath follows links, such as Debian's my.cnf.
func (f *OptionFiles) RealPath(file string) (string, error) {
	target, err := f.reader.run("readlink", "-f", file)
	return strings.TrimSuffix(target, "\n"), err
}

// Manager is a program that manages option files.
type Manager struct {
	Name string // "Puppet" or "Ansible"; "" if there is none
	Sign string // the file that shows it
}

// ManagerOf returns the manager of a file, or of any file if that is "". Puppet's state stands for all of them.
func (f *OptionFiles) ManagerOf(file string) (Manager, error) {
	argv := []string{"grep", "-lsF", "-e", "File[/etc/my", "-e", "File[mysql"}
	if f.Own != "" {
		argv = append(argv, "-e", "File["+path.Dir(f.Own))
	}
	states, err := f.reader.search(append(argv, puppetStates...)...)
	if state, _, _ := strings.Cut(states, "\n"); state != "" || err != nil {
		return Manager{"Puppet", state}, err
	}
	for _, marked := range slices.Sorted(maps.Keys(f.managed)) {
		if file == "" || file == marked {
			return Manager{f.managed[marked], marked}, nil
		}
	}
	return Manager{}, nil
}

// IsAsShipped reports whether a file has the text that its package gave it. If we changed it, the next upgrade could
// stop at a question, or drop our value.
func (f *OptionFiles) IsAsShipped(realPath, text string) (bool, error) {
	listed, err := f.reader.search("grep", "-hsF", " "+realPath+" ", "/var/lib/dpkg/status")
	if listed != "" || err != nil {
		return strings.Contains(listed, fmt.Sprintf("%x", md5.Sum([]byte(text)))), err //nolint:gosec // as above
	}
	// It fails without rpm, and for a file of no package.
	dump, _ := f.reader.Exec(transport.Command{
		Argv: []string{"rpm", "-qf", "--dump", realPath}, OnlyReads: true, AnyUser: true,
	})
	return strings.Contains(dump, fmt.Sprintf("%x", sha256.Sum256([]byte(text)))), nil
}
