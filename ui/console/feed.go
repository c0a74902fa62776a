package console

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Feed delivers snapshots; the live collector and the recording player
// implement it. Its methods must not block.
type Feed interface {
	// Snapshots delivers the latest snapshot; an unread one is replaced by the next. The channel is closed when the
	// feed ends.
	Snapshots() <-chan *model.Snapshot
	// Demand names the slow subjects that the visible pane shows, as a bit mask.
	Demand(model.Subject)
	// SetInterval changes the time between snapshots.
	SetInterval(time.Duration)
}
