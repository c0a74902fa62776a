package splitbrain

import (
	"slices"
	"time"
)

// LastViewWith returns when the log last shows a Primary view with a member of that name; zero if it shows none.
func (l *Log) LastViewWith(name string) time.Time {
	if i := l.lastIndexWith(name); i >= 0 {
		return l.views[i].At
	}
	return time.Time{}
}

// OutlivedBy reports whether a member may have gone on without this node, and not the other way round: their last
// common view did not continue with those who stayed, as after a restart or a bootstrap.
func (l *Log) OutlivedBy(name string) bool {
	i := l.lastIndexWith(name)
	if i < 0 {
		return false
	}
	stayed := func(uuid string) bool { return l.uuids[uuid] && slices.Contains(l.views[i].Members, uuid) }
	return i == len(l.views)-1 || !slices.ContainsFunc(l.views[i+1].Members, stayed)
}

func (l *Log) lastIndexWith(name string) int {
	for i, v := range slices.Backward(l.views) {
		if slices.Contains(v.Names, name) {
			return i
		}
	}
	return -1
}
