package decide

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// witnesses each return the sides that one kind of evidence tells apart, or nil; the most telling come first. They get
// the members whose data may still be kept. Those that they leave out are placed by cover.
var witnesses = []func(*Facts, Members) *Conflict{
	concurrentPrimaries, pastSplit, splitWhenLastSeen, restoredBackup, lostVote, leftBehind, severalHistories,
	uncompared, unequalRows, heldApart, unknownSide, splitOnDisk,
}

// The codes of the conflicts that some step treats in its own way.
const (
	CodeRestored   = "restored"
	CodeConcurrent = "concurrent-primaries"
	CodePastSplit  = "past-split"
	CodeLastSeen   = "split-last-seen"
	CodeUncompared = "uncompared"
	CodeHeld       = "held"
	CodeUnequal    = "unequal"
)

const (
	compareFirst  = "Compare the sides first. Only a side that runs can still change."
	notComparable = " Their seqnos cannot be compared, although they share one history."
)

// concurrentPrimaries tells Primary Components apart that exist side by side.
func concurrentPrimaries(f *Facts, _ Members) *Conflict {
	if len(f.Primaries) < 2 {
		return nil
	}
	c := &Conflict{
		Code: CodeConcurrent, Title: "Which side do you keep?", Means: SplitMeans,
		Advice: "At the load balancer, first stop the writes to the side that you give up.",
	}
	c.Kept, c.KeptBy, c.Sides = f.Kept, f.KeptBy, f.Primaries
	return c
}

// sidesOf returns the sides of a parting that still have some of these members.
func (ms Members) sidesOf(p *Parting) (sides []Members) {
	for _, s := range p.Sides {
		sides = append(sides, ms.WithIDs(s.Nodes))
	}
	return within(sides, ms)
}

// pastSplit tells the sides of a split brain apart that is over.
func pastSplit(f *Facts, all Members) *Conflict {
	for i := range f.Partings {
		p := &f.Partings[i]
		sides := all.sidesOf(p)
		if len(sides) < 2 || p.Known == model.PartingDeclared {
			continue
		}
		return &Conflict{
			Code: CodePastSplit, Title: "Which side do you keep? A split brain left two versions of it",
			Means: PartedMeans, Advice: compareFirst, Proof: p.Proof, Fork: p.Fork, Since: p.Since,
			Sides: sides, Kept: p.Kept, KeptBy: p.KeptBy,
		}
	}
	return nil
}

// splitWhenLastSeen tells nodes apart that are all down, and were last seen in different Primary Components.
func splitWhenLastSeen(f *Facts, _ Members) *Conflict {
	if len(f.Primaries) > 0 {
		return nil
	}
	return &Conflict{
		Code: CodeLastSeen, Title: "Which side do you keep? The nodes were in a split brain when they went down",
		Means: SplitMeans + notComparable, Advice: compareFirst, Sides: f.LastSeen,
	}
}

// leftBehind tells the only Primary Component from outside nodes whose data is not part of its history: it was
// bootstrapped without them, from older data or none.
func leftBehind(f *Facts, all Members) *Conflict {
	if len(f.Primaries) != 1 || !f.keptSideServes() {
		return nil
	}
	c := &Conflict{
		Code: "left-behind", Advice: compareFirst,
		Means: "The Primary Component was bootstrapped again, or went on, without these writes. " +
			"Being Primary now, or having more nodes, does not make its data the right one.",
	}
	var strays Members
	for _, n := range all.in(Stopped, NonPrimary, Outside) {
		if why := n.OwnWrites; why != "" {
			strays, c.Proof = append(strays, n), append(c.Proof, row(n.Name, "its data", why))
			c.Unconfirmed = c.Unconfirmed || n.Unconfirmed
		}
	}
	c.Title = "Which side do you keep? The cluster continued without writes that " +
		strays.names() + " " + humanize.Agree(len(strays), "has", "have")
	c.Sides = append([]Members{f.Primaries[0]}, f.lineages(strays)...)
	return c
}

// severalHistories tells nodes apart by their state UUIDs, while none is Primary.
func severalHistories(f *Facts, all Members) *Conflict {
	if len(f.Primaries) > 0 {
		return nil
	}
	var histories lists.Groups[string, *Member]
	for _, n := range all {
		if n.History != "" {
			histories.Add(n.History, n)
		}
	}
	if len(histories.Keys) < 2 {
		return nil
	}
	c := &Conflict{
		Code: "several-histories", Title: "Whose history do you keep? The nodes belong to different ones",
		Means: "Seqnos of different histories cannot be compared. One of them was started later, " +
			"by a bootstrap or on an empty data directory, and only you can say which one is the cluster.",
		Advice: "Find out which history holds your data. The error logs show when each history began.",
	}
	for _, uuid := range histories.Keys {
		c.Sides = append(c.Sides, f.lineages(histories.Of[uuid])...)
	}
	return c
}

// heldApart tells held nodes from the others. A hold says that a recovery has found a node's data to differ, but not
// which data was kept. It outlasts logs and workstations, so it counts until a person has chosen again.
func heldApart(f *Facts, all Members) *Conflict {
	held := all.where(func(n *Member) bool { return n.Held })
	if len(held) == 0 {
		return nil
	}
	c := &Conflict{
		Code: CodeHeld, Name: "An earlier recovery has held a node",
		Advice: "Ask who has run recover, and whose data was kept.",
		Title:  "Which side do you keep? " + held.names() + " " + humanize.Agree(len(held), "is", "are") + " held",
		Means: "galeratop holds a node whose data differs from the others'. Usually that node was given up. " +
			"Its seqno cannot be compared with theirs.",
		Sides: f.lineages(held),
	}
	rest := all.where(func(n *Member) bool { return !slices.Contains(held, n) })
	if slices.ContainsFunc(rest, (*Member).choosable) {
		c.Sides = append(f.lineages(rest), c.Sides...)
	}
	return c
}

// unknownSide tells the side that was kept in a split brain from stopped nodes that were on no side. Otherwise one that
// is ahead would be bootstrapped, and replace the chosen data.
func unknownSide(f *Facts, all Members) *Conflict {
	for i := 0; len(f.Primaries) == 0 && i < len(f.Partings); i++ {
		kept := slices.Concat(all.sidesOf(&f.Partings[i])...)
		if len(kept) == 0 {
			continue
		}
		c := &Conflict{
			Code: "unknown-side", Advice: compareFirst, Sides: []Members{kept},
			Means: "Their seqnos cannot be compared with those of the side that was kept.",
		}
		if c.cover(f, all); len(c.Sides) > 1 {
			c.Title = "Which side do you keep? Nothing shows which side of the split brain the data of " +
				slices.Concat(c.Sides[1:]...).names() + " came from"
			return c
		}
	}
	return nil
}

// splitOnDisk tells two nodes apart that were last in different Primary Components, while none is Primary.
func splitOnDisk(f *Facts, all Members) *Conflict {
	all = all.where(func(n *Member) bool { return n.State == NonPrimary || n.Usable })
	for i := 0; len(f.Primaries) == 0 && i < len(all); i++ {
		for _, other := range all[i+1:] {
			if f.mayHaveParted(all[i], other) {
				return &Conflict{
					Code: "split-on-disk", Means: SplitMeans + notComparable, Advice: compareFirst,
					Title: "Which side do you keep? The nodes may not have been in one cluster when they went down",
					Sides: []Members{{all[i]}, {other}},
				}
			}
		}
	}
	return nil
}

// onlyLosersLeft returns the conflict when every node with data was given up: one of them must be kept after all.
func onlyLosersLeft(f *Facts, contenders Members) *Conflict {
	// Beside a running cluster, a position that is of no use may yet be the one that is kept.
	mayHaveData := func(n *Member) bool { return len(f.Primaries) > 0 || !n.Unusable }
	if slices.ContainsFunc(contenders, mayHaveData) {
		return nil
	}
	c := &Conflict{
		Code: "only-losers", Title: "Which side do you keep? Only data that was given up is left",
		Means: "The only nodes with complete data are ones that were given up before.", Advice: compareFirst,
	}
	for _, n := range f.Members.in(Stopped, Primary, NonPrimary) {
		if n.ChosenAgainst && !n.Empty {
			c.Sides = append(c.Sides, Members{n})
		}
	}
	switch len(c.Sides) {
	case 0:
		return nil
	case 1:
		c.Title = "Do you keep the data of " + c.Sides[0].names() + " after all? It was given up, but no other is left"
		c.Advice = "If another node's data or a backup can still be had, restore that first."
	}
	return c
}

// What the conflicts mean that steps speak of too.
const (
	NamelessMeans = "All members started without a position and regrouped by their last view, with nothing to " +
		"compare. Each kept its own rows and says Synced. Such a cluster works, but no node can join it " +
		"by IST, and rows that differ stay different."
	PartedMeans = "They were Primary at the same time, so their data may differ. Galera does not compare rows. " +
		"Going by seqno, it lets the nodes back into one cluster, or rejects the one that happens to be " +
		"ahead. Being Primary now, or having more nodes, does not make a side's data the right one."
	SplitMeans = "Each side takes writes that the others never see. Galera never merges them, not even once the " +
		"network is back. If the sides share a history, a node of the wrong side that is merely " +
		"restarted may get IST and report Synced with rows that differ: it has to rejoin by SST."
)

func row(node, variable, value string) model.Evidence {
	return model.Evidence{Node: node, Variable: variable, Value: model.Printable(value, 300)}
}
