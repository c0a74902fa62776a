package ui

import (
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

const (
	longName        = 12 // shorter node names are never abbreviated
	minAbbreviation = 4  // bytes left after dropping a prefix
)

// hostName matches a fully qualified name with an optional port. It needs three labels, so that schema.table stays.
var hostName = regexp.MustCompile(`\b([A-Za-z][\w-]*)(?:\.[\w-]+){2,}(?::\d+)?`)

// abbreviate shortens server names in a text that exceeds width. If dropping what nodes share is not enough, all domains go.
func abbreviate(e *console.Env, text string, width int) string {
	if text = abbreviateNodes(e, text, width); draw.Wider(text, width) {
		return hostName.ReplaceAllString(text, "${1}"+e.G.Ellipsis)
	}
	return text
}

// abbreviateNodes shortens the long node names in a text that exceeds width, so that they do not push the rest off the
// screen. It drops only what those names share, which keeps them distinct: first the domain or port, then the prefix.
func abbreviateNodes(e *console.Env, text string, width int) string {
	if !draw.Wider(text, width) {
		return text
	}
	names := slices.DeleteFunc(model.Names(e.Snap.Nodes), func(name string) bool { return len(name) < longName })
	if len(names) < 2 {
		return text
	}
	// Longest first, since one name may be a prefix of another.
	slices.SortFunc(names, func(a, b string) int { return len(b) - len(a) })
	prefix, suffix := sharedEnds(names)
	replace := func(prefix, mark string) string {
		pairs := make([]string, 0, 2*len(names))
		for _, name := range names {
			short := mark + name[len(prefix):len(name)-len(suffix)]
			if strings.HasPrefix(suffix, ".") { // a missing port needs no mark
				short += e.G.Ellipsis
			}
			pairs = append(pairs, name, short)
		}
		return strings.NewReplacer(pairs...).Replace(text)
	}
	if short := replace("", ""); prefix == "" || !draw.Wider(short, width) {
		return short
	}
	return replace(prefix, e.G.Ellipsis)
}

// sharedEnds returns the whole segments that all names start and end with. The last name must be the shortest.
func sharedEnds(names []string) (prefix, suffix string) {
	shortest := names[len(names)-1]
	all := func(has func(s, part string) bool, part string) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return !has(name, part) })
	}
	for i, c := range shortest {
		if i > 0 && strings.ContainsRune(".:", c) && all(strings.HasSuffix, shortest[i:]) {
			suffix = shortest[i:]
			break
		}
	}
	for i, c := range shortest[:max(0, len(shortest)-len(suffix)-minAbbreviation)] {
		if strings.ContainsRune(".-_", c) && all(strings.HasPrefix, shortest[:i+1]) {
			prefix = shortest[:i+1]
		}
	}
	return prefix, suffix
}
