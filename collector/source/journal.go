package source

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// How often the journal is read: with an unfinished change in it or a desynced node, and without.
const (
	journalBusy = 2 * time.Second
	journalIdle = 15 * time.Second
)

// ErrStateHangs means that a file of the state directory was not read in time.
var ErrStateHangs = errors.New("the state directory does not answer")

type journal struct {
	change  *model.IndexChange
	desyncs []model.OwnDesync
}

// Journal reads a cluster's unfinished index change, and who has desynced which node. desyncs may be nil.
func Journal(change func(cluster string) *model.IndexChange, desyncs func(cluster string) []model.OwnDesync) Source {
	var disk statefile.Errand // a file cannot be given up on by a context
	desynced := func(j Job) bool {
		return slices.ContainsFunc(j.Nodes, func(n *model.Node) bool { return n.Status().DesyncCount.V > 0 })
	}
	return &Of[journal]{
		ID: "journal", What: "unfinished index changes", ForCluster: true, Timeout: UsualWait,
		Applies: func(j Job) bool { return j.Cluster != "" },
		Due: func(j Job, known *journal) bool {
			if known.change != nil || desynced(j) {
				return j.Age() >= journalBusy
			}
			return j.Age() >= journalIdle
		},
		Read: func(_ context.Context, j Job, known *journal) error {
			var now journal
			read := func() {
				now.change = change(j.Cluster)
				if desyncs != nil && desynced(j) {
					now.desyncs = desyncs(j.Cluster)
				}
			}
			if !disk.Try(statefile.Patience, read) {
				return ErrStateHangs
			}
			*known = now
			return nil
		},
		Put: func(j Job, known journal) { j.IndexChange, j.OwnDesyncs = known.change, known.desyncs },
	}
}
