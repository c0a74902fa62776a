package operations

import (
	"cmp"
	"path"
	"slices"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
)

// Move keeps the data where Copy would, and leaves the server without it. It requires Movable.
func Move(d *host.Data, stamp string) Change {
	to := d.MovePath(stamp)
	c := Change{
		Argv: slices.Concat([]string{"mv", "-n", "-t", to}, inDir(d.Dir, d.MovePlan.Renamed)),
		dir:  d.Dir, limit: copyTimeout, elsewhere: d.Elsewhere, move: &d.MovePlan,
	}
	if d.MovePlan.Resumes == "" {
		c.creates = to
	}
	return c
}

func inDir(dir string, names []string) (paths []string) {
	for _, name := range names {
		paths = append(paths, path.Join(dir, name))
	}
	return paths
}

// copyEntries returns the command that copies entries of the data directory into the directory of a move.
func (c *Change) copyEntries(to string, names []string) transport.Command {
	argv := slices.Concat([]string{"cp", "-a", "-n", "--reflink=auto"}, inDir(c.dir, names), []string{to})
	return transport.Command{Argv: argv, Timeout: copyTimeout}
}

// beforeMove returns the commands that keep what is not renamed. They change nothing in the data directory.
func (c *Change) beforeMove(owner string) []transport.Command {
	if c.move.Resumes != "" {
		return nil
	}
	create := transport.Command{Argv: []string{"install", "-d", "-m", "700", "-o", owner, c.creates}}
	return append([]transport.Command{create, c.copyEntries(c.creates, c.move.Copied)}, c.elsewhereCommands(owner)...)
}

// applyMove renames last, so that a later run can recognise the directory by the files that were copied.
func (c *Change) applyMove(r *target, rename transport.Command) error {
	to := cmp.Or(c.move.Resumes, c.creates)
	files, err := r.ListData(c.dir)
	if err != nil {
		return err
	}
	for _, command := range c.beforeMove(r.facts.Account()) {
		if _, err := r.transport.Run(r.ctx, r.host, command); err != nil {
			return err
		}
	}
	if _, err := r.transport.Run(r.ctx, r.host, rename); err != nil {
		// mv goes on after an entry that cannot be renamed, such as a schema on a disk of its own.
		left, _ := r.ListDir(c.dir)
		left = slices.DeleteFunc(left, func(name string) bool { return !slices.Contains(c.move.Renamed, name) })
		if transport.KindOf(err) != transport.Failed || len(left) == 0 || slices.Contains(left, host.GrastateFile) {
			return err
		}
		if _, err := r.transport.Run(r.ctx, r.host, c.copyEntries(to, left)); err != nil {
			return err
		}
	}
	return c.compare(r, files, to)
}
