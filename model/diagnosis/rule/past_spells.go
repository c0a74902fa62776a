package rule

import (
	"maps"
	"time"

	"github.com/galeratop/galeratop/model"
)

// spellGap is how long a condition may be missing and still count as going on: short connections come and go between readings.
const spellGap = 3 * time.Second

// Spells remembers since when conditions have held, for rules that must wait seconds whatever the refresh interval is.
type Spells struct {
	now  time.Time
	open map[Spell]stretch
}

// Spell names a condition and what it holds for.
type Spell struct{ What, About string }

type stretch struct{ from, last time.Time }

func (s *Spells) update(snap *model.Snapshot) {
	before := s.now
	s.now = snap.At
	maps.DeleteFunc(s.open, func(_ Spell, x stretch) bool { return x.last.Before(before) && s.now.Sub(x.last) > spellGap })
}

// Note records that a condition holds in the newest snapshot, and returns since when it has.
func (s *Spells) Note(spell Spell) time.Time {
	x, known := s.open[spell]
	if !known {
		x.from = s.now
	}
	if s.open == nil {
		s.open = map[Spell]stretch{}
	}
	s.open[spell] = stretch{x.from, s.now}
	return x.from
}

// Lately reports whether a condition holds now, or did a moment ago.
func (s *Spells) Lately(spell Spell, now bool) bool {
	if now {
		s.Note(spell)
	}
	_, known := s.open[spell]
	return known
}
