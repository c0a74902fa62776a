package host

import (
	"cmp"
	"path"
	"slices"
)

// Move keeps the data where Copy would, and leaves the server without it. It requires Movable.
func (d *Data) Move(stamp string) Change {
	to := d.MovePath(stamp)
	c := Change{
		Argv: slices.Concat([]string{"mv", "-n", "-t", to}, inDir(d.Dir, d.move.renamed)),
		dir:  d.Dir, limit: copyTimeout, elsewhere: d.Elsewhere, move: &d.move,
	}
	if d.move.resumes == "" {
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
func (c *Change) copyEntries(to string, names []string) Command {
	argv := slices.Concat([]string{"cp", "-a", "-n", "--reflink=auto"}, inDir(c.dir, names), []string{to})
	return Command{Argv: argv, Timeout: copyTimeout}
}

// beforeMove returns the commands that keep what is not renamed. They change nothing in the data directory.
func (c *Change) beforeMove(owner string) []Command {
	if c.move.resumes != "" {
		return nil
	}
	create := Command{Argv: []string{"install", "-d", "-m", "700", "-o", owner, c.creates}}
	return append([]Command{create, c.copyEntries(c.creates, c.move.copied)}, c.elsewhereCommands(owner)...)
}

// applyMove renames last, so that a later run can recognise the directory by the files that were copied.
func (c *Change) applyMove(r *target, rename Command) error {
	to := cmp.Or(c.move.resumes, c.creates)
	files, err := r.listData(c.dir)
	if err != nil {
		return err
	}
	for _, command := range c.beforeMove(r.facts.account()) {
		if _, err := r.transport.Run(r.ctx, r.host, command); err != nil {
			return err
		}
	}
	if _, err := r.transport.Run(r.ctx, r.host, rename); err != nil {
		// mv goes on after an entry that cannot be renamed, such as a schema on a disk of its own.
		left, _ := r.listDir(c.dir)
		left = slices.DeleteFunc(left, func(name string) bool { return !slices.Contains(c.move.renamed, name) })
		if kindOf(err) != Failed || len(left) == 0 || slices.Contains(left, grastateFile) {
			return err
		}
		if _, err := r.transport.Run(r.ctx, r.host, c.copyEntries(to, left)); err != nil {
			return err
		}
	}
	return c.compare(r, files, to)
}
