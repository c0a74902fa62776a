package host

import (
	"bytes"
	"errors"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/model"
)

// Listing has all files of some trees, by path.
type Listing map[string]listedFile

type listedFile struct {
	size     int64
	modified string
}

// ListCommand returns the command that lists all files below some paths, as a user or else as root.
func ListCommand(as string, paths ...string) transport.Command {
	const format = `%s:%Ts:%p\n`
	return transport.ReadingAs(as,
		slices.Concat([]string{"find"}, paths, []string{"-not", "-type", "d", "-printf", format})...)
}

// list returns the files below some paths, without a prefix.
func (r *Reader) list(as, prefix string, paths ...string) (Listing, error) {
	c := ListCommand(as, paths...)
	c.Stopped, c.Volume = r.stopped, r.volume
	out, err := r.transport.Run(r.ctx, r.host, c)
	if err == nil && out.Truncated { // tens of thousands of tables
		var whole bytes.Buffer
		c.Stdout, c.Timeout = &whole, transferTimeout
		_, err = r.transport.Run(r.ctx, r.host, c)
		out.Stdout = whole.Bytes()
	}
	if err != nil {
		return nil, err
	}
	files := Listing{}
	for line := range strings.SplitSeq(string(out.Stdout), "\n") {
		fields := strings.SplitN(line, ":", 3)
		if size, err := strconv.ParseInt(fields[0], 10, 64); err == nil && len(fields) == 3 {
			files[strings.TrimPrefix(fields[2], prefix)] = listedFile{size, fields[1]}
		}
	}
	if len(files) == 0 {
		return nil, errors.New("find lists no file in " + paths[0])
	}
	return files, nil
}

// ListData lists a data directory, or its copy. It leaves out what may change although the server is stopped.
func (r *Reader) ListData(dir string) (Listing, error) {
	files, err := r.list("", dir, dir)
	maps.DeleteFunc(files, func(file string, _ listedFile) bool {
		isLog := slices.Contains([]string{".err", ".log"}, path.Ext(file)) && path.Dir(file) == "/"
		return isLog || file == "/"+hostnotes.File || strings.HasPrefix(file, "/"+GrastateFile+copyMark)
	})
	return files, err
}

// firstNotIn returns a file that the other listing lacks, or has with another size or time; "" if there is none.
func (l Listing) firstNotIn(other Listing) string {
	for _, file := range slices.Sorted(maps.Keys(l)) {
		if other[file] != l[file] {
			return model.Printable(file, lineLimit)
		}
	}
	return ""
}

func (l Listing) size() (bytes int64) {
	for _, f := range l {
		bytes += f.size
	}
	return bytes
}

// emptyTables has the size of a table without rows, by the data file of each engine that Galera does not replicate.
var emptyTables = map[string]int64{".MYD": 0, ".MAD": 8192, ".CSV": 0, ".ARZ": 0}

// unreplicated returns the application's tables with rows that Galera may not have sent to any other node.
func (l Listing) unreplicated() (tables []string) {
	for file, f := range l {
		schema, name := path.Base(path.Dir(file)), path.Base(file)
		empty, isLocal := emptyTables[path.Ext(name)]
		if isLocal && f.size > empty && !slices.Contains([]string{"mysql", "sys"}, schema) {
			tables = append(tables, model.Printable(schema+"."+strings.TrimSuffix(name, path.Ext(name)), lineLimit))
		}
	}
	slices.Sort(tables)
	return tables
}
