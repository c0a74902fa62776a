package handover

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// Baselines is the name of their file.
const Baselines = "baselines.json"

// baselines are by baselineKey.
type baselines map[string][]model.Baseline

// baselineKey has the history, since the pods of two clusters can have the same address.
func baselineKey(n *model.Node) string { return n.ID + " " + n.Status().ClusterStateUUID }

func byKey(list []model.Baseline, s *model.Snapshot) baselines {
	all := baselines{}
	for _, b := range list {
		if n := s.Node(b.Node); n != nil && n.Sample != nil {
			all[baselineKey(n)] = append(all[baselineKey(n)], b)
		}
	}
	return all
}

// find returns the entry that stands for the same as b, or nil.
func (all baselines) find(key string, b model.Baseline) *model.Baseline {
	at := slices.IndexFunc(all[key], func(o model.Baseline) bool { return o.Rule == b.Rule && o.Kind == b.Kind })
	if at < 0 {
		return nil
	}
	return &all[key][at]
}

// baselineFile has those of all clusters. It is a file of its own, which people delete to accept the present rates.
type baselineFile struct {
	statefile.File[baselines]
	last baselines // its content when it was last seen
}

func (f *baselineFile) read() (baselines, error) {
	var err error
	f.last, err = f.Read()
	return f.last, err
}

// merge stores what is newer than the file, but brings back nothing that was deleted there. It returns the content.
func (f *baselineFile) merge(learnt baselines, now time.Time) (baselines, error) {
	content, err := f.Update(func(stored *baselines) (changed bool) {
		all := stored.unexpired(now)
		for key, list := range learnt {
			for _, b := range list {
				switch old := all.find(key, b); {
				case old != nil && b.At.After(old.At):
					*old, changed = b, true
				case old == nil && !f.wasDeleted(key, b, now):
					all[key], changed = append(all[key], b), true
				}
			}
		}
		*stored = all
		return changed
	})
	if err == nil {
		f.last = content
	}
	return content, err
}

// wasDeleted reports whether the file has had an entry that it lacks now, and that has not simply expired.
func (f *baselineFile) wasDeleted(key string, b model.Baseline, now time.Time) bool {
	old := f.last.find(key, b)
	return old != nil && !old.Expired(now)
}

func (all baselines) unexpired(now time.Time) baselines {
	kept := baselines{}
	for key, list := range all {
		for _, b := range list {
			if !b.Expired(now) {
				kept[key] = append(kept[key], b)
			}
		}
	}
	return kept
}
