// Package left lists what the steps of a procedure leave for a person to do afterwards.
package left

import "slices"

// Item is one such thing. It is needless beside another that has all its parts.
type Item struct {
	Parts []string
	Text  string
}

func (item Item) has(parts []string) bool {
	first := slices.Index(item.Parts, parts[0])
	return first >= 0 && slices.Equal(item.Parts[first:min(first+len(parts), len(item.Parts))], parts)
}

// List has no needless items. It is never changed.
type List []Item

// With returns a list that also has these items. Of two equal ones, the later stays.
func (l List) With(items ...Item) List {
	for _, item := range items {
		l = slices.DeleteFunc(slices.Clone(l), func(old Item) bool { return item.has(old.Parts) })
		if !l.Has(item.Parts...) {
			l = append(l, item)
		}
	}
	return l
}

// Has reports whether one item has these parts, in this order.
func (l List) Has(parts ...string) bool {
	return slices.ContainsFunc(l, func(item Item) bool { return item.has(parts) })
}
