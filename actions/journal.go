package actions

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/galeratop/galeratop/internal/statefile"
)

// How many entries the journal keeps per cluster, besides those in progress.
const (
	journalRuns       = 50
	journalProcedures = 5
)

// Journal returns the state that consoles share, by cluster: active and interrupted runs, and the progress of
// procedures. The file is named so that rotation patterns for the audit log do not match it.
func (a *Audit) Journal() statefile.File[map[string]*History] {
	dir, name := filepath.Split(a.Path)
	return statefile.File[map[string]*History]{Path: dir + "journal-" + name + ".state"}
}

// History returns the journal's entries for a cluster.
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

// addToJournal skips kills: they neither block other runs nor wait for them.
func (a *Audit) addToJournal(line *AuditLine) error {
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

// AdoptJournal adds the runs and procedures of another journal, each at its place in time.
func AdoptJournal(journal *map[string]*History, other map[string]*History) {
	*journal = maps.Collect(maps.All(*journal))
	for cluster, theirs := range other {
		h, theirs := cmp.Or((*journal)[cluster], &History{}), cmp.Or(theirs, &History{})
		for _, r := range theirs.Runs {
			if !slices.ContainsFunc(h.Runs, func(own PastRun) bool { return own.ID == r.ID && !r.Last.After(own.Last) }) {
				h.Runs = append(slices.DeleteFunc(h.Runs, func(own PastRun) bool { return own.ID == r.ID }), r)
			}
		}
		for _, p := range theirs.Procedures {
			if !slices.ContainsFunc(h.Procedures, func(own Procedure) bool { return own.ID == p.ID && !p.At.After(own.At) }) {
				h.Procedures = append(slices.DeleteFunc(h.Procedures, func(own Procedure) bool { return own.ID == p.ID }), p)
			}
		}
		slices.SortStableFunc(h.Runs, func(a, b PastRun) int { return a.Began.Compare(b.Began) })
		slices.SortStableFunc(h.Procedures, func(a, b Procedure) int { return a.At.Compare(b.At) })
		(*journal)[cluster] = h
	}
}
