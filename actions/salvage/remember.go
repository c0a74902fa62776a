package salvage

import (
	"strings"
	"sync"

	"github.com/galeratop/galeratop/internal/lazy"
)

// remembered keeps the answers of a slow function, since each row of a table asks the same as the last.
func remembered[T any](answer func(string) T) func(string) T {
	const most = 10_000
	var mu sync.Mutex
	known := map[string]T{}
	return func(question string) T {
		mu.Lock()
		defer mu.Unlock()
		value, found := known[question]
		if found {
			return value
		}
		if len(known) >= most {
			clear(known)
		}
		question = strings.Clone(question) // it may be a part of a large value
		value = answer(question)
		known[question] = value
		return value
	}
}

// nameTest returns a function that reports whether a name matches the pattern.
func nameTest(pattern string) func(name string) bool {
	compiled := lazy.Regexp(pattern)
	return remembered(func(name string) bool { return compiled().MatchString(name) })
}
