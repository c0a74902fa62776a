// Package lazy puts off work that would otherwise delay the start of every command.
package lazy

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// Regexp compiles a pattern when it is first needed. It is for packages with many patterns that the console seldom
// uses. In tests it compiles at once, so that a wrong pattern is found whether or not a test uses it.
func Regexp(pattern string) func() *regexp.Regexp {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
	if len(os.Args) > 0 && strings.HasSuffix(os.Args[0], ".test") { // testing.Testing would link that package
		compiled()
	}
	return compiled
}
