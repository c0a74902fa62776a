package rule

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/threads"
)

// Writer is where most of the cluster's writes come from. Its sentences are drafts.
type Writer struct {
	Who      string // the node, and if they are known the account and the statement
	Evidence []model.Evidence
}

// MainWriter asks for statements as Heaviest does.
func MainWriter(v *View) Writer {
	writers := v.Select(func(n *model.Node) bool { return n.Up() && v.Past.Node(n.ID).sent > 0 })
	if len(writers) == 0 {
		return Writer{Who: "another node"}
	}
	sent := func(n *model.Node) float64 { return v.Past.Node(n.ID).sent }
	n := slices.MaxFunc(writers, func(a, b *model.Node) int { return cmp.Compare(sent(a), sent(b)) })
	w := Writer{Who: n.Name}
	text := humanize.Bytes(int64(sent(n))) + " a second"
	if top, known := Heaviest(v, n); known && threads.ChangedTable(top.Form) != "" {
		w.Who += ", most of all " + top.Draft(70)
		text += ", most of all " + top.Draft(200)
		if top.User != "" {
			text += " by " + mark.User(top.User)
		}
	}
	w.Evidence = []model.Evidence{Reported(n, "writes", text)}
	return w
}
