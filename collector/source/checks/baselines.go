package checks

import (
	"context"
	"slices"

	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// baselineStore hands the baselines of a lasting fault to the next process. By then the fault is part of the server's
// own average, and would pass for a habit.
type baselineStore struct {
	file statefile.File[map[string][]model.Baseline] // by baselineKey
	disk statefile.Errand
}

func (c *Site) baselines() []source.Source {
	store := &baselineStore{}
	store.file.Path = statefile.In(c.StateDir, "baselines.json")
	return []source.Source{
		&source.Of[map[string][]model.Baseline]{
			ID: "baselines", ForCluster: true, Every: often, Timeout: timeout, Wait: source.UsualWait,
			Read: store.load,
			Put: func(j source.Job, all map[string][]model.Baseline) {
				for _, n := range j.Nodes {
					n.Found.Baselines = all[baselineKey(n)]
				}
			},
		},
		&source.Of[struct{}]{
			ID: "baselines-saved", ForCluster: true, Every: often, Timeout: timeout, Wait: source.UsualWait,
			Symptom: func(j source.Job) bool { return store.file.Path != "" && exceeded(j.Snapshot) != nil },
			Read:    store.save,
		},
	}
}

// baselineKey has the history, since the pods of two clusters can have the same address.
func baselineKey(n *model.Node) string { return n.ID + " " + n.Status().ClusterStateUUID }

func exceeded(s *model.Snapshot) (all []model.Baseline) {
	for i := range s.Findings {
		all = append(all, s.Findings[i].Blame.Baselines...)
	}
	return all
}

func (s *baselineStore) load(_ context.Context, _ source.Job, into *map[string][]model.Baseline) error {
	var all map[string][]model.Baseline
	var err error
	if !s.disk.Try(statefile.Patience, func() { all, err = s.file.Read() }) {
		return source.ErrStateHangs
	}
	if *into = all; err == nil && len(all) == 0 {
		return source.ErrNotApplicable
	}
	return err
}

func (s *baselineStore) save(_ context.Context, j source.Job, _ *struct{}) error {
	var err error
	update := func() {
		_, err = s.file.Update(func(all *map[string][]model.Baseline) bool {
			*all = withBaselines(*all, j.Snapshot)
			return true
		})
	}
	if !s.disk.Try(statefile.Patience, update) {
		return source.ErrStateHangs
	}
	return err
}

// withBaselines returns those of the snapshot's findings, and the stored ones that have not expired.
func withBaselines(stored map[string][]model.Baseline, s *model.Snapshot) map[string][]model.Baseline {
	all := map[string][]model.Baseline{}
	for _, b := range exceeded(s) {
		if n := s.Node(b.Node); n != nil {
			all[baselineKey(n)] = append(all[baselineKey(n)], b)
		}
	}
	for key, list := range stored {
		for _, old := range list {
			renewed := slices.ContainsFunc(all[key], func(b model.Baseline) bool { return b.Rule == old.Rule })
			if !renewed && !old.Expired(s.At) {
				all[key] = append(all[key], old)
			}
		}
	}
	return all
}
