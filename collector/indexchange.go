package collector

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/process/statefile"
	"github.com/galeratop/galeratop/model"
)

// How often the journal is read: with an unfinished change in it or a desynced node, and without.
const (
	journalBusy = 2 * time.Second
	journalIdle = 15 * time.Second
)

// journalReader keeps what the journal last said of an index change, and of desyncs.
type journalReader struct {
	change  *model.IndexChange
	desyncs []model.OwnDesync
	disk    statefile.Errand // a file cannot be given up on by a context
	errand
}

func (a *assembler) fillIndexChange(s *model.Snapshot) {
	j, o, cluster, pause := &a.journal, &a.c.options, s.Cluster, journalIdle
	s.IndexChange, s.OwnDesyncs = j.change, j.desyncs
	desynced := slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Status().DesyncCount.V > 0 })
	if j.change != nil || desynced {
		pause = journalBusy
	}
	if o.IndexChange == nil || cluster == "" || !j.isDue(s.At.Add(-pause)) {
		return
	}
	j.due = s.At
	a.send("the journal", &j.errand, s.At, statefile.Patience, func(context.Context) func() {
		var change *model.IndexChange
		var desyncs []model.OwnDesync
		read := func() {
			change = o.IndexChange(cluster)
			if desynced && o.OwnDesyncs != nil {
				desyncs = o.OwnDesyncs(cluster)
			}
		}
		if !j.disk.Try(statefile.Patience, read) {
			return func() {}
		}
		return func() { j.change, j.desyncs = change, desyncs }
	})
}
