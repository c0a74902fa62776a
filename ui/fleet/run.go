package fleet

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// Run watches the clusters, and shows their list and their consoles in turn until the user quits. Of the options, it
// uses the terminal and the looks.
func Run(ctx context.Context, clusters []*Cluster, look console.Options) error {
	l, err := newList(clusters, look)
	if err != nil {
		return err
	}
	var watching safe.Workers
	defer watching.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	for _, c := range clusters {
		c.privacy = &l.privacy
		watching.Go(func() { c.Watch(ctx) })
	}
	for name, goesOn := "", true; goesOn && ctx.Err() == nil; {
		i := slices.IndexFunc(clusters, func(c *Cluster) bool { return c.Name == name })
		if i < 0 {
			name, err = l.choose(ctx)
			goesOn = name != ""
			continue
		}
		name, goesOn, err = clusters[i].visit(ctx)
		if goesOn && err != nil {
			name, l.message = "", model.Printable(clusters[i].Name+": "+err.Error(), 500)
		}
	}
	return err
}

// visit shows the cluster's console, and returns where the user goes from there.
func (c *Cluster) visit(ctx context.Context) (next string, goesOn bool, err error) {
	source, err := c.connect(ctx, true)
	if err != nil {
		return "", true, err
	}
	feed, giveBack := c.lend()
	defer giveBack()
	switchTo := func(name string) { next, goesOn = name, true }
	err = source.Console(ctx, &Visit{Feed: feed, SwitchTo: switchTo, Privacy: c.privacy})
	return next, goesOn, err
}
