package db

import (
	"hash/maphash"
	"strings"
	"sync/atomic"
)

// Most of what servers say was said before, by the same server or another: names, states, settings, the list of members.
// Snapshots that are remembered would each keep a copy of it.

// recentTexts holds one text for each hash value; a newer one takes its place. Package unique would not do: it forgets
// a text as soon as no handle to it is left.
var (
	recentTexts [4096]atomic.Pointer[string]
	textSeed    = maphash.MakeSeed()
)

// shared returns a copy of text that may be kept, and that is usually the one it returned for the same text before.
func shared(text string) string {
	if text == "" {
		return ""
	}
	slot := &recentTexts[maphash.String(textSeed, text)%uint64(len(recentTexts))]
	if known := slot.Load(); known != nil && *known == text {
		return *known
	}
	kept := new(strings.Clone(text))
	slot.Store(kept)
	return *kept
}
