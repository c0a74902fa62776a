package collector

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/internal/process/statefile"
	"github.com/galeratop/galeratop/model"
)

// How often the journal is read, with and without an unfinished change in it.
const (
	journalBusy = 2 * time.Second
	journalIdle = 15 * time.Second
)

// journalReader keeps what the journal last said of an index change.
type journalReader struct {
	change *model.IndexChange
	due    time.Time
	errand statefile.Errand
}

func (a *assembler) fillIndexChange(s *model.Snapshot) {
	j, read, cluster := &a.journal, a.c.options.IndexChange, s.Cluster
	s.IndexChange = j.change
	if read == nil || cluster == "" || s.At.Before(j.due) {
		return
	}
	j.due = s.At.Add(journalIdle)
	a.background(func(context.Context) func() {
		var found *model.IndexChange
		if !j.errand.Try(statefile.Patience, func() { found = read(cluster) }) {
			return func() {}
		}
		return func() {
			j.change = found
			if found != nil {
				j.due = time.Now().Add(journalBusy)
			}
		}
	})
}
