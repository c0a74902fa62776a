package statements

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/table"
)

// queriesView is a saved grouping and filter of the Queries pane.
type queriesView struct {
	by     int
	groups *table.Table[group]
	inside *string
	filter *table.Filter
	idle   bool
}

// onlyWho is one account, host, schema or table. It holds the real name, so privacy mode does not change what matches.
type onlyWho struct {
	topsql.Sorter
	who model.Who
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
	q.visit()
	q.by, q.openGroup = byDigest, &form
	q.rearrange()
}

// showWho lists only the threads of a group of Top queries, idle ones too, until Leave is called.
func (q *Queries) showWho(by topsql.By, who model.Who) {
	q.visit()
	q.only, q.ShowIdle = &onlyWho{topsql.Sorter{By: by}, who}, true
	q.rearrange()
}

// visit saves the view, and clears it.
func (q *Queries) visit() {
	q.Leave()
	q.saved = &queriesView{q.by, q.Groups, q.openGroup, q.List.Filter, q.ShowIdle}
	q.Groups, q.openGroup, q.List.Filter = nil, nil, nil
	q.List.Unselect()
}

// Leave restores the view from before ShowDigest or showWho, and reports whether there was one.
func (q *Queries) Leave() bool {
	v := q.saved
	if v == nil {
		return false
	}
	q.saved, q.by, q.Groups, q.openGroup, q.List.Filter = nil, v.by, v.groups, v.inside, v.filter
	q.only, q.ShowIdle = nil, v.idle
	q.List.Unselect()
	q.rearrange()
	return true
}
