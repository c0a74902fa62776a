package operations

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
)

// Change is a command that modifies named files of a stopped server, or copies its data.
type Change struct {
	Argv []string
	// dir is the data directory the change was planned for.
	dir string
	// files lists the files in dir that it modifies or removes.
	files []string
	// creates is the path it creates, if any, which must not exist yet.
	creates string
	limit   time.Duration
	// copies means the new path must match the data directory.
	copies bool
	// marks means grastate.dat must say safe_to_bootstrap: 1 afterwards.
	marks bool
	// followsLinks means it follows symlinks, so it runs as the server's user.
	followsLinks bool
	// cache is the gcache it removes, if any.
	cache string
	// volume is NAME:PATH of the volume that takes the copy of a container's data, if any.
	volume string
	// elsewhere lists what a copy takes along from outside the data directory.
	elsewhere []string
	// move is set if the change renames data into a copy.
	move *host.MovePlan
	// takesBack is the copy that becomes the data again, if any.
	takesBack string
}

const changeTimeout = 30 * time.Second

// MarkSafe sets safe_to_bootstrap to 1. This is atomic: sed writes a new file with the same owner, mode and SELinux
// label, then renames it.
func MarkSafe(d *host.Data) Change {
	file := path.Join(d.Dir, host.GrastateFile)
	return Change{
		Argv: []string{"sed", "-i", "-e", "s/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/", file},
		dir:  d.Dir, files: []string{host.GrastateFile}, limit: changeTimeout, followsLinks: true, marks: true,
	}
}

// MoveStateAside appends stamp to the name of grastate.dat, so that the next start gets an SST.
func MoveStateAside(d *host.Data, stamp string) Change {
	aside := path.Join(d.Dir, host.GrastateFile+".galeratop-"+stamp)
	return Change{
		Argv: []string{"mv", "-n", "-T", path.Join(d.Dir, host.GrastateFile), aside},
		dir:  d.Dir, files: []string{host.GrastateFile}, creates: aside, limit: changeTimeout,
	}
}

// RemoveState stands in for MoveStateAside when grastate.dat is already gone.
func RemoveState(d *host.Data) Change {
	return Change{Argv: []string{"rm", "-f", "--", path.Join(d.Dir, host.GrastateFile)}, dir: d.Dir, limit: changeTimeout}
}

// RemoveEngineFiles removes the system files of InnoDB and Aria. If a partial copy or a crash damaged them, the server
// cannot even start to receive an SST.
func RemoveEngineFiles(d *host.Data) Change {
	argv := make([]string, 0, 3+len(engineFiles))
	argv = append(argv, "rm", "-f", "--")
	for _, name := range engineFiles {
		argv = append(argv, path.Join(d.Dir, name))
	}
	for _, file := range d.Elsewhere {
		if slices.Contains(engineFiles, path.Base(file)) {
			argv = append(argv, file)
		}
	}
	return Change{Argv: argv, dir: d.Dir, limit: changeTimeout}
}

var engineFiles = []string{"ibdata1", "ib_logfile0", "ib_logfile1", "undo001", "undo002", "undo003", "aria_log_control"}

// Clear removes files that block the next start.
func Clear(d *host.Data, names []string) Change {
	c := Change{dir: d.Dir, limit: changeTimeout, files: host.Clearable(names)}
	for _, name := range c.files {
		c.Argv = append(c.Argv, path.Join(d.Dir, name))
	}
	switch {
	case slices.Contains(c.files, host.PxcTransferDir):
		c.Argv = append([]string{"rm", "-r", "--"}, c.Argv...)
	case len(c.Argv) > 0:
		c.Argv = append([]string{"rm", "--"}, c.Argv...)
	}
	return c
}

// Line returns the command as a user would type it.
func (c *Change) Line() string { return quote.ShellLine(c.Argv) }

// Apply makes the change after rechecking that the server is stopped, no transfer is running, the directory is the
// planned one and looks like a data directory, the files are regular, and the target does not exist. After an *Error
// without Begun, nothing has changed.
func (c *Change) Apply(
	ctx context.Context, w transport.Transport, name string, facts host.Facts, line func(string),
) error {
	r := newTarget(ctx, w.Visiting(), name, facts)
	stopped, err := c.checkStopped(r)
	if err != nil {
		return err
	}
	if c.takesBack != "" {
		return c.applyTakeBack(r)
	}
	command := c.command(facts)
	command.OnLine, command.Stopped = line, stopped
	if c.copies || c.move != nil {
		defer c.linkCopyDir(r)
	}
	if c.move != nil {
		return c.applyMove(r, command)
	}
	if _, err := w.Run(ctx, name, command); err != nil {
		return err
	}
	if c.copies {
		r.UseHelper(stopped, c.volume)
		return c.finishCopy(r)
	}
	if c.marks {
		return c.verifyMark(r)
	}
	return nil
}

func (c *Change) command(facts host.Facts) transport.Command {
	command := transport.Command{Argv: c.Argv, Timeout: c.limit, Volume: c.volume}
	if c.followsLinks {
		command.As = facts.Account()
	}
	return command
}

// verifyMark fails if Galera still reads a 0, from a line that was edited by hand and that the pattern missed.
func (c *Change) verifyMark(r *target) error {
	g := r.Grastate(c.dir)
	if !g.Known() || g.Value.SafeToBootstrap {
		return nil
	}
	return &transport.Error{
		Host: r.host, Kind: transport.Failed, Code: "not-marked", Command: c.Line(), Begun: true,
		Text: "Galera still reads safe_to_bootstrap as 0: remove the blanks before that word in " +
			path.Join(c.dir, host.GrastateFile),
	}
}

// checkStopped is checkSafe, and returns the stopped container that the change is for; nil on a host.
func (c *Change) checkStopped(r *target) (*container.Container, error) {
	if err := c.checkSafe(r); err != nil {
		return nil, err
	}
	stopped, err := r.stoppedContainer()
	if stopped != nil && c.copies && c.volume == "" && stopped.MountOf(c.creates) == nil {
		return nil, r.refuse("data-moved", c.creates+" is in no volume: the copy would be lost")
	}
	return stopped, err
}

// checkSafe fails if the change must not be made, or if that cannot be checked.
func (c *Change) checkSafe(r *target) error {
	if why := host.UnsafeDir(c.dir); why != "" {
		return r.refuse("unsafe-dir", why)
	}
	dir := r.FindDataDir()
	if !dir.Known() {
		return r.refuse("data-unknown", dir.Unknown)
	}
	resolved, err := r.read("readlink", "-f", dir.Value.Path)
	if err != nil {
		return err
	}
	if strings.TrimSpace(resolved) != c.dir {
		return r.refuse("data-moved", fmt.Sprintf("the data directory is now %s, it was %s when this was planned", strings.TrimSpace(resolved), c.dir))
	}
	server, _ := r.Processes(dir)
	switch {
	case !server.Known():
		return r.refuse("server-unknown", "not known whether the server is stopped: "+server.Unknown)
	case server.Value.Running:
		return r.refuse("server-running", "the server is running, as process "+server.Value.PID)
	case len(server.Value.Scripts) > 0:
		return r.refuse("transfer-script", "a state transfer script is running, as process "+server.Value.Scripts[0])
	case server.Value.Copier != host.Holder{}:
		return r.refuse("copy-running", server.Value.Copier.String())
	}
	if err := c.checkFiles(r); err != nil {
		return err
	}
	if err := c.checkCache(r); err != nil {
		return err
	}
	return c.checkTarget(r)
}

// checkFiles fails if a file is missing or must not be changed.
func (c *Change) checkFiles(r *target) error {
	names, err := r.ListDir(c.dir)
	if err != nil {
		return err
	}
	if c.removesNothing(names) || c.takesBack != "" { // an SST may have left anything
		return nil
	}
	// The files to be changed do not count as proof that this is a data directory.
	proves := func(mark string) bool { return slices.Contains(names, mark) && !slices.Contains(c.files, mark) }
	isOther := func(name string) bool { return name != "" && name != host.GrastateFile }
	// An empty node whose start has failed can have that one file, and renaming it loses nothing.
	renamesOnlyFile := c.creates != "" && slices.Equal(c.files, []string{host.GrastateFile}) &&
		!slices.ContainsFunc(names, isOther)
	if !slices.ContainsFunc(host.DataMarks, proves) && !renamesOnlyFile {
		return r.refuse("not-data", c.dir+" does not look like a server's data: it has none of "+
			strings.Join(host.DataMarks, ", "))
	}
	for _, file := range c.files {
		if !slices.Contains(names, file) {
			return r.refuse("file-gone", path.Join(c.dir, file)+" is gone")
		}
		if file == host.PxcTransferDir {
			continue // rm -r follows no link
		}
		kind, err := r.read("stat", "-c", "%F", path.Join(c.dir, file))
		if err != nil {
			return err
		}
		if kind = strings.TrimSpace(kind); kind != "regular file" && kind != "regular empty file" {
			return r.refuse("not-a-file", path.Join(c.dir, file)+" is a "+kind+", not a plain file")
		}
	}
	return nil
}

// removesNothing reports whether the change only removes files that are not there, as on a new disk.
func (c *Change) removesNothing(names []string) bool {
	command := []string{"rm", "-f", "--"}
	if len(c.Argv) < len(command) || !slices.Equal(c.Argv[:len(command)], command) {
		return false
	}
	return !slices.ContainsFunc(c.Argv[len(command):], func(file string) bool {
		if path.Dir(file) != c.dir {
			return file != c.cache // which checkCache examines
		}
		return slices.Contains(names, path.Base(file))
	})
}

// checkTarget fails if the path to create already exists.
func (c *Change) checkTarget(r *target) error {
	if c.creates == "" {
		return nil
	}
	names, err := r.ListDir(path.Dir(c.creates))
	if err == nil && slices.Contains(names, path.Base(c.creates)) {
		return r.refuse("target-exists", c.creates+" exists already")
	}
	return err
}

// RemoveViewAndCache removes the saved view and the gcache before an SST. The view could make the node Primary on its
// own. The gcache survives an SST of the same history, so a node that was ahead would keep its diverged write-sets and
// either fail to join or pass them on by IST. cache comes from CachePath; the change is empty if it is unknown.
func RemoveViewAndCache(d *host.Data, cache host.Part[string]) Change {
	if !cache.Known() {
		return Change{}
	}
	return Change{
		Argv: []string{"rm", "-f", "--", path.Join(d.Dir, host.ViewFile), cache.Value},
		dir:  d.Dir, cache: cache.Value, limit: changeTimeout, followsLinks: path.Dir(cache.Value) != d.Dir,
	}
}

// cacheHeader matches the start of a gcache file.
var cacheHeader = regexp.MustCompile(`^Version: \d+\nGID: `)

// checkCache fails if gcache.name points to some other file, as it may after a slip in an option file.
func (c *Change) checkCache(r *target) error {
	if c.cache == "" || path.Base(c.cache) == host.CacheFile {
		return nil
	}
	header, err := r.Exec(transport.ReadingAs(r.facts.Account(), "head", "-c", "32", c.cache))
	switch {
	case err != nil && !r.Absent(c.cache):
		return err
	case err == nil && !cacheHeader.MatchString(header):
		return r.refuse("not-a-gcache", c.cache+" does not look like a gcache: check gcache.name")
	}
	return nil
}
