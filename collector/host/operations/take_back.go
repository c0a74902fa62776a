package operations

import (
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
)

// TakeBack makes a copy the server's data again, by renaming. What the data directory has now goes beside the copy.
func TakeBack(d *host.Data, copyDir string) Change {
	return Change{
		Argv: []string{"mv", "-n", "-t", d.Dir}, dir: d.Dir, limit: copyTimeout,
		takesBack: copyDir, creates: copyDir + host.ReplacedSuffix,
	}
}

// RemoveCopy deletes a copy, with what it has taken along from elsewhere.
func RemoveCopy(d *host.Data, copyDir string) Change {
	return Change{
		Argv: []string{"rm", "-rf", "--one-file-system", "--", copyDir, copyDir + host.ElsewhereSuffix},
		dir:  d.Dir, limit: copyTimeout,
	}
}

// takeBackCommands renames as the server's user, who owns all three directories. grastate.dat leaves first and
// returns last, so that no start takes a part of the data for the whole.
func (c *Change) takeBackCommands(owner string, present, kept []string) []transport.Command {
	rename := func(to, from string, names []string) transport.Command {
		return transport.Command{Argv: slices.Concat([]string{"mv", "-n", "-t", to}, inDir(from, names)), As: owner}
	}
	present, kept = stateFileLast(present), stateFileLast(kept)
	slices.Reverse(present)
	all := []transport.Command{{Argv: []string{"install", "-d", "-m", "700", "-o", owner, c.creates}}}
	if len(present) > 0 {
		all = append(all, rename(c.creates, c.dir, present))
	}
	return append(all, rename(c.dir, c.takesBack, kept))
}

func stateFileLast(names []string) []string {
	rest := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return name == "" || name == host.GrastateFile
	})
	if slices.Contains(names, host.GrastateFile) {
		return append(rest, host.GrastateFile)
	}
	return rest
}

func (c *Change) applyTakeBack(r *target) error {
	files, err := r.ListData(c.takesBack)
	if err != nil {
		return err
	}
	kept, err := r.Exec(transport.ReadingAs(r.facts.Account(), "ls", "-1A", c.takesBack))
	if err != nil {
		return err
	}
	present, err := r.ListDir(c.dir)
	if err != nil {
		return err
	}
	for _, command := range c.takeBackCommands(r.facts.Account(), present, strings.Split(kept, "\n")) {
		if _, err := r.transport.Run(r.ctx, r.host, command); err != nil {
			return err
		}
	}
	if err := c.compare(r, files, c.dir); err != nil {
		return err
	}
	_, err = r.transport.Run(r.ctx, r.host, removeEmpty(c.takesBack))
	return err
}

func removeEmpty(dir string) transport.Command {
	return transport.Command{Argv: []string{"rmdir", path.Clean(dir)}}
}
