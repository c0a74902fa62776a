package operations

import (
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/lists"
)

const copyTimeout = 12 * time.Hour

// Copy copies the data to a sibling directory, preserving owners and modes.
func Copy(d *host.Data, stamp string) Change {
	to, volume := d.NewCopy(stamp)
	c := Change{
		Argv: []string{"cp", "-a", "--reflink=auto", d.Dir, to},
		dir:  d.Dir, creates: to, limit: copyTimeout, copies: true, elsewhere: d.Elsewhere,
	}
	if volume != "" {
		c.Argv, c.volume = slices.Insert(c.Argv, 2, "-T"), volume
	}
	return c
}

// elsewhereCommands copy as the server's user, who decides where the links in its directory lead.
func (c *Change) elsewhereCommands(owner string) []transport.Command {
	if len(c.elsewhere) == 0 {
		return nil
	}
	to := c.creates + host.ElsewhereSuffix
	all := []transport.Command{{Argv: []string{"install", "-d", "-m", "700", "-o", owner, to}}}
	var byDir lists.Groups[string, string] // cp --parents fails on absolute paths in coreutils 9.1
	for _, file := range c.elsewhere {
		byDir.Add(path.Dir(file), file)
	}
	for _, dir := range byDir.Keys {
		argv := slices.Concat([]string{"cp", "-a", "--reflink=auto"}, byDir.Of[dir], []string{to + dir})
		all = append(all, transport.Command{Argv: []string{"mkdir", "-p", to + dir}, As: owner},
			transport.Command{Argv: argv, As: owner, Timeout: copyTimeout})
	}
	return all
}

// finishCopy adds the files outside the data directory, and compares both parts with the original.
func (c *Change) finishCopy(r *target) error {
	for _, command := range c.elsewhereCommands(r.facts.Account()) {
		if _, err := r.transport.Run(r.ctx, r.host, command); err != nil {
			return c.badCopy(r, "copy-incomplete", "the files outside "+c.dir+" were not copied: "+err.Error())
		}
	}
	was, err := r.Owner(c.dir)
	if err != nil {
		return err
	}
	now, err := r.Owner(c.creates)
	if err != nil {
		return err
	}
	if was != now {
		return c.badCopy(r, "copy-owner", fmt.Sprintf("%s belongs to %s, its copy to %s", c.dir, was, now))
	}
	files, err := r.ListData(c.dir)
	if err != nil {
		return c.badCopy(r, "size-unknown", "it cannot be compared: "+err.Error())
	}
	return c.compare(r, files, c.creates)
}

// compare fails unless a copy has the listed files of the data directory, and those outside it.
func (c *Change) compare(r *target, files host.Listing, copyDir string) error {
	switch differs, err := r.FirstDifference(files, c.elsewhere, copyDir); {
	case err != nil:
		return c.badCopy(r, "size-unknown", "it cannot be compared: "+err.Error())
	case differs != "":
		return c.badCopy(r, "copy-incomplete", differs+" is missing in "+copyDir+", or differs")
	}
	return nil
}

// linkCopyDir lets KeptCopies find a copy that is not beside the data directory. The copy is good without the link.
func (c *Change) linkCopyDir(r *target) {
	if parent := path.Dir(c.creates); c.creates != "" && parent != path.Dir(c.dir) {
		_, _ = r.Exec(transport.Command{Argv: []string{"ln", "-sfn", parent, c.dir + host.CopyDirSuffix}})
	}
}

func (c *Change) badCopy(r *target, code, text string) error {
	text += "; do not rely on the copy"
	return &transport.Error{Host: r.host, Kind: transport.Failed, Code: code, Command: c.Line(), Begun: true, Text: text}
}
