package recovery

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
)

// takeBack undoes our own rename where the SST cannot come: no other node has data, or the server needs its old files.
func takeBack(w *world) *steps.Move {
	hasData := func(n *node) bool { return !n.dead && !n.isEmpty() && w.toTakeBack(n) == "" }
	isLast := len(w.primaries) == 0 && !slices.ContainsFunc(w.members, hasData)
	for _, n := range w.inState(isStopped) {
		if w.toTakeBack(n) == "" {
			continue
		}
		if sstCanCome := !isLast && !n.reading.State.LacksFilesForSST(); sstCanCome {
			continue
		}
		means := "The data of " + n.Name + " was set aside for an SST, but its method now needs those files."
		if isLast {
			means = "The data of " + n.Name + " was set aside for an SST that has failed, and no other node has any. " +
				"It lacks what the cluster has written since."
		}
		return w.act(steps.Order{Node: n.ID, Action: service.TakeBack}, steps.Move{
			Title: "Put the earlier data of " + n.Name + " back", Found: rowsOf(w.members), Means: means, Lossless: true,
		})
	}
	return nil
}

// toTakeBack returns the copy that could become the data of a node again, or "".
func (w *world) toTakeBack(n *node) string {
	if n.state != isStopped {
		return ""
	}
	return n.reading.State.ToTakeBack(func(dir string) bool { return w.left.Has(n.ID + dir) })
}

// copyOf returns the copy that an order is about, or "".
func (w *world) copyOf(o steps.Order) string {
	switch n := w.find(o.Node); {
	case o.Action == service.TakeBack:
		return w.toTakeBack(n)
	case o.Action == service.RemoveCopy && n.state == isStopped:
		return n.reading.State.Data.Value.OldestInTheWay()
	}
	return ""
}

// removalWords name the copy, so that they hold for no other.
func removalWords(copyDir string) string {
	return removalPrefix + host.CopiedAt(copyDir).Local().Format(time.DateTime)
}

// offerRemoval adds to a move that lacks room the words that remove an older copy. Once they are typed, it
// returns that step instead.
func (j *rejoin) offerRemoval(n *node, short *steps.Move) *steps.Move {
	oldest := n.reading.State.Data.Value.OldestInTheWay()
	if oldest == "" || n.state != isStopped {
		return short
	}
	words := removalWords(oldest)
	if !j.declared(words) {
		short.Will = slices.Insert(short.Will, 0, service.EarlierCopies(n.reading),
			"If nobody needs the rows of the oldest, type "+quoted(words)+".")
		short.Question = cmp.Or(short.Question, &steps.Question{Need: steps.NeedWords, Words: words, Text: "make room"})
		short.Question.Answers = append([]string{words}, short.Question.Answers...)
		return short
	}
	return j.act(steps.Order{Node: n.ID, Action: service.RemoveCopy}, steps.Move{
		Title: "Remove " + oldest + " on " + n.Name, Found: short.Found, Means: "That makes room on its disk.",
	})
}

const removalPrefix = "remove the copy of "

func isRemoval(words string) bool { return strings.HasPrefix(words, removalPrefix) }

func (c *Choices) removesACopy() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(c.Words)), isRemoval)
}

// needsNoRoom is another step that is offered in the place of a removal. Having seen the copy kept, a person is asked
// again.
type needsNoRoom struct{}

func (needsNoRoom) apply(c *Choices, _ time.Time) {
	maps.DeleteFunc(c.Words, func(words string, _ Declaration) bool { return isRemoval(words) })
}
