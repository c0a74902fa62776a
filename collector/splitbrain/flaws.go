package splitbrain

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/repair"
)

// flaw is the stored form of a model.Flaw, which has to outlast the error log. One that is settled stays in the record,
// or the same line of the log would raise it again.
type flaw struct {
	Node    member         `json:"node"`
	Kind    model.FlawKind `json:"kind"`
	At      time.Time      `json:"at"`
	Proof   string         `json:"proof"`
	Settled bool           `json:"settled,omitempty"`
}

// flawsOf returns the entries of a node, settled or not.
func (r *record) flawsOf(s *model.Snapshot, id string) (all []*flaw) {
	for i := range r.Flaws {
		if n := new(parting).find(&r.Flaws[i].Node, s.Nodes); n != nil && n.ID == id {
			all = append(all, &r.Flaws[i])
		}
	}
	return all
}

// addFlaw records a flaw, unless a later or a worse one of its kind is known.
func (r *record) addFlaw(s *model.Snapshot, id string, seen model.Flaw) (changed bool) {
	n := s.Node(id)
	if n == nil {
		return false
	}
	next := flaw{Node: memberOf(n, 0), Kind: seen.Kind, At: seen.At, Proof: seen.Proof}
	next.Node.UID = "" // without the other members, it cannot be told whether they share it
	for _, old := range r.flawsOf(s, id) {
		if old.Kind != seen.Kind {
			continue
		}
		worse := !old.Settled && repair.For(old.Proof) == "" && repair.For(seen.Proof) != ""
		if worse || !seen.At.After(old.At) {
			return false
		}
		*old = next
		return true
	}
	r.Flaws = append(r.Flaws, next)
	return true
}

// settleFlaws ends the flaws of a node that were last seen before a time. Without kinds, it ends those of any kind.
func (r *record) settleFlaws(s *model.Snapshot, id string, at time.Time, kinds ...model.FlawKind) (changed bool) {
	for _, f := range r.flawsOf(s, id) {
		meant := kinds == nil || slices.Contains(kinds, f.Kind)
		if meant && !f.Settled && !f.At.After(at) {
			f.Settled, changed = true, true
		}
	}
	return changed
}

// inheritDamage passes on what a donor had at the time of an SST: that copies the files as they are.
func (r *record) inheritDamage(s *model.Snapshot, id, donor string, at time.Time) bool {
	for _, f := range r.flawsOf(s, donor) {
		if f.Kind == model.FlawDamaged && !f.Settled && f.At.Before(at) {
			after := at.Add(time.Second) // or this very SST would settle it
			proof := "SST from " + s.Node(donor).Name + ", where: " + f.Proof
			return r.addFlaw(s, id, model.Flaw{Kind: f.Kind, At: after, Proof: proof})
		}
	}
	return false
}

// applyDamage takes over what a node's log says about the state of its files.
func (r *record) applyDamage(s *model.Snapshot, id string, l *Log) bool {
	changed := r.settleFlaws(s, id, l.Restored)
	for _, f := range []*model.Flaw{l.damage, l.repairable} {
		changed = (f != nil && r.addFlaw(s, id, *f)) || changed
	}
	return changed
}

// FillFlaws sets the flaws of the nodes of an unpublished snapshot.
func (b *Store) FillFlaws(s *model.Snapshot) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, n := range s.Nodes {
		n.Flaws = nil
		for _, f := range b.known.flawsOf(s, n.ID) {
			if !f.Settled {
				n.Flaws = append(n.Flaws, model.Flaw{Kind: f.Kind, At: f.At, Proof: f.Proof})
			}
		}
	}
}

// MarkUnequal records that a comparison has found other rows on some nodes. After an error it is stored later.
func (b *Store) MarkUnequal(s *model.Snapshot, ids []string, tables string, at time.Time) error {
	return b.store(&change{func(r *record) (changed bool) {
		for _, id := range ids {
			changed = r.addFlaw(s, id, model.Flaw{Kind: model.FlawUnequal, At: at, Proof: tables}) || changed
		}
		return changed
	}})
}

// MarkSound ends the flaws of one kind on some nodes, which were examined for it from a time on. After an error it is
// stored later.
func (b *Store) MarkSound(s *model.Snapshot, ids []string, kind model.FlawKind, since time.Time) error {
	return b.store(&change{func(r *record) bool { return r.markSound(s, ids, since, kind) }})
}

func (r *record) markSound(s *model.Snapshot, ids []string, at time.Time, kinds ...model.FlawKind) (changed bool) {
	for _, id := range ids {
		changed = r.settleFlaws(s, id, at, kinds...) || changed
	}
	return changed
}

// keepRows settles a difference in favour of the nodes that are not given up.
func (r *record) keepRows(s *model.Snapshot, losers []string, at time.Time) (changed bool) {
	for _, n := range s.Nodes {
		if len(losers) > 0 && !slices.Contains(losers, n.ID) {
			changed = r.settleFlaws(s, n.ID, at, model.FlawUnequal) || changed
		}
	}
	return changed
}

func (l *Log) noteDamage(f *model.Flaw) {
	if repair.For(f.Proof) != "" {
		l.repairable = f
	} else {
		l.damage = f
	}
}
