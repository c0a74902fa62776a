package actions

import (
	"slices"

	"github.com/galeratop/galeratop/collector/host"
)

// This file lists what the steps of a procedure leave for a person to do afterwards.

// LeftItem is one such thing. It is needless beside another that has all its parts.
type LeftItem struct {
	Parts []string
	Text  string
	// Commands may be needed later, on the host of the node with this name.
	Commands []host.ShellStep
	Node     string
	// Loss is the ID of the lost writes that it is about, if any. It is needless once they are restored or dismissed.
	Loss string
}

func (item LeftItem) has(parts []string) bool {
	first := slices.Index(item.Parts, parts[0])
	return first >= 0 && slices.Equal(item.Parts[first:min(first+len(parts), len(item.Parts))], parts)
}

// LeftList has no needless items. It is never changed.
type LeftList []LeftItem

// With returns a list that also has these items. Of two equal ones, the later stays.
func (l LeftList) With(items ...LeftItem) LeftList {
	for _, item := range items {
		l = slices.DeleteFunc(slices.Clone(l), func(old LeftItem) bool { return item.has(old.Parts) })
		if !l.Has(item.Parts...) {
			l = append(l, item)
		}
	}
	return l
}

// Has reports whether one item has these parts, in this order.
func (l LeftList) Has(parts ...string) bool {
	return slices.ContainsFunc(l, func(item LeftItem) bool { return item.has(parts) })
}
