package host

import (
	"cmp"
	"context"
	"errors"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// leftovers are the files a state transfer creates in the data directory. They are stale once the server has stopped:
// some make the next transfer fail.
var leftovers = []string{
	transferMark, "rsync_sst_complete", "rsync_sst.conf", "rsync_sst.pid", "wsrep_sst.pid", "wsrep_sst_binlog.tar",
	transferDir, PxcTransferDir,
}

const (
	transferMark = "sst_in_progress"
	// transferDir is where backup tools receive an SST. The next transfer removes it.
	transferDir = ".sst"
	// PxcTransferDir is the same for PXC 8, whose next transfer fails instead.
	PxcTransferDir = "sst-xb-tmpdir"
)

// Files reads the provider's files. It lists the directory first, to tell missing from unreadable files in any locale.
func (r *Reader) Files(s *State) {
	names, err := []string(nil), error(nil)
	if s.DataDir.Known() {
		names, err = r.ListDir(s.DataDir.Value.Path)
	}
	if why := s.DataDir.Unknown; why != "" || err != nil {
		if err != nil {
			why = err.Error()
		}
		s.Grastate, s.Gvwstate, s.Leftovers = unknown[*Grastate](why), unknown[*Gvwstate](why), unknown[[]string](why)
		return
	}
	s.Grastate = readFile(r, s.DataDir.Value.Path, "grastate.dat", names, ParseGrastate)
	s.Gvwstate = readFile(r, s.DataDir.Value.Path, "gvwstate.dat", names, ParseGvwstate)
	s.Notes = r.notes(s.DataDir.Value.Path, names)
	s.Empty = !slices.ContainsFunc(names, func(name string) bool { return slices.Contains(databaseMarks, name) })
	s.Backup = isBackup(names, s.Grastate.Value)
	isOther := func(name string) bool { return !strings.HasPrefix(name, GrastateFile+copyMark) }
	s.SetAside = slices.DeleteFunc(slices.Clone(names), isOther)
	s.Leftovers = known(slices.DeleteFunc(slices.Clone(leftovers), func(name string) bool { return !slices.Contains(names, name) }))
}

// isBackup reports whether a data directory has what the backup tools leave, and no sign that it has been in a cluster
// since. An SST by such a tool leaves the same file for ever. saved is nil if there is no grastate.dat.
func isBackup(names []string, saved *Grastate) bool {
	hasAny := func(files ...string) bool {
		return slices.ContainsFunc(files, func(file string) bool { return slices.Contains(names, file) })
	}
	setAside := func(name string) bool { return strings.HasPrefix(name, GrastateFile+".") }
	switch {
	case !hasAny("xtrabackup_info", "mariadb_backup_info"), slices.ContainsFunc(names, setAside):
		return false
	case hasAny("mariabackup.prepare.log", "innobackup.prepare.log", "gvwstate.dat"), hasAny(leftovers...):
		return false
	case saved == nil: // beside a gcache, somebody has removed it
		return !hasAny(CacheFile)
	}
	return !saved.HasHistory() // a start that fails creates both files
}

// Grastate reads a grastate.dat that is known to exist in a data directory.
func (r *Reader) Grastate(dir string) Part[*Grastate] {
	return readFile(r, dir, GrastateFile, []string{GrastateFile}, ParseGrastate)
}

// readFile reads and parses a file; nil if it is not there.
func readFile[T any](r *Reader, dir, name string, names []string, parse func(string) (T, error)) Part[*T] {
	if !slices.Contains(names, name) {
		return known[*T](nil)
	}
	text, err := r.asServer("cat", path.Join(dir, name))
	if err != nil {
		return unknownErr[*T](err)
	}
	value, err := parse(text)
	if err != nil {
		return unknownErr[*T](err)
	}
	return known(&value)
}

const lineLimit = transport.LineLimit

// logLines is how much of the error log is read.
const logLines = 80

// log reads the end of the error log, from its file or from the journal.
func (r *Reader) log(options Part[Options], dir Part[DataDir]) Part[Log] {
	file := r.facts.LogError
	if file == "" && options.Known() {
		file = r.errorLogOf(options.Value.Values)
	}
	if r.logsToContainer(file) {
		return r.containerLines()
	}
	count := strconv.Itoa(logLines)
	var argv []string
	var source string
	switch {
	case file != "" && file != "stderr":
		if !path.IsAbs(file) {
			if !dir.Known() {
				return unknown[Log](dir.Unknown)
			}
			file = path.Join(dir.Value.Path, file)
		}
		if source = cleanPath(file); source == "" {
			return unknown[Log]("the name of the error log is not a path")
		}
		argv = []string{"tail", "-n", count, source}
	default:
		unit := r.journalUnit()
		if unit == "" {
			return unknown[Log]("the server type is not known")
		}
		source, argv = "journal of "+unit, []string{"journalctl", "--no-pager", "-o", "short-iso", "-n", count, "-u", unit}
	}
	l := Log{Source: source, journal: argv[0] == "journalctl"}
	read := r.asServer
	if l.journal {
		read = r.run // the server's user does not own the journal
	}
	text, err := read(argv...)
	switch {
	case err != nil && !l.journal && r.Absent(source):
		return known(l) // rotated away, and no server has written since
	case err != nil:
		return unknownErr[Log](err)
	}
	l.Lines = serverLines(text)
	return known(l)
}

func serverLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if !isRefusedStart(line) {
			lines = append(lines, model.Printable(strings.TrimRight(line, "\r\n"), lineLimit))
		}
	}
	return lines
}

// logsToContainer reports whether the output of a container stands in for the error log: no file is set, or it is in no volume.
func (r *Reader) logsToContainer(file string) bool {
	c, _ := r.container()
	noFile := file == "" || file == "stderr"
	if c == nil && r.transport.InContainer() { // a pod
		return noFile || r.isOutput(file)
	}
	return c != nil && (noFile || (path.IsAbs(file) && c.MountOf(file) == nil))
}

// Absent reports whether a file is known not to be there.
func (r *Reader) Absent(file string) bool {
	names, err := r.ListDir(path.Dir(file))
	return err == nil && !slices.Contains(names, path.Base(file))
}

// bootstraps looks for anything that makes a normal start bootstrap: option files, unit arguments, and leftovers of an
// interrupted galera_new_cluster or mysqld_bootstrap. A hit is reported even if other sources are unknown.
func (r *Reader) bootstraps(options Part[Options], unit Part[Unit], dir Part[DataDir]) Part[string] {
	if options.Known() {
		if why := options.Value.Bootstraps(); why != "" {
			return known(why)
		}
	}
	if a := unit.Value.BootstrapArgument(); a != nil {
		return known("the server gets " + a.Text + " from " + a.From)
	}
	if r.facts.Flavour == model.FlavourPXC {
		word, err := r.run("systemctl", "is-enabled", BootstrapUnit)
		if err == nil && strings.TrimSpace(word) == "enabled" {
			return known(BootstrapUnit + " is enabled, and bootstraps a cluster whenever the host starts")
		}
	}
	kept := r.persisted(dir)
	switch {
	case !kept.Known() || kept.Value != "":
		return kept
	case !options.Known():
		return unknown[string](options.Unknown)
	case !unit.Known():
		return unknown[string](unit.Unknown)
	case unit.Value.Script != "":
		return unknown[string](cmp.Or(unit.Value.Command, "the unit "+unit.Value.Name) + " starts the server with " + unit.Value.Script +
			", and what that adds is unknown")
	}
	return known("")
}

// persistedForm matches the bootstrap options in mysqld-auto.cnf.
var persistedForm = regexp.MustCompile(`"(wsrep_cluster_address|wsrep_new_cluster)"\s*:\s*\{[^{}]*"Value"\s*:\s*"([^"]*)"`)

// persisted checks MySQL 8's SET PERSIST file. It overrides the option files, and --help does not show it without the
// data directory.
func (r *Reader) persisted(dir Part[DataDir]) Part[string] {
	const file = "mysqld-auto.cnf"
	if r.facts.Flavour == model.FlavourMariaDB || !dir.Known() {
		return known("")
	}
	names, err := r.ListDir(dir.Value.Path)
	if err != nil {
		return unknownErr[string](err)
	}
	if !slices.Contains(names, file) {
		return known("")
	}
	text, err := r.asServer("cat", path.Join(dir.Value.Path, file))
	if err != nil {
		return unknownErr[string](err)
	}
	for _, found := range persistedForm.FindAllStringSubmatch(text, -1) {
		a := Argument{Text: "--" + found[1] + "=" + found[2]}
		if a.bootstraps() {
			return known("SET PERSIST has set " + found[1] + " to " + model.Printable(found[2], lineLimit) + " (" + file + ")")
		}
	}
	return known("")
}

// SizeOf returns a directory's size in bytes, according to du.
func SizeOf(ctx context.Context, w transport.Transport, name, dir string) Part[int64] {
	out, err := w.Run(ctx, name, transport.Reading("du", "-sk", dir))
	if err != nil {
		return unknownErr[int64](err)
	}
	fields := strings.Fields(string(out.Stdout))
	size := model.Num{}
	if len(fields) > 0 {
		size = model.ParseNum(fields[0])
	}
	if !size.Known {
		return unknown[int64]("du printed no size")
	}
	return known(size.V << 10)
}

// Entries lists a directory on a host.
func Entries(ctx context.Context, w transport.Transport, name, dir string) Part[[]string] {
	out, err := w.Run(ctx, name, transport.Reading("ls", "-1A", dir))
	if err != nil {
		return unknownErr[[]string](err)
	}
	return known(strings.FieldsFunc(string(out.Stdout), func(r rune) bool { return r == '\n' }))
}

// Exists reports whether a file exists on a host.
func Exists(ctx context.Context, w transport.Transport, name, path string) Part[bool] {
	_, err := w.Run(ctx, name, transport.Reading("test", "-e", path))
	if e, ok := errors.AsType[*transport.Error](err); ok && e.Kind == transport.Failed && e.Exit == 1 {
		return known(false)
	}
	if err != nil {
		return unknownErr[bool](err)
	}
	return known(true)
}

// Galera's files in a data directory.
const (
	GrastateFile = "grastate.dat"
	CacheFile    = "galera.cache"
	ViewFile     = "gvwstate.dat"
)

// Clearable returns the files that keep the next start from joining: state transfer leftovers, except the directory
// that the next transfer removes itself, and a saved view that would make the node Primary on its own.
func (s *State) Clearable() []string {
	out := Clearable(s.Leftovers.Value)
	if s.Flavour == model.FlavourPXC { // without this marker, its unit cannot start on what an SST has left
		out = slices.DeleteFunc(out, func(name string) bool { return name == transferMark })
	}
	if s.RestoresPrimary() {
		out = append(out, ViewFile)
	}
	return out
}

// Clearable filters names against the only files that may ever be cleared.
func Clearable(names []string) []string {
	return slices.DeleteFunc(append(slices.Clone(leftovers), ViewFile), func(name string) bool {
		return name == transferDir || !slices.Contains(names, name)
	})
}

// These files identify a data directory. A server killed early in an SST has only the provider's.
var (
	databaseMarks = []string{"ibdata1", "mysql", "aria_log_control", "mysql.ibd"}
	DataMarks     = append(slices.Clone(databaseMarks), GrastateFile, CacheFile)
)

// ListDir returns the names in a directory, and an empty one after the last.
func (r *Reader) ListDir(dir string) ([]string, error) {
	text, err := r.run("ls", "-1A", dir)
	return strings.Split(text, "\n"), err
}

// PossibleLeftovers returns those that a transfer to this kind of server can leave.
func (s *State) PossibleLeftovers() []string {
	return slices.DeleteFunc(slices.Clone(leftovers), func(name string) bool {
		return name == PxcTransferDir && s.Flavour != model.FlavourPXC
	})
}
