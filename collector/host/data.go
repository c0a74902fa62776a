package host

import (
	"cmp"
	"context"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
)

// Data describes the data directory for copying it or changing its files.
type Data struct {
	Dir   string `json:"dir"`   // without symbolic links
	Owner string `json:"owner"` // user, group and mode: "mysql:mysql 755"
	// Size is the disk usage in bytes; -1 if du failed or timed out.
	Size int64 `json:"size"`
	// ParentDisk is the file system of Parent.
	ParentDisk Disk `json:"beside"`
	// Outside lists links to data elsewhere.
	Outside []string `json:"outside,omitempty"`
	// Container is the name of the node's container if the parent directory is in none of its volumes.
	Container string `json:"container,omitempty"`
	// Copies are those beside the directory, the oldest first. Some may be incomplete.
	Copies []string `json:"copies,omitempty"`
	// CopySizes has the bytes of those that are in the way of a new one.
	CopySizes map[string]int64 `json:"-"`

	// Elsewhere lists the logs and tables outside the directory, which a copy takes along.
	Elsewhere     []string `json:"elsewhere,omitempty"`
	ElsewhereSize int64    `json:"-"`
	// Missed lists those that it cannot take along.
	Missed []string `json:"missed,omitempty"`

	// These are read only while the server is stopped.

	// Reusable is a copy that has all of the data as it is now, or "".
	Reusable string `json:"-"`
	// Unreplicated lists the tables with rows whose engine Galera does not replicate, if its files can be listed.
	Unreplicated []string `json:"-"`
	// MovePlan is zero if the data can only be copied.
	MovePlan MovePlan `json:"-"`

	stopped bool   // the server, at the last inspection
	copyDir string // without symbolic links; "" for the parent directory
	// Why Facts.CopyDir cannot take a copy, why the SST would delete one, and why none could be proved whole.
	unfit, exposed, unlisted string
}

// CopyFault says why no copy can be made that is safe and known to be whole, or returns "".
func (d *Data) CopyFault() string { return cmp.Or(d.unfit, d.exposed, d.unlisted) }

// Parent returns the directory that takes copies: the parent of the data directory, unless another one was named.
func (d *Data) Parent() string { return cmp.Or(d.copyDir, path.Dir(d.Dir)) }

// copyStem is the path of a copy without its mark and time.
func (d *Data) copyStem() string { return path.Join(d.Parent(), path.Base(d.Dir)) }

// copyDir resolves Facts.CopyDir, or says why it cannot take copies of the data directory.
func (r *Reader) copyDir(data string) (dir, fault string) {
	if r.facts.CopyDir == "" {
		return "", ""
	}
	resolved, err := r.run("readlink", "-f", r.facts.CopyDir)
	if dir = strings.TrimSpace(resolved); err == nil {
		_, err = r.ListDir(dir + "/")
	}
	switch {
	case err != nil:
		return "", r.facts.CopyDir + " is not a directory that can be read: " + err.Error()
	case !dirForm.MatchString(r.facts.CopyDir) || !dirForm.MatchString(dir):
		return "", quote.Shell(r.facts.CopyDir) + " is not a plain absolute path"
	case isBelow(dir, data):
		return "", dir + " is in the data directory, which an SST empties"
	}
	return dir, ""
}

// survey adds what the other parts of an inspection are needed for. A poll repeats it only if the server has stopped.
func (r *Reader) survey(s *State) {
	if !s.DataDir.Known() || r.fatalErr() != nil {
		return
	}
	d, stopped := &s.Data.Value, s.Server.Known() && !s.Server.Value.Running
	justStopped := stopped && !d.stopped
	if d.stopped = stopped; s.Data.Known() && (justStopped || r.facts.CachedData == nil) {
		r.addElsewhere(s)
		d.exposed = r.whyExposed(s)
	}
	if !justStopped {
		return
	}
	d.Reusable, d.Unreplicated, d.MovePlan, d.unlisted = "", nil, MovePlan{}, ""
	if !s.Data.Known() {
		return
	}
	files, err := r.ListData(d.Dir)
	if err != nil {
		d.unlisted = "a copy could not be proved whole, since the files cannot be listed: " + err.Error()
		return
	}
	d.Reusable, d.Unreplicated = r.newestCopyWith(d, files), files.unreplicated()
	if d.MovePlan = r.planMove(s, files); d.MovePlan.complete {
		d.Reusable = d.MovePlan.Resumes
	}
	d.CopySizes = r.copiesInTheWay(d)
}

func (r *Reader) data(dir Part[DataDir]) Part[Data] {
	if !dir.Known() {
		return unknown[Data](dir.Unknown)
	}
	resolved, err := r.run("readlink", "-f", dir.Value.Path)
	if err != nil {
		return unknownErr[Data](err)
	}
	d := Data{Dir: strings.TrimSpace(resolved), Size: -1}
	if why := UnsafeDir(d.Dir); why != "" {
		return unknown[Data](why)
	}
	d.copyDir, d.unfit = r.copyDir(d.Dir)
	copies, _, _ := r.copies(d.copyStem()) // without the list, a new copy is made
	if before := r.facts.CachedData; before != nil && before.Dir == d.Dir {
		d = *before
		d.Copies = copies
		return known(d)
	}
	d.Copies = copies
	if d.Owner, err = r.Owner(d.Dir); err != nil {
		return unknownErr[Data](err)
	}
	text, err := r.run("df", "-Pk", d.Parent())
	if err != nil {
		return unknownErr[Data](err)
	}
	if d.ParentDisk, err = ParseDF(text); err != nil {
		return unknownErr[Data](err)
	}

	if d.Outside, err = r.outside(d.Dir); err != nil {
		return unknownErr[Data](err)
	}
	if size, err := r.Size(d.Dir); err == nil {
		d.Size = size
	}
	return known(d)
}

// Owner returns the user, group and mode of a path.
func (r *Reader) Owner(at string) (string, error) {
	text, err := r.run("stat", "-c", "%U:%G %a", at)
	return strings.TrimSpace(text), err
}

// outside lists symbolic links, and the link files of tablespaces elsewhere.
func (r *Reader) outside(dir string) ([]string, error) {
	text, err := r.run("find", dir, "(", "-type", "l", "-o", "-name", "*.isl", ")")
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' }), err
}

// Size returns a directory's disk usage in bytes.
func (r *Reader) Size(dir string) (int64, error) {
	text, err := r.run("du", "-sk", dir)
	if transport.KindOf(err) == transport.Failed { // as when a file vanishes meanwhile
		text, err = r.run("du", "-sk", dir)
	}
	if err != nil {
		return 0, err
	}
	count, _, _ := strings.Cut(text, "\t")
	kib, err := strconv.ParseInt(strings.TrimSpace(count), 10, 64)
	return kib << 10, err
}

// DataSize returns the disk usage of a node's data directory in bytes.
func DataSize(ctx context.Context, w transport.Transport, name string, facts Facts) Part[int64] {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	var options Part[Options]
	if facts.DataDir == "" {
		options = r.options()
	}
	dir := r.dataDir(options)
	if !dir.Known() {
		return unknown[int64](dir.Unknown)
	}
	return SizeOf(ctx, w, name, dir.Value.Path)
}

// dirForm matches the paths allowed in commands that change files.
var dirForm = regexp.MustCompile(`^(/[A-Za-z0-9_+@][A-Za-z0-9._+@-]*)+$`)

// systemDirs are never a data directory, whatever an option says.
var systemDirs = []string{
	"/bin", "/boot", "/dev", "/etc", "/home", "/lib", "/lib64", "/media", "/opt", "/proc", "/root", "/run", "/sbin",
	"/sys", "/tmp",
	"/usr", "/usr/bin", "/usr/lib", "/usr/local", "/usr/sbin", "/usr/share", "/var", "/var/cache", "/var/lib", "/var/log",
	"/var/run", "/var/spool", "/var/tmp",
}

// UnsafeDir returns why nothing may be changed in dir, or "".
func UnsafeDir(dir string) string {
	switch {
	case !dirForm.MatchString(dir) || path.Clean(dir) != dir:
		return quote.Shell(dir) + " is not a plain absolute path to a directory of its own: nothing is changed there"
	case slices.Contains(systemDirs, dir):
		return dir + " belongs to the system: nothing is changed there"
	}
	return ""
}
