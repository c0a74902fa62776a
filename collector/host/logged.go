package host

import (
	"regexp"
	"slices"
)

// What a server logs outside a Primary Component, and inside one.
var (
	OutsideLine = regexp.MustCompile(`gcomm: connecting to group|primary = no|NON.PRIM`)
	PrimaryLine = regexp.MustCompile(`primary = yes|ready for connections`)
)

// LastLogged returns the log's last line of one kind, or "" if there is none or one of the others follows it.
func (s *State) LastLogged(kind *regexp.Regexp, others ...*regexp.Regexp) string {
	for _, line := range slices.Backward(s.Log.Value.Lines) {
		if slices.ContainsFunc(others, func(o *regexp.Regexp) bool { return o.MatchString(line) }) {
			return ""
		}
		if kind.MatchString(line) {
			return line
		}
	}
	return ""
}

// JoinedLine returns the line of the log that shows the server in a Primary Component, or "".
func (s *State) JoinedLine() string { return s.LastLogged(PrimaryLine, OutsideLine) }
