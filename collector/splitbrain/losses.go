package splitbrain

import (
	"slices"

	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/model"
)

// loss stays in the record after its end, or an older note on some host would open it again.
type loss struct {
	model.LostWrites
	// Members tell which cluster lacks the writes.
	Members []member `json:"members"`
}

// addLoss records lost writes, or a later state of them.
func (r *record) addLoss(s *model.Snapshot, next model.LostWrites) bool {
	i := slices.IndexFunc(r.Losses, func(l loss) bool { return l.ID == next.ID })
	if i >= 0 && !next.Supersedes(&r.Losses[i].LostWrites) {
		return false
	}
	if i >= 0 {
		r.Losses[i].LostWrites = next
		return true
	}
	added := loss{LostWrites: next}
	for _, n := range s.Members().Nodes {
		added.Members = append(added.Members, memberOf(n, 0))
	}
	r.Losses = append(r.Losses, added)
	return true
}

func (r *record) adoptLosses(s *model.Snapshot, noted []hostnotes.Note) (changed bool) {
	for _, note := range noted {
		if note.Lost != nil {
			changed = r.addLoss(s, *note.Lost) || changed
		}
	}
	return changed
}

// AddLoss records lost writes of a snapshot's cluster, or their end. After an error it is stored later.
func (b *Store) AddLoss(s *model.Snapshot, lost model.LostWrites) error {
	return b.store(&change{func(r *record) bool { return r.addLoss(s, lost) }})
}

// AdoptLosses takes over what the notes of a member's host say of lost writes. It never waits.
func (b *Store) AdoptLosses(s *model.Snapshot, noted []hostnotes.Note) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.note(func(r *record) bool { return r.adoptLosses(s, noted) })
}

// Losses returns the lost writes of a snapshot's cluster, open or not, the oldest first. With nil, it returns those of
// all clusters.
func (b *Store) Losses(s *model.Snapshot) (all []model.LostWrites) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, l := range b.known.Losses {
		cluster := parting{Members: l.Members}
		isHere := func(m member) bool { return cluster.find(&m, s.Nodes) != nil }
		if s == nil || slices.ContainsFunc(l.Members, isHere) {
			all = append(all, l.LostWrites)
		}
	}
	return all
}

// OpenLosses is Losses without those that have ended.
func (b *Store) OpenLosses(s *model.Snapshot) []model.LostWrites {
	return slices.DeleteFunc(b.Losses(s), func(l model.LostWrites) bool { return l.End != nil })
}
