// Package mark keeps apart galeratop's own words and what it quotes, so that privacy mode masks only the latter.
//
// Whoever builds a sentence wraps each part that comes from a client or a server:
//
//	"Find the application behind " + mark.Client(p) + "."
//
// The result is a draft. It can be joined and formatted with %s, but not cut, quoted with %q or passed to
// model.Printable: do that to the part before wrapping it. Whoever publishes the sentence calls Split, which leaves plain
// text and returns where the parts are. How parts are masked belongs in package privacy.
package mark
