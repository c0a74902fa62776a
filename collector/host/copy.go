package host

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
)

// A copy is a sibling of the data directory. What the server keeps elsewhere goes to a second one, with its whole path.
const (
	copyMark        = ".galeratop-"
	stampLayout     = "20060102T150405Z"
	elsewhereSuffix = ".elsewhere"
	// copyDirSuffix names a link beside the data directory, to the last other directory that took a copy.
	copyDirSuffix = ".galeratop-copies"
	copyTimeout   = 12 * time.Hour
)

var copyForm = regexp.MustCompile(`^(/.+)\.galeratop-(\d{8}T\d{6}Z)(\.elsewhere.*)?$`)

// CopyPath returns where Copy puts the data.
func (d *Data) CopyPath(stamp string) string {
	if volume := d.copyVolume(stamp); volume != "" {
		return "the new volume " + volume
	}
	return cmp.Or(d.Reusable, d.copyStem()+copyMark+stamp)
}

// Copy copies the data to a sibling directory, preserving owners and modes.
func (d *Data) Copy(stamp string) Change {
	to := d.copyStem() + copyMark + stamp
	c := Change{
		Argv: []string{"cp", "-a", "--reflink=auto", d.Dir, to},
		dir:  d.Dir, creates: to, limit: copyTimeout, copies: true, elsewhere: d.Elsewhere,
	}
	if volume := d.copyVolume(stamp); volume != "" {
		c.Argv, c.volume = slices.Insert(c.Argv, 2, "-T"), volume+":"+to
	}
	return c
}

// elsewhereCommands copy as the server's user, who decides where the links in its directory lead.
func (c *Change) elsewhereCommands(owner string) []Command {
	if len(c.elsewhere) == 0 {
		return nil
	}
	to := c.creates + elsewhereSuffix
	all := []Command{{Argv: []string{"install", "-d", "-m", "700", "-o", owner, to}}}
	var byDir lists.Groups[string, string] // cp --parents fails on absolute paths in coreutils 9.1
	for _, file := range c.elsewhere {
		byDir.Add(path.Dir(file), file)
	}
	for _, dir := range byDir.Keys {
		argv := slices.Concat([]string{"cp", "-a", "--reflink=auto"}, byDir.Of[dir], []string{to + dir})
		all = append(all, Command{Argv: []string{"mkdir", "-p", to + dir}, As: owner},
			Command{Argv: argv, As: owner, Timeout: copyTimeout})
	}
	return all
}

// finishCopy adds the files outside the data directory, and compares both parts with the original.
func (c *Change) finishCopy(r *reader) error {
	for _, command := range c.elsewhereCommands(r.facts.account()) {
		if _, err := r.transport.Run(r.ctx, r.host, command); err != nil {
			return c.badCopy(r, "copy-incomplete", "the files outside "+c.dir+" were not copied: "+err.Error())
		}
	}
	was, err := r.owner(c.dir)
	if err != nil {
		return err
	}
	now, err := r.owner(c.creates)
	if err != nil {
		return err
	}
	if was != now {
		return c.badCopy(r, "copy-owner", fmt.Sprintf("%s belongs to %s, its copy to %s", c.dir, was, now))
	}
	files, err := r.listData(c.dir)
	if err != nil && len(c.elsewhere) == 0 { // under older rules of sudo, or without GNU find
		return c.compareUsage(r)
	}
	if err != nil {
		return c.badCopy(r, "size-unknown", "it cannot be compared: "+err.Error())
	}
	return c.compare(r, files, c.creates)
}

// compare fails unless a copy has the listed files of the data directory, and those outside it.
func (c *Change) compare(r *reader, files listing, copyDir string) error {
	switch differs, err := r.firstDifference(files, c.elsewhere, copyDir); {
	case err != nil:
		return c.badCopy(r, "size-unknown", "it cannot be compared: "+err.Error())
	case differs != "":
		return c.badCopy(r, "copy-incomplete", differs+" is missing in "+copyDir+", or differs")
	}
	return nil
}

// linkCopyDir lets KeptCopies find a copy that is not beside the data directory. The copy is good without the link.
func (c *Change) linkCopyDir(r *reader) {
	if parent := path.Dir(c.creates); c.creates != "" && parent != path.Dir(c.dir) {
		_, _ = r.exec(Command{Argv: []string{"ln", "-sfn", parent, c.dir + copyDirSuffix}})
	}
}

func (c *Change) badCopy(r *reader, code, text string) error {
	text += "; do not rely on the copy"
	return &Error{Host: r.host, Kind: Failed, Code: code, Command: c.Line(), Begun: true, Text: text}
}

// compareUsage can reject a good copy: on XFS, a copy does not take the space that is only reserved for the original.
func (c *Change) compareUsage(r *reader) error {
	whole, err := r.size(c.dir)
	got, copyErr := r.size(c.creates)
	if err = cmp.Or(err, copyErr); err != nil {
		return c.badCopy(r, "size-unknown", "its size cannot be compared: "+err.Error())
	}
	if got < whole/10*9 {
		return c.badCopy(r, "copy-incomplete", fmt.Sprintf("%s takes %d KiB, its copy %d, and their files cannot be "+
			"compared one by one (galeratop doctor says why)", c.dir, whole>>10, got>>10))
	}
	return nil
}

// firstDifference returns a file of the data that is not the same in a copy, or "". cp sets the time of a file last, so
// one with the size and time of the original is complete, and up to date.
func (r *reader) firstDifference(files listing, elsewhere []string, copyDir string) (string, error) {
	copied, err := r.listData(copyDir)
	if differs := files.firstNotIn(copied); err != nil || differs != "" || len(elsewhere) == 0 {
		return strings.TrimPrefix(differs, "/"), err
	}
	if files, err = r.list(r.facts.account(), "", elsewhere...); err != nil {
		return "", err
	}
	copied, err = r.list(r.facts.account(), copyDir+elsewhereSuffix, copyDir+elsewhereSuffix)
	return files.firstNotIn(copied), err
}

// copies returns the copies beside a data directory, the oldest first, and whether a link there leads to others.
func (r *reader) copies(dir string) (all []string, linked bool, err error) {
	names, err := r.exec(Command{Argv: []string{"ls", "-1A", path.Dir(dir)}, OnlyReads: true, AnyUser: true})
	for name := range strings.SplitSeq(names, "\n") {
		if found := copyForm.FindStringSubmatch(path.Join(path.Dir(dir), name)); found != nil && found[1] == dir {
			all = append(all, found[0])
		}
		linked = linked || name == path.Base(dir)+copyDirSuffix
	}
	slices.Sort(all)
	return all, linked, err
}

// KeptCopies returns the copies beside Facts.DataDir, and in the last Facts.CopyDir. Their paths need no quoting.
func KeptCopies(ctx context.Context, w Transport, name string, facts Facts) ([]string, error) {
	r := reader{ctx: ctx, transport: w, host: name, facts: facts}
	resolved, err := r.run("readlink", "-f", path.Clean(facts.DataDir))
	if err != nil {
		return nil, err
	}
	dir := strings.TrimSpace(resolved)
	all, linked, err := r.copies(dir)
	if linked {
		others, _, _ := r.copies(path.Join(dir+copyDirSuffix, path.Base(dir))) // that disk may be gone
		all = append(all, others...)
	}
	return slices.DeleteFunc(all, func(dir string) bool { return !dirForm.MatchString(dir) }), err
}

// newestCopyWith returns the newest copy if it has these files and those elsewhere as they are now, and else "".
func (r *reader) newestCopyWith(d *Data, files listing) string {
	if len(d.Copies) == 0 || d.Container != "" {
		return ""
	}
	newest := strings.TrimSuffix(d.Copies[len(d.Copies)-1], elsewhereSuffix)
	if differs, err := r.firstDifference(files, d.Elsewhere, newest); err != nil || differs != "" {
		return ""
	}
	return newest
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
