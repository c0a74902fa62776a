// Package lists searches lists, and builds and sorts them so that their order is the same in every run.
package lists

import "slices"

// AppendNew appends a value unless the list has it.
func AppendNew[T comparable](list []T, value T) []T {
	if slices.Contains(list, value) {
		return list
	}
	return append(list, value)
}

// Find returns the first element that matches, or nil.
func Find[T any](list []*T, match func(*T) bool) *T {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return list[i]
	}
	return nil
}

// Groups collects values under their keys. The zero value is ready to use.
type Groups[K comparable, V any] struct {
	Keys []K // in the order in which they first came
	Of   map[K][]V
}

// Add puts a value into the group of key.
func (g *Groups[K, V]) Add(key K, value V) {
	if g.Of == nil {
		g.Of = map[K][]V{}
	}
	if g.Of[key] == nil {
		g.Keys = append(g.Keys, key)
	}
	g.Of[key] = append(g.Of[key], value)
}

// FalseFirst compares two booleans, for sorting.
func FalseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
