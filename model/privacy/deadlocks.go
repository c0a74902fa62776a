package privacy

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// learnDeadlocked records the clients of deadlocks, which may be gone from the process list.
func (r *Redactor) learnDeadlocked(all *model.Deadlocks) {
	if all == nil {
		return
	}
	for i := range all.Seen {
		for _, p := range all.Seen[i].Parties {
			r.User(p.User)
			r.Host(p.Host)
		}
	}
}

// deadlocks redacts the deadlocks and conflicts of detached readings.
func (r *Redactor) deadlocks(s *model.Slow) {
	if all := s.Deadlocks; all != nil {
		all.Seen = slices.Clone(all.Seen)
		for i := range all.Seen {
			d := &all.Seen[i]
			d.Parties = slices.Clone(d.Parties)
			for j := range d.Parties {
				p := &d.Parties[j]
				p.User, p.Host, p.Query, p.Normal = r.User(p.User), r.Host(p.Host), r.Query(p.Query), r.Query(p.Normal)
			}
		}
	}
	if c := s.Conflicts; c != nil {
		c.Suspects = slices.Clone(c.Suspects)
		for i := range c.Suspects {
			c.Suspects[i].Text = r.Query(c.Suspects[i].Text)
		}
	}
}

func (r *Redactor) aborts(all *model.Aborts) *model.Aborts {
	if all == nil {
		return nil
	}
	out := *all
	out.Error, out.Seen = r.Error(all.Error), slices.Clone(all.Seen)
	for i := range out.Seen {
		a := &out.Seen[i]
		a.Winner, a.Victim = r.Query(a.Winner), r.Query(a.Victim)
	}
	return &out
}
