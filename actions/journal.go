package actions

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/galeratop/galeratop/internal/statefile"
)

// How much the journal keeps of each cluster, besides what is under way.
const (
	journalRuns       = 50
	journalProcedures = 5
)

// Journal is what consoles have to know of each other, by cluster: which runs are under way or were cut off, and how far
// procedures are. It is a file of its own, named so that no pattern for rotating the audit log matches it.
func (a *Audit) Journal() statefile.File[map[string]*History] {
	dir, name := filepath.Split(a.Path)
	return statefile.File[map[string]*History]{Path: dir + "journal-" + name + ".state"}
}

// History is what the journal has of a cluster.
func (a *Audit) History(cluster string) (*History, error) {
	all, err := a.Journal().Read()
	return cmp.Or(all[cluster], &History{}), journalError(err)
}

func journalError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the journal of running actions: %w (if nobody is working on the cluster, it may be removed)", err)
}

// enter adds a line to the journal. Kills are left out: they wait for nobody, and nobody for them.
func (a *Audit) enter(line *AuditLine) error {
	kind := actionOf(line.Action)
	if kind != nil && kind.Independent || line.Watch != nil {
		return nil
	}
	_, err := a.Journal().Update(func(all *map[string]*History) bool {
		if *all == nil {
			*all = map[string]*History{}
		}
		h := cmp.Or((*all)[line.Cluster], &History{})
		h.add(line)
		h.Procedures = h.Procedures[max(0, len(h.Procedures)-journalProcedures):]
		old := len(h.Runs) - journalRuns
		h.Runs = slices.DeleteFunc(h.Runs, func(r PastRun) bool {
			old--
			return old >= 0 && (r.Ended || !r.Alive(line.At)) && !slices.ContainsFunc(h.Procedures, func(p Procedure) bool { return p.ID == r.Part })
		})
		(*all)[line.Cluster] = h
		return true
	})
	return journalError(err)
}
