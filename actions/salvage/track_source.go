package salvage

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/collector/source"
)

// Source looks for the end of an open loss. Its beginning needs no source: the notes are read with the error logs.
func (t Tracker) Source() source.Source {
	return &source.Of[struct{}]{
		ID: "lost-writes", What: "whether lost writes were restored", ForCluster: true,
		Every: 5 * time.Second, Timeout: 10 * time.Second, Wait: source.UsualWait,
		Applies: func(j source.Job) bool { return t.Store != nil && len(t.Store.OpenLosses(j.Snapshot)) > 0 },
		Read: func(ctx context.Context, j source.Job, _ *struct{}) error {
			return t.Refresh(ctx, j.Snapshot)
		},
	}
}
