package statements

import (
	"slices"

	"github.com/galeratop/galeratop/threads"
	"github.com/galeratop/galeratop/ui/table"
)

// queriesView is a saved grouping and filter of the Queries pane.
type queriesView struct {
	by     int
	groups *table.Table[group]
	inside *string
	filter *table.Filter
}

// groupOf returns a thread's group key. As in Top queries, a truncated statement gets the digest of the full one.
func (q *Queries) groupOf(t *threads.Thread) string {
	switch by := &Groupings[q.by]; {
	case by.of != nil:
		return by.of(t)
	case t.Query == "":
		return ""
	}
	return q.e.Top.Form(t.Query)
}

// byDigest is the index of the digest grouping.
var byDigest = slices.IndexFunc(Groupings, func(g grouping) bool { return g.of == nil })

// ShowDigest lists only the threads that run one digest, until Leave is called.
func (q *Queries) ShowDigest(form string) {
	if q.saved == nil {
		q.saved = &queriesView{q.by, q.Groups, q.openGroup, q.List.Filter}
	}
	q.by, q.Groups, q.openGroup, q.List.Filter = byDigest, nil, &form, nil
	q.List.Unselect()
	q.rearrange()
}

// Leave restores the view from before ShowDigest and reports whether there was one.
func (q *Queries) Leave() bool {
	v := q.saved
	if v == nil {
		return false
	}
	q.saved, q.by, q.Groups, q.openGroup, q.List.Filter = nil, v.by, v.groups, v.inside, v.filter
	q.List.Unselect()
	q.rearrange()
	return true
}
