package host

import (
	"path"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/quote"
)

// bootstrapMarkers are the files, varying by package, in which galera_new_cluster passes its argument to the unit. They
// remain if it is killed. A unit names the one it reads; without a unit, all count.
var bootstrapMarkers = []string{"/run/mariadb-wsrep-new-cluster", "/run/mysqld/wsrep-new-cluster", "/run/mariadb/wsrep-new-cluster"}

// withoutUnit handles a host where no unit starts the server. Whatever does start it may read a leftover marker.
func (r *Reader) withoutUnit() Part[Unit] {
	var env environment
	for _, file := range bootstrapMarkers {
		if err := r.environmentFile(&env, file); err != nil {
			return unknownErr[Unit](err)
		}
	}
	u := r.runningUnit()
	for _, v := range env {
		u.Arguments = append(u.Arguments, v.arguments()...)
	}
	return known(u)
}

// environmentFile adds the variables from a file or glob pattern. Missing files are ignored.
func (r *Reader) environmentFile(env *environment, file string) error {
	dir, pattern := path.Split(cleanPath(file))
	if dir == "" || strings.ContainsAny(dir, "*?[") {
		why := "the unit reads its environment from " + quote.Shell(file) + ", which cannot be followed"
		return &transport.Error{Host: r.host, Kind: transport.BadName, Text: why}
	}
	names, err := r.run("ls", "-1", path.Clean(dir))
	if transport.KindOf(err) == transport.Failed {
		return nil // no such directory
	}
	if err != nil {
		return err
	}
	for name := range strings.SplitSeq(names, "\n") {
		if fits, bad := path.Match(pattern, name); name == "" || bad != nil || !fits && name != pattern {
			continue
		}
		found := path.Join(dir, name)
		text, err := r.run("cat", found)
		if err != nil {
			return err
		}
		readEnvironment(env, text, found)
	}
	return nil
}

// readEnvironment parses NAME=VALUE lines. Other lines continue the previous value.
func readEnvironment(env *environment, text, file string) {
	passing := strings.HasPrefix(file, "/run/") || strings.HasPrefix(file, "/var/run/")
	from, undo := file, ""
	if passing {
		from, undo = file+": galera_new_cluster is running or was interrupted", "rm "+quote.Shell(file)
	}
	var last *variable
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		name, value, is := strings.Cut(line, "=")
		switch {
		case line == "", strings.HasPrefix(line, "#"), strings.HasPrefix(line, ";"):
		case is && variableName().MatchString(strings.TrimSpace(name)):
			last = &variable{strings.TrimSpace(name), unquoted(value), from, passing, undo}
			env.set(last)
		case last != nil:
			last.value += " " + unquoted(line)
		}
	}
}

var variableName = lazy.Regexp(`^\w+$`)

// unquoted strips quotes and backslashes.
func unquoted(text string) string {
	return strings.NewReplacer(`"`, "", `'`, "", `\`, "").Replace(text)
}
