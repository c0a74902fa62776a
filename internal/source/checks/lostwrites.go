package checks

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/internal/source"
	"github.com/galeratop/galeratop/internal/writeset/salvage"
)

// lostWrites looks for the end of an open loss. Its beginning needs no source: the notes are read with the error logs.
func (c *Site) lostWrites() source.Source {
	return &source.Of[struct{}]{
		ID: "lost-writes", What: "whether lost writes were restored", ForCluster: true,
		Every: 15 * time.Second, Timeout: timeout, Wait: source.UsualWait,
		Applies: func(j source.Job) bool { return c.Apart != nil && len(c.Apart.OpenLosses(j.Snapshot)) > 0 },
		Read: func(ctx context.Context, j source.Job, _ *struct{}) error {
			return salvage.Tracker{Store: c.Apart, Hosts: &c.Hosts, Driver: c.Driver}.Refresh(ctx, j.Snapshot)
		},
	}
}
