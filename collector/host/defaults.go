package host

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
)

// usualDataDir is that of most packages. It is believed only if the server program cannot be asked, and it holds data.
const usualDataDir = "/var/lib/mysql"

// printDefaults follows the server program. The options keep it from opening any table or log of the data.
var printDefaults = []string{
	"--no-defaults", "--skip-grant-tables", "--loose-aria-log-dir-path=/dev/null/none", "--verbose", "--help",
}

var printedDataDir = regexp.MustCompile(`(?m)^datadir +(/.*)$`)

// builtIn is the answer of a server program, which is slow to give and needed for nearly every reading.
type builtIn struct {
	dir string
	at  time.Time
}

// builtInTTL bounds for how long an upgrade goes unnoticed.
const builtInTTL = 20 * time.Second

// builtInDataDir returns the data directory of a server whose options name none.
func (r *Reader) builtInDataDir() Part[DataDir] {
	last := r.transport.Memo(r.host)
	told, _ := last.Load().(*builtIn)
	if told == nil || told.dir == "" || time.Since(told.at) > builtInTTL {
		told = &builtIn{r.askDataDir(), time.Now()}
		last.Store(told)
	}
	if told.dir != "" {
		return known(DataDir{told.dir, "the default of the server program"})
	}
	names, _ := r.ListDir(usualDataDir)
	if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(DataMarks, name) }) {
		return known(DataDir{usualDataDir, "no option says otherwise"})
	}
	return unknown[DataDir]("the server program does not tell its default: set datadir in its option files")
}

func (r *Reader) askDataDir() string {
	for _, printer := range printers[r.facts.Flavour] {
		argv := append([]string{printer[0]}, printDefaults...)
		c := transport.Command{Argv: argv, OnlyReads: true, AnyUser: true, Stopped: r.stopped}
		out, _ := r.transport.Run(r.ctx, r.host, c) // it fails if it may not enter the directory, but prints it
		if found := printedDataDir.FindSubmatch(cmp.Or(out, &transport.Output{}).Stdout); found != nil {
			return cleanPath(string(found[1]))
		}
	}
	return ""
}

// errorLogOf returns log_error as the server completes it: without a value it is named after the host, and without an
// extension it gets .err.
func (r *Reader) errorLogOf(options map[string]string) string {
	file := options["log_error"]
	switch file {
	case "0": // skip_log_error
		return ""
	case "1":
		own, _ := r.Exec(transport.Command{Argv: []string{"uname", "-n"}, OnlyReads: true, AnyUser: true})
		return cmp.Or(options["log_basename"], strings.TrimSpace(own)) + ".err"
	}
	if file != "" && path.Ext(file) == "" {
		file += ".err"
	}
	return file
}
