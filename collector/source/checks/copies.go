package checks

import (
	"context"
	"path"
	"slices"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

// keptCopies looks at the host's directories. The copy of a container's data is a volume, which they do not show.
func (c *Site) keptCopies() source.Source {
	return &source.Of[[]model.KeptCopy]{
		ID: "kept-copies", What: "copies of earlier data",
		Every: seldom, Timeout: hostTimeout, Wait: source.UsualWait,
		Applies: func(j source.Job) bool {
			dir, _ := j.Node.Running("datadir")
			inContainer := j.Node.Pod != nil || c.Hosts.Transport.InContainer()
			return c.Hosts.Known() && j.Node.InGroup() && path.IsAbs(dir) && !inContainer
		},
		Read: c.readKeptCopies,
		Put:  func(j source.Job, known []model.KeptCopy) { j.Node.Found.Copies = known },
	}
}

// readKeptCopies measures each copy only once: it does not change, and du reads the entry of every table.
func (c *Site) readKeptCopies(ctx context.Context, j source.Job, known *[]model.KeptCopy) error {
	name, facts := c.Hosts.Of(j.Node)
	way := c.Hosts.Transport.Bundled()
	dirs, err := host.KeptCopies(ctx, way, name, facts)
	if err != nil {
		return err
	}
	var all []model.KeptCopy
	for _, dir := range dirs {
		kept := model.KeptCopy{Path: dir}
		isMeasured := func(old model.KeptCopy) bool { return old.Path == dir && old.Size > 0 }
		if i := slices.IndexFunc(*known, isMeasured); i >= 0 {
			kept = (*known)[i]
		} else if size := host.SizeOf(ctx, way, name, dir); size.Known() {
			kept.Size = size.Value
		}
		all = append(all, kept)
	}
	*known = all
	return nil
}
