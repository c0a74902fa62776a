package host

import (
	"cmp"
	"context"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
)

// A copy is a sibling of the data directory. What the server keeps elsewhere goes to a second one, with its whole path.
const (
	copyMark        = ".galeratop-"
	stampLayout     = "20060102T150405Z"
	ElsewhereSuffix = ".elsewhere" // after the name of the first
	// ReplacedSuffix follows the name of a copy that was taken back. That directory has what the failed start had left.
	ReplacedSuffix = ".replaced"
	// CopyDirSuffix names a link beside the data directory, to the last other directory that took a copy.
	CopyDirSuffix = ".galeratop-copies"
)

var copyForm = regexp.MustCompile(`^(/.+)\.galeratop-(\d{8}T\d{6}Z)(\.elsewhere.*)?$`)

// PreparedForSST returns when a console last took the position from this data, by setting grastate.dat aside or by a
// move. It is zero if none has, or if the server has been in a cluster since.
func (s *State) PreparedForSST() (last time.Time) {
	if saved := s.Grastate.Value; !s.Grastate.Known() || (saved != nil && saved.HasHistory()) {
		return time.Time{}
	}
	for _, name := range append(slices.Clip(s.SetAside), s.Data.Value.MovePlan.Resumes) {
		if at := CopiedAt(name); at.After(last) {
			last = at
		}
	}
	return last
}

// CopyPath returns where a copy of the data goes.
func (d *Data) CopyPath(stamp string) string {
	if volume := d.copyVolume(stamp); volume != "" {
		return "the new volume " + volume
	}
	return cmp.Or(d.Reusable, d.copyStem()+copyMark+stamp)
}

// NewCopy returns the directory of a new copy, and as NAME:PATH the volume that it needs, if any.
func (d *Data) NewCopy(stamp string) (dir, volume string) {
	dir = d.copyStem() + copyMark + stamp
	if name := d.copyVolume(stamp); name != "" {
		volume = name + ":" + dir
	}
	return dir, volume
}

// copyVolume returns the name of the volume that a copy goes to if its place would be lost with the helper, or "".
func (d *Data) copyVolume(stamp string) string {
	if d.Container == "" {
		return ""
	}
	return d.Container + ".galeratop-" + stamp
}

// FirstDifference returns a file of the data that is not the same in a copy, or "". cp sets the time of a file last, so
// one with the size and time of the original is complete, and up to date.
func (r *Reader) FirstDifference(files Listing, elsewhere []string, copyDir string) (string, error) {
	copied, err := r.ListData(copyDir)
	if differs := files.firstNotIn(copied); err != nil || differs != "" || len(elsewhere) == 0 {
		return strings.TrimPrefix(differs, "/"), err
	}
	if files, err = r.list(r.facts.Account(), "", elsewhere...); err != nil {
		return "", err
	}
	copied, err = r.list(r.facts.Account(), copyDir+ElsewhereSuffix, copyDir+ElsewhereSuffix)
	return files.firstNotIn(copied), err
}

// copies returns the copies beside a data directory, the oldest first, and whether a link there leads to others.
func (r *Reader) copies(dir string) (all []string, linked bool, err error) {
	names, err := r.Exec(transport.Command{Argv: []string{"ls", "-1A", path.Dir(dir)}, OnlyReads: true, AnyUser: true})
	for name := range strings.SplitSeq(names, "\n") {
		if found := copyForm.FindStringSubmatch(path.Join(path.Dir(dir), name)); found != nil && found[1] == dir {
			all = append(all, found[0])
		}
		linked = linked || name == path.Base(dir)+CopyDirSuffix
	}
	slices.Sort(all)
	return all, linked, err
}

// KeptCopies returns the copies beside Facts.DataDir, and in the last Facts.CopyDir. Their paths need no quoting.
func KeptCopies(ctx context.Context, w transport.Transport, name string, facts Facts) ([]string, error) {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	resolved, err := r.run("readlink", "-f", path.Clean(facts.DataDir))
	if err != nil {
		return nil, err
	}
	dir := strings.TrimSpace(resolved)
	all, linked, err := r.copies(dir)
	if linked {
		others, _, _ := r.copies(path.Join(dir+CopyDirSuffix, path.Base(dir))) // that disk may be gone
		all = append(all, others...)
	}
	return slices.DeleteFunc(all, func(dir string) bool { return !dirForm.MatchString(dir) }), err
}

// newestCopyWith returns the newest copy if it has these files and those elsewhere as they are now, and else "".
func (r *Reader) newestCopyWith(d *Data, files Listing) string {
	if len(d.Copies) == 0 || d.Container != "" {
		return ""
	}
	newest := strings.TrimSuffix(d.Copies[len(d.Copies)-1], ElsewhereSuffix)
	if differs, err := r.FirstDifference(files, d.Elsewhere, newest); err != nil || differs != "" {
		return ""
	}
	return newest
}

// copiesInTheWay measures the earlier copies if room may be short. It leaves out those of the present data.
func (r *Reader) copiesInTheWay(d *Data) map[string]int64 {
	const ample = 3 // times the data, since a donor may have more
	if d.Size >= 0 && d.ParentDisk.Free > ample*(d.Size+d.ElsewhereSize)+1<<30 {
		return nil
	}
	sizes := map[string]int64{}
	for _, dir := range d.Copies {
		if kept := strings.TrimSuffix(dir, ElsewhereSuffix); kept == d.MovePlan.Resumes || kept == d.Reusable {
			continue
		}
		if size, err := r.Size(dir); err == nil && dirForm.MatchString(dir) {
			sizes[dir] = size
		}
	}
	return sizes
}

// OldestInTheWay returns the first copy whose removal would make room, or "".
func (d *Data) OldestInTheWay() string {
	return strings.TrimSuffix(cmp.Or(slices.Sorted(maps.Keys(d.CopySizes))...), ElsewhereSuffix)
}

// CopiedAt returns when a copy was begun, or the zero time for any other name.
func CopiedAt(dir string) time.Time {
	_, stamp, _ := strings.CutLast(strings.TrimSuffix(dir, ElsewhereSuffix), copyMark)
	at, _ := time.Parse(stampLayout, stamp)
	return at
}

// parseCopy reads the command line of a process that makes a copy. That goes on when the console that has begun it
// ends, and its lock with it. The holder is zero for any other process.
func parseCopy(pid string, args []string) (dir string, h Holder) {
	if !slices.Contains(args, "-a") {
		return "", Holder{}
	}
	found := copyForm.FindStringSubmatch(args[len(args)-1])
	if found == nil {
		return "", Holder{}
	}
	since, _ := time.Parse(stampLayout, found[2])
	if dir = found[1]; found[3] == "" && path.IsAbs(args[len(args)-2]) { // the copy may be on another disk
		dir = args[len(args)-2]
	}
	if slices.Contains(args, "-n") { // a move copies entries of the directory
		dir = path.Dir(dir)
	}
	return dir, Holder{Who: "process " + pid, What: "a copy of the data", Since: since}
}

// CopiesShareItsDisk reports whether the removal of a copy makes room in the data directory.
func (s *State) CopiesShareItsDisk() bool { return s.Data.Value.ParentDisk.mount == s.Disk.Value.mount }
