package salvage

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
)

// Gather reads a file together with all others that have writes of the same side and split. The nodes of a side end at
// different seqnos, and their gcaches begin at different ones. The result's notes say what may still be missing, and
// unrelated has the files that it does not include.
func Gather(path string, others []string) (all *Saved, unrelated []string, err error) {
	if all, err = Open(path); err != nil {
		return nil, nil, err
	}
	nodes, notes := []string{all.Lost.Node}, []string(nil)
	for _, other := range others {
		switch next, err := Open(other); {
		case err != nil:
			notes = append(notes, "WRITES MAY BE MISSING, since a file cannot be read: "+err.Error())
		case all.Lost.SameWrites(next.Lost):
			all.add(next)
			nodes = lists.AppendNew(nodes, next.Lost.Node)
		default:
			unrelated = append(unrelated, other)
		}
	}
	unread := slices.DeleteFunc(all.Stayed, func(name string) bool { return slices.Contains(nodes, name) })
	if len(unread) > 0 {
		notes = append(notes, "WRITES MAY BE MISSING after seqno "+humanize.Int(all.Lost.Span().Last)+": that side also had "+
			humanize.And(unread)+". Let recover save those, or name the files that a colleague has saved.")
	}
	slices.Sort(nodes)
	all.Lost.Node, all.Lost.Notes = humanize.And(nodes), append(all.Lost.Notes, notes...)
	return all, unrelated, nil
}

func (s *Saved) add(other *Saved) {
	switch cmp.Compare(other.Lost.Span().Last, s.Lost.Span().Last) {
	case 1:
		s.Stayed = other.Stayed
	case 0:
		s.Stayed = slices.DeleteFunc(s.Stayed, func(name string) bool { return !slices.Contains(other.Stayed, name) })
	}
	s.Lost = sides.Merge(s.Lost, other.Lost)
	switch {
	case s.Kept.SameWrites(other.Kept):
		s.Kept = sides.Merge(s.Kept, other.Kept)
	case len(s.Kept.Transactions) > 0:
	// A restored node has no gcache until it runs, and only then shows which history the cluster goes on with.
	case len(other.Kept.Transactions) > 0, s.Kept.History == "" && other.Kept.History != "":
		s.Kept = other.Kept
	}
	for _, table := range other.Tables {
		same := func(own *Definition) bool { return own.Schema == table.Schema && own.Name == table.Name }
		if !slices.ContainsFunc(s.Tables, same) {
			s.Tables = append(s.Tables, table)
		}
	}
	s.Losses = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Losses, other.Losses))))
	s.ClusterName, s.MySQL = cmp.Or(s.ClusterName, other.ClusterName), s.MySQL || other.MySQL
}
