package splitbrain

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
)

// Adopt takes in the record of another state directory. After an error, nothing has changed.
func (b *Store) Adopt(path string) error {
	other, err := statefile.File[record]{Path: path}.Read()
	if err != nil {
		return err
	}
	return b.decide(func(r *record) bool {
		copied := other.clone() // the change may be applied more than once
		r.Partings = adopted(r.Partings, copied.Partings, (*parting).isSame, (*parting).knowsMore)
		r.Flaws = adopted(r.Flaws, copied.Flaws, (*flaw).isSame, (*flaw).knowsMore)
		r.Losses = adopted(r.Losses, copied.Losses,
			func(a, b *loss) bool { return a.ID == b.ID },
			func(a, b *loss) bool { return a.Supersedes(&b.LostWrites) })
		return true
	})
}

// adopted returns both lists as one. Of two entries about the same thing, the one that knows more stays.
func adopted[T any](ours, theirs []T, isSame, knowsMore func(a, b *T) bool) []T {
	known := len(ours)
	for _, entry := range theirs {
		switch at := slices.IndexFunc(ours[:known], func(own T) bool { return isSame(&own, &entry) }); {
		case at < 0:
			ours = append(ours, entry)
		case knowsMore(&entry, &ours[at]):
			ours[at] = entry
		}
	}
	return ours
}

func (m member) isSame(other member) bool {
	return m.Address == other.Address || (m.Name == other.Name && m.History == other.History)
}

// isSame takes two records for one split brain if they have a member in common, and one began before the other was
// last heard of. Each user dates it from when they first saw it.
func (p *parting) isSame(other *parting) bool {
	const slack = time.Minute
	first, second := p, other
	if other.Since.Before(p.Since) {
		first, second = other, p
	}
	shares := slices.ContainsFunc(p.Members, func(m member) bool { return slices.ContainsFunc(other.Members, m.isSame) })
	sameFork := p.Fork.Known && p.Fork == other.Fork
	return shares && (sameFork || second.Since.Before(first.lastChange().Add(slack)))
}

func (p *parting) lastChange() time.Time {
	times := append(make([]time.Time, 0, len(p.Members)+2), p.Since, p.Decided)
	for _, m := range p.Members {
		times = append(times, m.At)
	}
	return slices.MaxFunc(times, time.Time.Compare)
}

func (p *parting) knowsMore(other *parting) bool { return p.lastChange().After(other.lastChange()) }

func (f *flaw) isSame(other *flaw) bool { return f.Kind == other.Kind && f.Node.isSame(other.Node) }

func (f *flaw) knowsMore(other *flaw) bool {
	return f.At.After(other.At) || (f.At.Equal(other.At) && f.Settled)
}
