package timeline

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/lazy"
)

// Stdin is the argument that stands for standard input.
const Stdin = "-"

// SplitArgument reads PATH or NAME=PATH. A path that exists is taken as it is.
func SplitArgument(argument string) (node, path string) {
	node, path, named := strings.Cut(argument, "=")
	if _, err := os.Lstat(argument); err == nil || !named || node == "" {
		return "", argument
	}
	return node, path
}

// Files returns the sources that arguments name: files, folders with all that is below them, and Stdin.
func Files(arguments []string, stdin io.Reader) (sources []Source, err error) {
	seen := map[string]bool{}
	for _, argument := range arguments {
		node, root := SplitArgument(argument)
		paths := []string{Stdin}
		if root != Stdin {
			if paths, err = pathsIn(root); err != nil {
				return nil, err
			}
		}
		for _, path := range paths {
			s := Source{Name: path, Node: node, Open: func() (io.ReadCloser, error) { return open(path) }}
			if root == Stdin {
				s.Name, s.Open = "stdin", func() (io.ReadCloser, error) { return io.NopCloser(stdin), nil }
			}
			if file := canonical(path); !seen[file] {
				seen[file], sources = true, append(sources, s)
			}
		}
	}
	return sources, nil
}

var (
	// noLog matches what else a data directory holds. Its tables may be huge, and may have any text in them.
	noLog = lazy.Regexp(`(?i)^(\.[^s].*|ib(data|tmp|_).*|#i.*|undo_?\d+|aria_log.*|gcache\.page.*|` +
		`.*\.(ibd|frm|ma[id]|my[id]|cs[vm]|sdi|opt|cache|dat|pem|cnf|pid|index|0\d{5}))$`)
	archive = lazy.Regexp(`(?i)\.(tar|tgz|tar\.\w+)$`)
)

// canonical is the same for all paths that lead to one file.
func canonical(path string) string {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return path
	}
	target, _ := filepath.EvalSymlinks(absolute) // a pipe has none
	return cmp.Or(target, path)
}

func open(path string) (io.ReadCloser, error) {
	if archive().MatchString(path) {
		return nil, errors.New("it is an archive: unpack it first")
	}
	if info, err := os.Stat(path); err == nil && info.Mode()&os.ModeDevice != 0 {
		return nil, errors.New("it is a device, not a log") // NULs are skipped, so /dev/zero would never end.
	}
	return bounded.Open(path)
}

const maxFiles = 5000

func pathsIn(root string) (paths []string, err error) {
	info, err := os.Stat(root)
	if pathError, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, fmt.Errorf("%s: %w", root, pathError.Err)
	}
	if err != nil || !info.IsDir() {
		return []string{filepath.Clean(root)}, err
	}
	err = fs.WalkDir(os.DirFS(root), ".", func(below string, entry fs.DirEntry, failure error) error {
		path := filepath.Join(root, below)
		info, broken := os.Stat(path) // pods' logs are links
		switch {
		case len(paths) > maxFiles:
			return fmt.Errorf("%s has more than %d files: name the logs", root, maxFiles)
		case failure != nil:
			paths = append(paths, path) // reading it says why it is skipped
		case below != "." && entry.IsDir() && noLog().MatchString(entry.Name()):
			return fs.SkipDir
		case broken == nil && info.Mode().IsRegular() && !noLog().MatchString(entry.Name()):
			paths = append(paths, path)
		}
		return nil
	})
	if err == nil && len(paths) == 0 {
		return nil, fmt.Errorf("%s: the folder has no file that may be a log", root)
	}
	return paths, err
}

// SetZones applies ZONE and PATH=ZONE, where PATH is a file or a folder, or the NAME of NAME=PATH. It returns the zone
// given for all, or nil. Times without a zone are otherwise taken for this machine's.
func SetZones(sources []Source, arguments []string) (all *time.Location, err error) {
	for i := range sources {
		sources[i].Zone = time.Local
	}
	arguments = slices.Clone(arguments)
	slices.SortStableFunc(arguments, func(a, b string) int { return strings.LastIndex(a, "=") - strings.LastIndex(b, "=") })
	for _, argument := range arguments { // the longest path wins
		cut := strings.LastIndex(argument, "=")
		zone, err := ParseZone(argument[cut+1:])
		if err != nil {
			return nil, fmt.Errorf("%s: %w", argument, err)
		}
		path, used := filepath.Clean(argument[:max(cut, 0)]), false
		for i := range sources {
			s := &sources[i]
			if cut < 0 || s.Name == path || s.Node == path || filepath.Base(s.Name) == path || strings.HasPrefix(s.Name, path+"/") {
				s.Zone, s.ZoneKnown, used = zone, true, true
			}
		}
		switch {
		case cut < 0:
			all = zone
		case !used:
			return nil, fmt.Errorf("%s: %s matches none of the files", argument, path)
		}
	}
	return all, nil
}
