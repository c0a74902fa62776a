package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Fate is what becomes of the data of one member. While a conflict is open, only GivenUp is set.
type Fate struct {
	// GivenUp is set if a person has chosen other data.
	GivenUp bool
	// Kept is set if it has the data that is kept, or an earlier point of it. Otherwise Rebuild says why it gets an SST.
	Kept    bool
	Rebuild string
	// OwnWrites is set if it may have writes that the kept data lacks.
	OwnWrites bool
}

// Conflict is a difference in data that a person has to judge.
type Conflict struct {
	Code         string
	Name         string // of the situation, if not that of the row that has found it
	Title, Means string
	Advice       string // what to do before choosing
	Lost         string // what a discarded side loses; "" to derive it from seqnos
	Proof        []model.Evidence
	Sides        []Members
	Earlier      Members // their data is from before some of the sides parted
	Unconfirmed  bool    // the next sample may end it
	// Fork is the first seqno at which the sides differ; Since is its time.
	Fork  model.Num
	Since time.Time
	// Kept has the nodes that the judge keeps until the operator has chosen, if it knows of the conflict.
	Kept   []string
	KeptBy model.KeptBy

	facts *Facts
}

// Decide returns the fate of each member, in their order, and the conflict that a person has to end first, or nil.
func Decide(f *Facts) ([]Fate, *Conflict) {
	fates := make([]Fate, len(f.Members))
	for i, m := range f.Members {
		fates[i].GivenUp = m.ChosenAgainst
	}
	if c := f.conflict(); c != nil {
		c.facts = f
		return fates, c
	}
	for i, m := range f.Members {
		fates[i].Rebuild, fates[i].OwnWrites = f.whyRebuilt(m)
		fates[i].Kept = fates[i].Rebuild == ""
	}
	return fates, nil
}

func (f *Facts) conflict() *Conflict {
	contenders := f.Members.where(f.mayBeKept)
	if c := onlyLosersLeft(f, contenders); c != nil {
		return c
	}
	for _, witness := range witnesses {
		c := witness(f, contenders)
		if c == nil {
			continue
		}
		c.Sides = within(c.Sides, contenders)
		if len(c.Sides) > 1 {
			c.cover(f, contenders)
			return c
		}
	}
	return nil
}

// mayBeKept reports whether a member has data that nobody has decided against.
func (f *Facts) mayBeKept(m *Member) bool {
	if m.Dead || m.Empty || m.Contained {
		return false
	}
	// A node that was given up for a partner still stands for their side, if that partner has lost its data since.
	standsForSide := func(p Parting) bool {
		side := p.Side(m.ID)
		if side < 0 || p.Sides[side].GivenUp {
			return false
		}
		partners := f.Members.WithIDs(p.Sides[side].Nodes).where(func(o *Member) bool { return !o.ChosenAgainst })
		return len(partners) > 0 && !slices.ContainsFunc(partners, func(o *Member) bool { return !o.Empty })
	}
	return !m.ChosenAgainst || m.NewBackup || slices.ContainsFunc(f.Partings, standsForSide)
}

// within returns what is left of some sides without the nodes that are not among those given.
func within(sides []Members, all Members) (left []Members) {
	for _, side := range sides {
		if rest := all.where(func(m *Member) bool { return slices.Contains(side, m) }); len(rest) > 0 {
			left = append(left, rest)
		}
	}
	return left
}

// cover places the contenders of which the witness has said nothing. One that goes with a single side joins it. One
// that goes with several is from before they parted, and follows the choice. Any other is a side of its own.
func (c *Conflict) cover(f *Facts, contenders Members) {
	for _, m := range contenders {
		if slices.Contains(slices.Concat(c.Sides...), m) {
			continue
		}
		var fitting []int
		for i, side := range c.Sides {
			if f.goesWith(m, side) {
				fitting = append(fitting, i)
			}
		}
		switch {
		case len(fitting) == 1:
			c.Sides[fitting[0]] = append(c.Sides[fitting[0]], m)
		case len(fitting) > 1:
			c.Earlier = append(c.Earlier, m)
		case m.choosable():
			c.Sides = append(c.Sides, Members{m})
		}
	}
}

// Keep returns the ID of the named node, and those of all that are given up if it is kept: whoever is not known to go
// with its side. keep is "" if the node is on no side.
func (c *Conflict) Keep(name string) (keep string, losers []string) {
	for _, side := range c.Sides {
		i := slices.IndexFunc(side, func(m *Member) bool { return m.Name == name })
		if i < 0 {
			continue
		}
		for _, m := range c.facts.Members {
			follows := slices.Contains(c.Earlier, m) && c.facts.goesWith(m, side)
			if !follows && !slices.Contains(side, m) {
				losers = append(losers, m.ID)
			}
		}
		return side[i].ID, losers
	}
	return "", nil
}

// whyRebuilt returns why a member gets an SST when no conflict is open, or "".
func (f *Facts) whyRebuilt(m *Member) (why string, ownWrites bool) {
	switch {
	case m.Contained:
		return "it belongs to the old history", m.ChosenAgainst
	case m.ChosenAgainst:
		return "its writes were given up when another node's data was kept, or when it was declared lost", true
	case len(f.Primaries) != 1, !f.keptSideServes(), m.State == Primary, m.State == Joining:
		return m.Unfit, false
	}
	return cmp.Or(m.Unfit, m.Apart), m.WroteApart
}
